using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Events;

/// <summary>Pushes status, topology and schema change events to clients. Each node notifies its own clients, based on its own metadata and failure detector. A
/// peer is reported up only once it accepts CQL connections: it answers heartbeats earlier, and a driver that connected too soon would mark it down again. A
/// joining node is not announced until it has tokens, because it serves no clients before that.</summary>
/// <remarks>Nodes that join together are announced one at a time, as in Cassandra. If the Python driver learns of a node while connecting to another, it opens
/// a second connection pool, closes the first and resends its requests in flight, which can apply a counter increment twice.</remarks>
internal sealed class EventPublisher(
    CqlListener listener, AnnouncedNodes announced, IMetadataView metadata, ILiveness liveness, INetwork network, TimeProvider time, NodeInfo self)
    : IAsyncDisposable
{
    private static readonly TimeSpan ProbePause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The pause between announcing two nodes. The Python driver takes up to 2 s to refresh its peers, then prepares and connects.</summary>
    private static readonly TimeSpan AnnouncementPause = TimeSpan.FromSeconds(5);

    private readonly IMetadataView _metadata = metadata;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _gate = new();
    private readonly SortedDictionary<NodeId, Task> _probes = [];
    private Task _announcing = Task.CompletedTask;
    private bool _isAnnouncing;

    public void Start()
    {
        using (_gate.Enter())
        {
            _metadata.Changed += OnMetadata;
            Unannounced().ForEach(node => announced.Add(node.Id));
        }

        liveness.Changed += OnLiveness;
    }

    public async ValueTask DisposeAsync()
    {
        _metadata.Changed -= OnMetadata;
        liveness.Changed -= OnLiveness;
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
            // A leaving node also notifies its own clients, so that they move to other nodes before it stops. Removals come first,
            // because one entry can pass an address from one member to another.
            foreach (var node in before.Nodes.Values.Where(node => IsListed(node) && Serving(after, node.Id) is null))
            {
                OnGone(node, after);
            }

            foreach (var node in after.Nodes.Values)
            {
                if (announced.Contains(node.Id) && IsListed(node) && Serving(before, node.Id)?.CqlAddress is { } known && !node.CqlAddress.Equals(known))
                {
                    // Drivers treat a node with a new address as a new node, so report the old address as down.
                    Publish(EventTypes.StatusChange, frame => NodeEventMessage.WriteStatus(frame, isUp: false, known));
                    Announce(node);
                }
            }

            if (!_isAnnouncing && !_stopping.IsCancellationRequested && Unannounced().Count > 0)
            {
                _isAnnouncing = true;
                _announcing = AnnounceOneByOneAsync();
            }
        }
    }

    private static bool IsListed(NodeInfo node) => !node.Tokens.IsEmpty && node.HasAddress;

    /// <summary>Returns the node, or null if it is not a member, or has no tokens or no address.</summary>
    private static NodeInfo? Serving(ClusterMetadata metadata, NodeId id) =>
        metadata.Nodes.GetValueOrDefault(id) is { } node && IsListed(node) ? node : null;

    private List<NodeInfo> Unannounced() => [.. _metadata.Current.Nodes.Values.Where(node => node.Id != self.Id && IsListed(node) && !announced.Contains(node.Id))];

    /// <summary>Announces a node's removal. If drivers would be left with no known node in that data centre, first announces the data centre's new nodes. The
    /// caller must hold the lock.</summary>
    private void OnGone(NodeInfo gone, ClusterMetadata after)
    {
        var left = after.Nodes.Values.Where(node => IsListed(node) && string.Equals(node.Datacenter, gone.Datacenter, StringComparison.Ordinal)).ToList();
        if (!left.Exists(node => node.Id == self.Id || announced.Contains(node.Id)))
        {
            left.ForEach(Announce);
        }

        announced.Remove(gone.Id);
        Publish(EventTypes.TopologyChange, frame => NodeEventMessage.WriteRemovedNode(frame, gone.CqlAddress));
    }

    /// <summary>Announces a new node. The caller must hold the lock.</summary>
    private void Announce(NodeInfo node)
    {
        announced.Add(node.Id);
        Publish(EventTypes.TopologyChange, frame => NodeEventMessage.WriteNewNode(frame, node.CqlAddress));
        if (liveness.IsAlive(node.Id))
        {
            OnLiveness(node.Id, isAlive: true);
        }
    }

    /// <summary>Announces new nodes one by one. A node that stays unreachable is announced anyway, so as not to block others.</summary>
    private async Task AnnounceOneByOneAsync()
    {
        try
        {
            // Yield, so that the rest runs outside the metadata callback and the lock.
            await Task.Yield();
            while (NextToAnnounce() is { } next)
            {
                var began = time.GetTimestamp();
                while (liveness.IsAlive(next.Id) && time.GetElapsedTime(began) < ProbeTimeout && !await AcceptsAsync(next.CqlAddress))
                {
                    await Task.Delay(ProbePause, time, _stopping.Token);
                }

                using (_gate.Enter())
                {
                    if (Unannounced().Find(node => node.Id == next.Id) is { } still)
                    {
                        Announce(still);
                    }
                }

                await Task.Delay(AnnouncementPause, time, _stopping.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    /// <summary>The next node to announce, in id order so that all nodes use the same order. Null if none is left.</summary>
    private NodeInfo? NextToAnnounce()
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
        if (Serving(_metadata.Current, id) is not { } node || !announced.Contains(id))
        {
            return;
        }

        if (!isAlive && !MayBeCutOff())
        {
            Publish(EventTypes.StatusChange, frame => NodeEventMessage.WriteStatus(frame, isUp: false, node.CqlAddress));
            return;
        }

        using (_gate.Enter())
        {
            if (!_stopping.IsCancellationRequested && (!_probes.TryGetValue(id, out var running) || running.IsCompleted))
            {
                _probes[id] = AnnounceStatusAsync(id);
            }
        }
    }

    /// <summary>
    /// Whether none of several peers is healthy. No peer is reported down then, because gocql would drop them all and use only this node.
    /// </summary>
    private bool MayBeCutOff() =>
        _metadata.Current.Nodes is { Count: > 2 } nodes && !nodes.Keys.Any(id => id != self.Id && liveness.IsHealthy(id));

    /// <summary>Reports a live peer as up once it accepts CQL connections, or a dead one as down once this node is not cut off.</summary>
    private async Task AnnounceStatusAsync(NodeId node)
    {
        try
        {
            // Yield, so that the rest runs outside the failure detector's callback and the lock.
            await Task.Yield();
            // A peer that changed its address answers heartbeats before the metadata has the new address.
            while (Serving(_metadata.Current, node) is { CqlAddress: var address })
            {
                var isUp = liveness.IsAlive(node);
                var isConfirmed = isUp ? await AcceptsAsync(address) : !MayBeCutOff();
                if (isConfirmed && liveness.IsAlive(node) == isUp)
                {
                    Publish(EventTypes.StatusChange, frame => NodeEventMessage.WriteStatus(frame, isUp, address));
                    return;
                }

                await Task.Delay(ProbePause, time, _stopping.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    private async Task<bool> AcceptsAsync(IPEndPoint address)
    {
        using var end = new CancellationTokenSource(ProbeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(end.Token, _stopping.Token);
        try
        {
            var local = new IPEndPoint(self.CqlAddress.Address, 0);
            await using var connection = await network.ConnectAsync(local, address, either.Token);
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
        listener.Publish(type, frame.Written);
        frame.Clear();
    }
}
