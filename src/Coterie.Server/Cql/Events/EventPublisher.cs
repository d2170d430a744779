using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Events;

/// <summary>
/// Tells clients what changes: nodes up and down, new nodes and those that have left, the schema. Each node tells its own clients, from its own metadata and its own
/// opinion. A peer is called up only when it takes CQL connections: it answers heartbeats before that, and a driver that came too early
/// would take it for down again. Of a node that joins nothing is told before it has tokens: it serves nobody yet.
/// </summary>
/// <remarks>
/// Nodes that join at once are announced one after the other, as Cassandra's come. Python's driver opens a second pool to a node that it finds while it still connects to another, closes the
/// first with its requests in flight, and sends these again: an increment counts twice.
/// </remarks>
internal sealed class EventPublisher : IAsyncDisposable
{
    private static readonly TimeSpan ProbePause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ProbePatience = TimeSpan.FromSeconds(5);

    /// <summary>Python's driver looks at the peers up to two seconds after an event, then prepares its statements there and connects.</summary>
    private static readonly TimeSpan AnnouncementPause = TimeSpan.FromSeconds(5);

    private readonly CqlListener _listener;
    private readonly AnnouncedNodes _announced;
    private readonly IMetadataView _metadata;
    private readonly ILiveness _liveness;
    private readonly INetwork _network;
    private readonly TimeProvider _time;
    private readonly NodeInfo _self;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _gate = new();
    private readonly SortedDictionary<NodeId, Task> _probes = [];
    private Task _announcing = Task.CompletedTask;
    private bool _isAnnouncing;

    public EventPublisher(CqlListener listener, AnnouncedNodes announced, IMetadataView metadata, ILiveness liveness, INetwork network, TimeProvider time, NodeInfo self)
    {
        _listener = listener;
        _announced = announced;
        _metadata = metadata;
        _liveness = liveness;
        _network = network;
        _time = time;
        _self = self;
    }

    public void Start()
    {
        using (_gate.Enter())
        {
            _metadata.Changed += OnMetadata;
            Unannounced().ForEach(node => _announced.Add(node.Id));
        }

        _liveness.Changed += OnLiveness;
    }

    public async ValueTask DisposeAsync()
    {
        _metadata.Changed -= OnMetadata;
        _liveness.Changed -= OnLiveness;
        _stopping.Cancel();
        Task[] probes;
        using (_gate.Enter())
        {
            probes = [.. _probes.Values, _announcing];
        }

        await Task.WhenAll(probes);
        _stopping.Dispose();
    }

    private void OnMetadata(ClusterMetadata before, ClusterMetadata after)
    {
        foreach (var change in SchemaDifference.Between(before, after))
        {
            Publish(EventTypes.SchemaChange, change.WriteEvent);
        }

        using (_gate.Enter())
        {
            foreach (var node in after.Nodes.Values)
            {
                if (_announced.Contains(node.Id) && !node.Tokens.IsEmpty && Serving(before, node.Id)?.CqlAddress is { } known && !node.CqlAddress.Equals(known))
                {
                    // To a driver a node at another address is a new one, and nobody is at the old one any more.
                    Publish(EventTypes.StatusChange, frame => NodeEventMessage.WriteStatus(frame, isUp: false, known));
                    Announce(node);
                }
            }

            // This node's own clients are told of it, too: they go to others before it ends.
            foreach (var node in before.Nodes.Values.Where(node => !node.Tokens.IsEmpty && Serving(after, node.Id) is null))
            {
                OnGone(node, after);
            }

            if (!_isAnnouncing && !_stopping.IsCancellationRequested && Unannounced().Count > 0)
            {
                _isAnnouncing = true;
                _announcing = AnnounceInTurnAsync();
            }
        }
    }

    /// <summary>Null: the node is no member, or has no tokens yet.</summary>
    private static NodeInfo? Serving(ClusterMetadata metadata, NodeId id) => metadata.Nodes.GetValueOrDefault(id) is { Tokens.IsEmpty: false } node ? node : null;

    private List<NodeInfo> Unannounced() => [.. _metadata.Current.Nodes.Values.Where(node => node.Id != _self.Id && !node.Tokens.IsEmpty && !_announced.Contains(node.Id))];

    /// <summary>Under the gate. Where drivers would know of nobody in a data centre any more, those that are new there do not wait for their turns.</summary>
    private void OnGone(NodeInfo gone, ClusterMetadata after)
    {
        var left = after.Nodes.Values.Where(node => !node.Tokens.IsEmpty && string.Equals(node.Datacenter, gone.Datacenter, StringComparison.Ordinal)).ToList();
        if (!left.Exists(node => node.Id == _self.Id || _announced.Contains(node.Id)))
        {
            left.ForEach(Announce);
        }

        _announced.Remove(gone.Id);
        Publish(EventTypes.TopologyChange, frame => NodeEventMessage.WriteRemovedNode(frame, gone.CqlAddress));
    }

    /// <summary>Under the gate.</summary>
    private void Announce(NodeInfo node)
    {
        _announced.Add(node.Id);
        Publish(EventTypes.TopologyChange, frame => NodeEventMessage.WriteNewNode(frame, node.CqlAddress));
        if (_liveness.IsAlive(node.Id))
        {
            OnLiveness(node.Id, isAlive: true);
        }
    }

    /// <summary>Ends when all have been announced. One that takes no connections for long is announced all the same: it has tokens, and others wait behind it.</summary>
    private async Task AnnounceInTurnAsync()
    {
        try
        {
            // Elsewhere than in the metadata's call, and not under the gate.
            await Task.Yield();
            while (NextInTurn() is { } next)
            {
                var began = _time.GetTimestamp();
                while (_liveness.IsAlive(next.Id) && _time.GetElapsedTime(began) < ProbePatience && !await AcceptsAsync(next.CqlAddress))
                {
                    await Task.Delay(ProbePause, _time, _stopping.Token);
                }

                using (_gate.Enter())
                {
                    if (Unannounced().Find(node => node.Id == next.Id) is { } still)
                    {
                        Announce(still);
                    }
                }

                await Task.Delay(AnnouncementPause, _time, _stopping.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    /// <summary>By their ids, so that all nodes announce them in one order. Null: the turns have ended.</summary>
    private NodeInfo? NextInTurn()
    {
        using (_gate.Enter())
        {
            var next = Unannounced().FirstOrDefault();
            _isAnnouncing = next is not null;
            return next;
        }
    }

    private void OnLiveness(NodeId id, bool isAlive)
    {
        if (Serving(_metadata.Current, id) is not { } node || !_announced.Contains(id))
        {
            return;
        }

        if (!isAlive)
        {
            Publish(EventTypes.StatusChange, frame => NodeEventMessage.WriteStatus(frame, isUp: false, node.CqlAddress));
            return;
        }

        using (_gate.Enter())
        {
            if (!_stopping.IsCancellationRequested && (!_probes.TryGetValue(id, out var running) || running.IsCompleted))
            {
                _probes[id] = AnnounceUpAsync(id);
            }
        }
    }

    /// <summary>Waits until the peer takes CQL connections, then says that it is up; unless it is down again before that.</summary>
    private async Task AnnounceUpAsync(NodeId node)
    {
        try
        {
            // Elsewhere than in the failure detector's call, and not under the gate.
            await Task.Yield();
            // One that has moved answers heartbeats before the metadata has its new address.
            while (Serving(_metadata.Current, node) is { CqlAddress: var address } && _liveness.IsAlive(node))
            {
                if (await AcceptsAsync(address))
                {
                    if (_liveness.IsAlive(node))
                    {
                        Publish(EventTypes.StatusChange, frame => NodeEventMessage.WriteStatus(frame, isUp: true, address));
                    }

                    return;
                }

                await Task.Delay(ProbePause, _time, _stopping.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    private async Task<bool> AcceptsAsync(IPEndPoint address)
    {
        using var end = new CancellationTokenSource(ProbePatience, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(end.Token, _stopping.Token);
        try
        {
            var local = new IPEndPoint(_self.CqlAddress.Address, 0);
            await using var connection = await _network.ConnectAsync(local, address, either.Token);
            return true;
        }
        catch (Exception e) when (e is IOException || (e is OperationCanceledException && !_stopping.IsCancellationRequested))
        {
            return false;
        }
    }

    private void Publish(EventTypes type, Action<FrameWriter> body)
    {
        var frame = new FrameWriter();
        frame.BeginFrame(FrameFlags.None);
        body(frame);
        frame.EndFrame(Opcode.Event, FrameHeader.EventStream);
        _listener.Publish(type, frame.Written);
        frame.Clear();
    }
}
