using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Wire;
using Coterie.Replica.Stores;

namespace Coterie.Replica.Tests.Stores;

/// <summary>The other members of a <see cref="StoreFixture"/>. They answer requests for the position of its store.</summary>
internal sealed class ScriptedPeers : IMessenger, ILiveness, IPeerLinks
{
    private readonly Dictionary<NodeId, ScriptedPeer> _peers = [];

    public event Action<NodeId, bool>? Changed;

    public event Action<NodeId>? PeerGreeted;

    public event Action<NodeId>? LinkLost
    {
        add { }
        remove { }
    }

    public event Action<NodeId>? Unanswered
    {
        add { }
        remove { }
    }

    public ScriptedPeer this[NodeId node] => _peers.GetValueOrDefault(node) ?? (_peers[node] = new());

    public void Greet(NodeId peer) => PeerGreeted?.Invoke(peer);

    public void ReportLiveness(NodeId peer, bool isAlive) => Changed?.Invoke(peer, isAlive);

    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        this[target].Receive(PositionRequest.Read(body), sink, slot);

    public void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new NotSupportedException();

    public bool IsAlive(NodeId node) => throw new NotSupportedException();

    public long LargeBytesTo(NodeId peer) => throw new NotSupportedException();

    public void Abort(NodeId peer) => throw new NotSupportedException();
}

/// <summary>A witness. By default it serves, remembers nothing, and records a start at once.</summary>
internal sealed class ScriptedPeer
{
    private (IReplySink Sink, int Slot)? _waiting;

    /// <summary>How a request ends. If null, it waits for <see cref="Reply"/>.</summary>
    public ReplyStatus? Status { get; set; } = ReplyStatus.Ok;

    public PositionAnswer Answer { get; set; } = new() { Serves = true };

    public bool Records { get; set; } = true;

    public int Requests { get; private set; }

    public void Receive(PositionRequest request, IReplySink sink, int slot)
    {
        Assert.True(++Requests < 1_000, "The node asks without a pause.");
        var isChecked = Answer.Remembered == StorePosition.None || Answer.Remembered.Progress.Start == request.CheckedStart;
        if (Records && Status == ReplyStatus.Ok && request.Position != StorePosition.None && isChecked)
        {
            Answer = Answer with { Remembered = request.Position };
        }

        _waiting = (sink, slot);
        if (Status is { } status)
        {
            Reply(status);
        }
    }

    /// <summary>Ends the waiting request, and all later ones, with this status.</summary>
    public void Reply(ReplyStatus status)
    {
        var (sink, slot) = Assert.NotNull(_waiting);
        (_waiting, Status) = (null, status);
        sink.OnReply(slot, status, Answer.ToBytes());
    }
}
