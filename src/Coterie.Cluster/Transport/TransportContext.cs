using System.Net;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Transport;

/// <summary>The state shared by all connections of one messenger.</summary>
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

    public AnnouncedAddresses Announced { get; } = new();

    public StoreGate StoreGate { get; } = new();

    public PeerTimelines PeerTimelines { get; } = new();

    public TimelineCheck Timelines => new(this, parts.Timeline);

    /// <summary>See <see cref="Messenger.AnswersMembers"/>.</summary>
    public bool AnswersMembers
    {
        get => _answersMembers;
        set => _answersMembers = value;
    }

    /// <summary>Set once, before the messenger is started.</summary>
    public IEpochGate Gate { get; set; } = BeforeBootstrap.Instance;

    public IAddressBook Addresses { get; set; } = BeforeBootstrap.Instance;

    /// <summary>The lowest format level that this node uses: the cluster's level or the program's minimum, whichever is higher.</summary>
    private FormatLevel LeastSpoken =>
        Addresses.FormatLevel > parts.ProgramLevel.LeastWritten ? Addresses.FormatLevel : parts.ProgramLevel.LeastWritten;

    public Handshake OwnHandshake(ConnectionClass connection, HandshakeRefusal refusal) => Timelines.AddTo(new(
        Handshake.VersionOf(LeastSpoken),
        Handshake.VersionOf(parts.ProgramLevel),
        connection,
        refusal,
        Addresses.ClusterId,
        Self,
        Gate.Current,
        Time.Microseconds(),
        Clock.WireTime(Clock.Now),
        parts.HoldsFormatLevel,
        Address,
        TimeWasConfirmed: Time is ClusterClock { WasConfirmed: true }));

    /// <summary>Returns the handshake to send, which states the cluster's format level instead of this program's minimum. If a program too new for its cluster
    /// sent its own minimum, the other members would stop permanently (<see cref="CheckReadable"/>). This way, the new program refuses their connections
    /// instead.</summary>
    public Handshake AsSent(in Handshake ours) => ours.ClusterId == ClusterId.None ? ours : ours with { VersionMin = Handshake.VersionOf(Addresses.FormatLevel) };

    /// <summary>Whether the node is a member in another data centre.</summary>
    public bool IsFar(NodeId node) =>
        Addresses.MemberOf(node) is { } other && Addresses.MemberOf(Self) is { } own && other.Datacenter != own.Datacenter;

    /// <summary>Records the epoch and address from a peer's handshake.</summary>
    public void RecordHandshake(in Handshake theirs)
    {
        if (PeerTimelines.ConflictWith(theirs.NodeId) == TimelineConflict.None)
        {
            Epochs.Record(theirs.NodeId, theirs.Epoch);
        }

        if (theirs.ListensAt is { } address)
        {
            Announced.Record(theirs.NodeId, address);
        }
    }

    /// <summary>Learns the time from a handshake that was refused for clock skew, since no heartbeat can follow it.</summary>
    /// <param name="askedAt">A timestamp from before this node's own handshake was sent.</param>
    public void RecordTime(in Handshake theirs, long askedAt) =>
        (Time as ClusterClock)?.Record(theirs.NodeId, new ClockReading(theirs.WallClock, theirs.WallClock, theirs.TimeWasConfirmed), askedAt);

    /// <summary>Rejects frames from a peer that stayed connected when the cluster's format level rose above the highest level that the peer reads. Such a peer
    /// can never apply the entry that raised the level, and its messages are no longer meaningful.</summary>
    /// <exception cref="MalformedDataException">The peer is too old: it is disconnected, and refused from then on.</exception>
    public void CheckLevel(in Handshake theirs, Epoch epoch)
    {
        if (epoch < Gate.Current && theirs.Reads < LeastSpoken)
        {
            throw new MalformedDataException($"It reads no more than format level {theirs.Reads}, and the cluster has gone to {LeastSpoken}.");
        }
    }

    /// <summary>
    /// Stops this node if, while it was away, its cluster moved to a format level that it cannot read. Otherwise it would run on in
    /// isolation, with data that no other node sees.
    /// </summary>
    public void CheckReadable(in Handshake ours, in Handshake theirs)
    {
        if (theirs.Speaks > ours.Reads && ours.ClusterId != ClusterId.None && ours.ClusterId == theirs.ClusterId)
        {
            parts.Broken(new UnreadableFormatException(theirs.Speaks, ours.Reads));
        }
    }

    /// <summary>The reconnect backoff after this many failures: exponential, randomized to between half and all of its value.</summary>
    public TimeSpan ReconnectPause(int failures)
    {
        var whole = new Backoff(Options.ReconnectPauseMin, Options.ReconnectPauseMax).After(failures - 1);
        using (_randomLock.Enter())
        {
            return whole * (0.5 + (0.5 * parts.Random.NextDouble()));
        }
    }

    /// <summary>Delivers a reply to its sink. A sink must not throw; if it does, the shared connection survives.</summary>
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

    /// <summary>Completes a request with a locally generated status.</summary>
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

    private sealed class BeforeBootstrap : IEpochGate, IAddressBook
    {
        public static BeforeBootstrap Instance { get; } = new();

        public Epoch Current => Epoch.Zero;

        public ClusterId ClusterId => ClusterId.None;

        public FormatLevel FormatLevel => FormatLevel.Zero;

        public IPEndPoint? Find(NodeId node) => null;

        public ValueTask CatchUpAsync(NodeId from, Epoch target) => ValueTask.CompletedTask;
    }
}
