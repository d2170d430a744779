using System.Net;
using Coterie.Cluster.Metadata;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Transport;

/// <summary>What all connections of one messenger share.</summary>
internal sealed class TransportContext(MessengerParts parts)
{
    private readonly TrackedLock _randomLock = new();
    private volatile bool _answersMembers = true;

    public NodeId Self => parts.Self;

    public IPEndPoint Address => parts.Address;

    public INetwork Network => parts.Network;

    public TimeProvider Time => parts.Time;

    public ILogger Logger => parts.Logger;

    public TransportOptions Options => parts.Options;

    public MonotonicClock Clock { get; } = new(parts.Time);

    public TransportCounters Counters { get; } = new();

    public PeerEpochs Epochs { get; } = new();

    public ToldAddresses Told { get; } = new();

    /// <summary>See <see cref="Messenger.AnswersMembers"/>.</summary>
    public bool AnswersMembers
    {
        get => _answersMembers;
        set => _answersMembers = value;
    }

    /// <summary>Set once, before the messenger is started.</summary>
    public IEpochGate Gate { get; set; } = BeforeFormation.Instance;

    public IAddressBook Addresses { get; set; } = BeforeFormation.Instance;

    /// <summary>The least level in which this node still talks: below it is what the cluster, or this program, has left behind.</summary>
    private FormatLevel LeastSpoken => Addresses.FormatLevel > parts.Formats.Program.LeastWritten ? Addresses.FormatLevel : parts.Formats.Program.LeastWritten;

    public Handshake OwnHandshake(ConnectionClass connection, HandshakeRefusal refusal) => new(
        Handshake.VersionOf(LeastSpoken),
        Handshake.VersionOf(parts.Formats.Program),
        connection,
        refusal,
        Addresses.ClusterId,
        Self,
        Gate.Current,
        Time.Microseconds(),
        Clock.WireTime(Clock.Now),
        parts.Formats.Hold,
        Address);

    /// <summary>
    /// What of it is sent. A member that hears that its cluster has gone further than it reads stops for good (<see cref="CheckReadable"/>): so a program that is too late for its cluster says the
    /// cluster's level, not its own, and refuses the others itself.
    /// </summary>
    public Handshake AsSent(in Handshake ours) => ours.ClusterId == ClusterId.None ? ours : ours with { VersionMin = Handshake.VersionOf(Addresses.FormatLevel) };

    /// <summary>What a peer that has shaken hands says of itself.</summary>
    public void Heard(in Handshake theirs)
    {
        Epochs.Heard(theirs.NodeId, theirs.Epoch);
        if (theirs.ListensAt is { } address)
        {
            Told.Heard(theirs.NodeId, address);
        }
    }

    /// <summary>
    /// A peer that was connected when the cluster's level rose, and cannot read it, never reaches the epoch of that: its frames say so. What it sends and what it is
    /// sent mean nothing any more.
    /// </summary>
    /// <exception cref="MalformedDataException">It is such a peer: the connection ends, and it is refused when it comes again.</exception>
    public void CheckLevel(in Handshake theirs, Epoch epoch)
    {
        if (epoch < Gate.Current && theirs.Reads < LeastSpoken)
        {
            throw new MalformedDataException($"It reads no more than format level {theirs.Reads}, and the cluster has gone to {LeastSpoken}.");
        }
    }

    /// <summary>
    /// This node was away while its cluster went to a level that its program does not read. It would go on alone, with what nobody else has or sees: it stops instead.
    /// </summary>
    public void CheckReadable(in Handshake ours, in Handshake theirs)
    {
        if (theirs.Speaks > ours.Reads && ours.ClusterId != ClusterId.None && ours.ClusterId == theirs.ClusterId)
        {
            parts.Broken(new UnreadableFormatException(theirs.Speaks, ours.Reads));
        }
    }

    /// <summary>Between a half and the whole of the pause that belongs to so many failed attempts.</summary>
    public TimeSpan ReconnectPause(int failures)
    {
        var doubled = Options.ReconnectPauseMin * Math.Pow(2, Math.Min(failures - 1, 20));
        var whole = doubled < Options.ReconnectPauseMax ? doubled : Options.ReconnectPauseMax;
        using (_randomLock.Enter())
        {
            return whole * (0.5 + (0.5 * parts.Random.NextDouble()));
        }
    }

    /// <summary>Gives a waiter its answer. It must not throw; if it does, the connection that serves others as well lives on.</summary>
    public void Answer(in PendingReply reply, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        LockOrder.CheckNoneHeld();
        try
        {
            reply.Sink.OnReply(reply.Slot, status, body);
        }
        catch (BrokenInvariantException exception)
        {
            Broken(exception);
        }
        catch (Exception exception)
        {
            TransportLog.SinkFailed(Logger, exception);
        }
    }

    /// <summary>Gives a waiter an answer that its target did not give.</summary>
    public void AnswerHere(IReplySink sink, int slot, ReplyStatus status)
    {
        Counters.Ended(status);
        Answer(new PendingReply(sink, slot), status, []);
    }

    public void Broken(Exception exception)
    {
        TransportLog.InvariantBroken(Logger, exception);
        parts.Broken(exception);
    }

    private sealed class BeforeFormation : IEpochGate, IAddressBook
    {
        public static BeforeFormation Instance { get; } = new();

        public Epoch Current => Epoch.Zero;

        public ClusterId ClusterId => ClusterId.None;

        public FormatLevel FormatLevel => FormatLevel.Zero;

        public IPEndPoint? Find(NodeId node) => null;

        public ValueTask CatchUpAsync(NodeId from, Epoch target) => ValueTask.CompletedTask;
    }
}
