using System.Net;
using Coterie.Cluster.Metadata;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Kernel;
using Coterie.Storage;

namespace Coterie.Simulator.Cluster;

/// <summary>A cluster of real nodes in one simulation.</summary>
public sealed class SimulatedCluster
{
    /// <summary>A keyspace to which no client writes.</summary>
    public const string KeyspaceBeside = "beside";

    private static readonly TimeSpan WatchedEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OperatorPause = TimeSpan.FromSeconds(5);

    private readonly List<SimulatedNode> _nodes;
    private readonly SimulatedClusterOptions _options;
    private readonly QueueWatch _queues;
    private readonly HorizonWatch? _horizons;
    private readonly GroupWatch _groups = new();

    private readonly List<SimulatedNode> _givenUp = [];

    private readonly bool _needsLogin;
    private int _last;
    private ClusterMetadata _newest = ClusterMetadata.Empty;

    public SimulatedCluster(ulong seed, SimulatedClusterOptions options)
    {
        _options = options;
        _needsLogin = options.NeedsLogin;
        _last = options.Nodes;
        Simulation = new Simulation(seed);
        if (options.Tampering is { } tampering)
        {
            Simulation.Network.Tampering = server => _nodes!.Find(node => node.Peer.Equals(server)) is { } node ? tampering(node) : null;
        }

        _queues = new QueueWatch(options.QueueLevels);
        _horizons = options.WatchesHorizons ? new HorizonWatch(Simulation, Probes) : null;
        _nodes = [.. Enumerable.Range(1, options.Nodes).Select(number => new SimulatedNode(Simulation, options, Log, Probes, number, left => _nodes!.Remove(left)))];
    }

    public Simulation Simulation { get; }

    public SimulatedLog Log { get; } = new();

    /// <summary>Which rare situations were met.</summary>
    public Probes Probes { get; } = new();

    public IReadOnlyList<SimulatedNode> Nodes => _nodes;

    /// <summary>Nodes that are off for good, and whose machines have not come back yet.</summary>
    public IReadOnlyList<SimulatedNode> GivenUp => _givenUp;

    /// <summary>The latest metadata that any node has, or had when it went down.</summary>
    public ClusterMetadata Newest => _newest = _nodes.Concat(_givenUp).Select(static node => node.LastMetadata).Prepend(_newest).MaxBy(static metadata => metadata.Epoch.Value)!;

    /// <summary>How many copies there are of what clients have written, which one keyspace keeps.</summary>
    public int Copies => _nodes[0].Node!.Metadata.Keyspaces.Values.Single(static keyspace => keyspace.Name != KeyspaceBeside).Replication switch
    {
        SimpleStrategy simple => simple.ReplicationFactor,
        NetworkTopologyStrategy topology => topology.ReplicationFactors.Values.Sum(),
        var other => throw new InvalidOperationException($"The strategy {other} is not known."),
    };

    public IReadOnlyList<IPEndPoint> CqlAddresses => _nodes.ConvertAll(static node => node.Cql);

    /// <summary>Starts all, and waits until they have formed a cluster and serve clients.</summary>
    public void Start(TimeSpan limit)
    {
        _nodes.ForEach(static node => node.Start());
        Watch();
        AwaitServing(limit);
        if (_needsLogin)
        {
            Simulation.Run(_nodes[0].Machine.Process!, () => SimulatedRole.MakeAsync(_nodes[0].Node!.MetadataChanger!), limit);
        }
    }

    /// <summary>Starts another node, which joins the cluster.</summary>
    /// <param name="gone">Whose place it takes; null: it comes in addition.</param>
    public SimulatedNode Join(SimulatedNode? gone = null)
    {
        var node = new SimulatedNode(Simulation, _options, Log, Probes, ++_last, left => _nodes.Remove(left)) { Replaces = gone?.Peer };
        node.Disk.IsCold = _nodes[0].Disk.IsCold;
        _nodes.Add(node);
        node.Start();
        return node;
    }

    /// <summary>Tells a node to leave the cluster, which it does when others have what it keeps. False: nobody runs who could be told.</summary>
    public bool Leave(SimulatedNode node)
    {
        var isTold = node.Node?.Id is { } id && id != default && TryChange(_nodes.Find(other => other != node && other.IsServing), new RemoveNode(id, IsGone: false));
        node.WasToldToLeave |= isTold;
        return isTold;
    }

    /// <summary>Removes a member that is down or hangs, or has another take its place, as an operator does who asks again until it is so. Then its machine comes back all the same.</summary>
    /// <param name="noticedAfter">How long the operator takes to begin.</param>
    /// <param name="comesBackAfter">Counted from the removal.</param>
    public void GiveUp(SimulatedNode gone, bool isReplaced, TimeSpan noticedAfter, TimeSpan comesBackAfter)
    {
        _nodes.Remove(gone);
        _givenUp.Add(gone);
        gone.WasGivenUp = true;
        SimulatedNode? successor = null;
        Simulation.Network.After(noticedAfter, Insist);

        void Insist()
        {
            var metadata = Newest;
            if (metadata.MemberAt(gone.Peer) is not { } id || metadata.Ring.Gone.Contains(id))
            {
                if (successor is not null && metadata.MemberAt(successor.Peer) is null && _nodes.Contains(successor))
                {
                    // The node has left by itself meanwhile, so the new one comes in addition.
                    successor.Crash(silent: false);
                    (successor.Replaces, successor.MayBeRefused) = (null, false);
                    successor.Start();
                }

                Simulation.Network.After(comesBackAfter, () => ComeBack(gone));
                return;
            }

            // Without another one there may be too few nodes.
            var removal = new RemoveNode(id, IsGone: true);
            if (successor is null && (isReplaced || MetadataTransition.Apply(metadata, removal).Refusal != ChangeRefusal.None))
            {
                successor = Join(gone);
                successor.MayBeRefused = gone.WasToldToLeave;
            }

            _ = successor is not null || TryChange(_nodes.Find(static node => node.IsServing), removal);
            Simulation.Network.After(OperatorPause, Insist);
        }
    }

    /// <summary>Tells a node that was to leave to stay after all. False: nobody runs who could be told.</summary>
    public bool Keep(SimulatedNode node) => node.Node?.Id is { } id && id != default && TryChange(_nodes.Find(static other => other.IsServing), new KeepNode(id));

    /// <summary>Has a node and all others go on without those that are gone for good. False: it does not run.</summary>
    public bool TakeOver(SimulatedNode by, IEnumerable<SimulatedNode> gone) =>
        by.Node?.Metadata is { IsFormed: true } known && TryChange(by, new TakeOver([.. gone.Select(node => known.MemberAt(node.Peer)).OfType<NodeId>()], []));

    /// <summary>Asks for another number of copies of what there is, but for no more than there will be nodes, whatever the one that is told has heard of those that leave. False: nobody runs who could be told.</summary>
    public bool Alter(int copies) =>
        _nodes.Find(static node => node.IsServing) is { Node.Metadata.Keyspaces: { } keyspaces } node
        && keyspaces.Values.ToList() is { Count: > 0 } altered
        && Math.Min(copies, _nodes.Count(one => !one.WasToldToLeave && node.Node.Metadata.MemberAt(one.Peer) is not null && !one.WasGivenUp)) is var possible
        && altered.TrueForAll(keyspace => TryChange(node, new AlterKeyspace(keyspace.Name, IfExists: true, new SimpleStrategy(possible), null, null)));

    private static bool TryChange(SimulatedNode? by, MetadataChange change)
    {
        if (by is not { Node.MetadataChanger: { } changer, Machine.Process: { } process })
        {
            return false;
        }

        process.Post(() => _ = ChangeAsync(changer, change));
        return true;
    }

    private static async Task ChangeAsync(IMetadataChanger changer, MetadataChange change)
    {
        try
        {
            await changer.ChangeAsync(change, CancellationToken.None);
        }
        catch (MetadataUnavailableException)
        {
            // Then everything stays as it is.
        }
    }

    /// <exception cref="SimulationViolationException">Not all of them serve clients in time.</exception>
    public void AwaitServing(TimeSpan limit)
    {
        if (!Simulation.RunUntil(() => _givenUp.Count == 0 && _nodes.TrueForAll(IsAtRest), limit))
        {
            var missing = string.Join(", ", _nodes.Where(static node => !node.IsServing).Select(static node => node.Machine.Name));
            throw new SimulationViolationException($"{missing} did not serve clients within {limit} (seed {Simulation.Seed}).\n{DescribeRing()}\n{Log.Tail(60)}");
        }

        if (_nodes.Exists(static node => node.Node!.Metadata.Ring.Epoch.Value > 0))
        {
            // What a node keeps no more it removes soon.
            Simulation.RunFor(TimeSpan.FromSeconds(2));
        }
    }

    private static bool IsAtRest(SimulatedNode node) =>
        node is { IsServing: true, Node.Metadata: { Ring: { IsMoving: false, Leaving.IsEmpty: true, Racks.IsEmpty: true } ring, Stored: { } keyspaces } }
        && keyspaces.Values.All(static keyspace => keyspace.ToCome is null) && ring.Leaders?.Groups.Values.Any(static seats => seats.IsMoving) != true;

    private void ComeBack(SimulatedNode gone)
    {
        _givenUp.Remove(gone);
        if (gone.StoresLost > 0)
        {
            // It would not know that it was a member.
            return;
        }

        if (gone.Replaces is not null)
        {
            // If it has not heard that it was taken in, it asks again; and the node that it was to replace is gone.
            (gone.Replaces, gone.MayBeRefused) = (null, false);
            if (!gone.LastMetadata.IsFormed && gone.Machine.Process is not null)
            {
                gone.Crash(silent: false);
            }
        }

        _nodes.Add(gone);
        gone.MendMachine();
        if (gone.Machine.Process is { } hung)
        {
            hung.Resume();
        }
        else
        {
            gone.Start();
        }
    }

    /// <summary>Waits until nothing is kept for anybody any more: no hint, and no batch under way. All must run.</summary>
    public bool AwaitHandedOff(TimeSpan limit) => Simulation.RunUntil(
        () => _nodes.TrueForAll(static node => node.Node is { HintsStoring: 0, BatchesHeld: 0, HintsWaiting.Count: 0 }), limit);

    /// <summary>Waits until all nodes have the same metadata. All must run.</summary>
    public bool AwaitAgreement(TimeSpan limit) => Simulation.RunUntil(
        () => _nodes.TrueForAll(node => Of(node) is { Epoch.Value: > 0 } mine && mine == Of(_nodes[0])), limit);

    /// <summary>The metadata of each node, in short.</summary>
    public string DescribeMetadata() => string.Join(", ", _nodes.Select(node => $"{node.Machine.Name} {Of(node)}"));

    /// <summary>How far each node is with the ranges that move, and with whom it cannot compare.</summary>
    public string DescribeRing() => string.Join('\n', _nodes.Select(static node => node.Node is not { Deletes: { } deletes } running ? $"{node.Machine.Name} down"
        : $"{node.Machine.Name} ring {running.Metadata.Ring.Epoch} {running.Metadata.Ring.Change?.Step.ToString() ?? "at rest"}, {deletes.Index.Receiving().Unready} of {deletes.Index.Receiving().All} not ready, "
            + string.Join("; ", running.Repair?.Pairs().Where(static pair => pair.Failure is not null).Select(static pair => $"{pair.Peer}: {pair.Failure}") ?? [])
            + string.Concat(running.Groups.Where(static member => !member.Group.Seats.IsAtRest).Select(static member =>
                $"\n  group {member.Group.Id}: {member.Group.Seats} {string.Join(' ', member.Group.Seats.Roster)}, {member.Role} in term {member.Term}, committed {member.Committed}, applied {member.Applied}{(member.IsPassive ? ", passive" : "")}{(member.IsClosed ? ", closed" : "")}"))));

    private static (Epoch Epoch, Guid Schema) Of(SimulatedNode node) =>
        node.Node is { Metadata: var metadata } ? (metadata.Epoch, metadata.SchemaVersion) : default;

    /// <summary>A queue that once held more than it may, or null.</summary>
    public string? OverfullQueue => _queues.Wrong;

    /// <summary>A horizon that has fallen, or null.</summary>
    public string? FallenHorizon => _horizons?.Wrong;

    /// <summary>An invariant of Raft that once did not hold, or null.</summary>
    public string? BrokenGroup => _groups.Wrong;

    private void Watch()
    {
        _nodes.ForEach(_queues.Observe);
        _nodes.ForEach(node => _horizons?.Observe(node));
        _nodes.ForEach(_groups.Observe);
        Simulation.Network.After(WatchedEvery, Watch);
    }

    /// <summary>Adds what the running nodes have counted, at the end of a run.</summary>
    public void CollectProbes()
    {
        _nodes.ForEach(static node => node.CollectProbes());
        Probes.Hit("leader of a group", _groups.Leaders);
        Probes.Hit("network stalled a chunk", Simulation.Network.Stalls);
        Probes.Hit("network lost a chunk and its connection", Simulation.Network.Losses);
        Probes.Hit("network cut held bytes back", Simulation.Network.HeldBack);
    }

    /// <summary>Reads that met a difference between replicas, as counted by the nodes that run now.</summary>
    public long DigestMismatches => _nodes.Sum(static node => node.Node?.Counters.Coordinator.DigestMismatches.Value ?? 0);

    /// <summary>Compares what the replicas hold, byte by byte. All nodes must run.</summary>
    /// <returns>The first entry that not exactly so many nodes hold, or hold alike; or null.</returns>
    public string? Divergence(int replication)
    {
        var holders = new SortedDictionary<string, List<(string Node, string Value)>>(StringComparer.Ordinal);
        foreach (var node in _nodes)
        {
            using var cursor = node.Engine!.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
            while (cursor.MoveNext())
            {
                var key = Convert.ToHexString(cursor.Key);
                if (!holders.TryGetValue(key, out var found))
                {
                    holders.Add(key, found = []);
                }

                found.Add((node.Machine.Name, Convert.ToHexString(cursor.Value)));
            }
        }

        foreach (var (key, found) in holders)
        {
            if (found.Count != replication || found.Any(one => one.Value != found[0].Value))
            {
                return $"replicas differ at {key}: {string.Join(", ", found.Select(static one => $"{one.Node} {one.Value}"))}";
            }
        }

        return null;
    }
}
