using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Membership;

/// <summary>Spreads <see cref="Hearsay"/> in a large cluster. At each heartbeat, this node exchanges its whole gossip table with one watched peer, round robin.
/// A node that finds a member silent notifies all its watched peers at once. Each of them probes that member, and forwards the report if it gets no reply
/// either.</summary>
internal sealed class Gossip(LivenessMonitor owner, LivenessParts parts) : IRequestHandler, IReplySink
{
    private const byte TableKind = 1;
    private const byte SilentKind = 2;
    private const int SilentBytes = 17;

    private int _turn;

    public Hearsay State { get; } = new(parts.Self);

    /// <summary>The timeout of a gossip message. It is short, because a delayed message understates how long ago each member replied.</summary>
    private TimeSpan Timeout => parts.Options.HeartbeatInterval * 2;

    /// <param name="peers">The peers to which this node sends heartbeats.</param>
    public void Exchange(ReadOnlySpan<Peer> peers)
    {
        for (var i = 0; i < peers.Length; i++)
        {
            var peer = peers[(int)((uint)++_turn % (uint)peers.Length)];
            if (peer.IsWatched && peer.IsAlive)
            {
                parts.Messenger.Send(peer.Id, Verb.Hearsay, Table(), Timeout, this, 0);
                return;
            }
        }
    }

    /// <summary>Notifies the live watched peers that a member does not reply.</summary>
    public void ReportSilent(NodeId silent, ReadOnlySpan<Peer> peers)
    {
        Span<byte> body = stackalloc byte[SilentBytes];
        body[0] = SilentKind;
        silent.Value.TryWriteBytes(body[1..], bigEndian: true, out _);
        foreach (var peer in peers)
        {
            if (peer.IsWatched && peer.IsAlive)
            {
                parts.Messenger.Send(peer.Id, Verb.Hearsay, body, Timeout, this, 0);
            }
        }
    }

    public void Handle(in Request request)
    {
        if (request.Body is [SilentKind, ..] && request.Body.Length == SilentBytes)
        {
            request.Reply.Send(ReplyStatus.Ok, []);
            owner.OnSilenceReported(new NodeId(new Guid(request.Body[1..], bigEndian: true)));
        }
        else if (request.Body is [TableKind, ..])
        {
            // Reply before merging, so that the reply holds this node's own knowledge and does not echo the request.
            request.Reply.Send(ReplyStatus.Ok, Table());
            Join(request.Body[1..]);
        }
        else
        {
            throw new MalformedDataException("Hearsay of an unknown kind.");
        }
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        if (status == ReplyStatus.Ok && body is [TableKind, ..])
        {
            Join(body[1..]);
        }
    }

    private byte[] Table() => [TableKind, .. State.ToBytes(owner.Now, parts.Metadata.Current.Epoch, owner.KnownStampCeiling)];

    private void Join(ReadOnlySpan<byte> table)
    {
        var isNews = State.Join(table, owner.Now, out var stampCeiling);
        owner.OnHearsay(stampCeiling, isNews);
    }
}
