using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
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
    private readonly LeafChecker _leaves = new();

    private readonly List<SimulatedNode> _givenUp = [];

    private readonly bool _needsLogin;
    private int _last;
    private TimeSpan? _commonOffset;
    private ClusterMetadata _newest = ClusterMetadata.Empty;

    public SimulatedCluster(ulong seed, SimulatedClusterOptions options)
    {
        _options = options;
        _needsLogin = options.NeedsLogin;
        _last = options.Nodes;
        ProgramOfNewNodes = options.Program;
        Simulation = new Simulation(seed);
        Simulation.Network.SiteDistance = options.Distance;
        Simulation.Network.LinkRate = options.LinkRate;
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

    /// <summary>Counts of the rare situations that this run reached.</summary>
    public Probes Probes { get; } = new();

    public IReadOnlyList<SimulatedNode> Nodes => _nodes;

    /// <summary>The dead or hung nodes that were chosen for permanent removal and whose machines have not come back yet.</summary>
    public IReadOnlyList<SimulatedNode> GivenUp => _givenUp;

    /// <summary>The latest metadata that any node has, or had when it went down.</summary>
    public ClusterMetadata Newest => _newest = _nodes.Concat(_givenUp).Select(static node => node.LastMetadata).Prepend(_newest).MaxBy(static metadata => metadata.Epoch.Value)!;

    /// <summary>The total replication factor of the one keyspace that clients write to.</summary>
    public int Copies => CopiesOf(_nodes[0].Node!.Metadata.Keyspaces.Values.Single(static keyspace => keyspace.Name != KeyspaceBeside));

    /// <summary>How often a disk was lost. If it has risen since a write was sent, the write's only copy may be gone.</summary>
    public long DisksLost { get; internal set; }

    /// <summary>The format level of the software version with which further nodes start.</summary>
    public FormatLevel ProgramOfNewNodes { get; set; }

    public IReadOnlyList<IPEndPoint> CqlAddresses => _nodes.ConvertAll(static node => node.Cql);

    /// <summary>Starts all nodes and waits until they have bootstrapped the cluster and serve clients.</summary>
    public void Start(TimeSpan limit)
    {
        _nodes.ForEach(static node => node.Start());
        Watch();
        AwaitServing(limit);
        if (_options.NodesPerMachine > 1)
        {
            foreach (var first in _nodes.SelectMany(node => Enumerable.Repeat(node, _options.NodesPerMachine - 1)).ToList())
            {
                JoinBeside(first);
            }

            AwaitServing(limit);
        }

        if (_needsLogin)
        {
            Simulation.Run(_nodes[0].Machine.Process!, () => SimulatedRole.MakeAsync(_nodes[0].Node!.MetadataChanger!), limit);
        }
    }

    /// <summary>Makes <see cref="Newest"/> forget the epochs that a rollback has undone.</summary>
    public void ForgetNewest() => _newest = ClusterMetadata.Empty;

    /// <summary>Gives all clocks one offset from the simulation's time, including those of nodes that join or return later.</summary>
    public void SetClocks(TimeSpan offset)
    {
        _commonOffset = offset;
        foreach (var node in _nodes.Concat(_givenUp))
        {
            node.Machine.Clock.Offset = offset;
        }
    }

    /// <summary>Starts another node, which joins the cluster.</summary>
    /// <param name="gone">The node to replace, or null to add a node.</param>
    public SimulatedNode Join(SimulatedNode? gone = null)
    {
        var takesItsPlace = gone is not null
            && Newest.Keyspaces.Values.Any(static keyspace => keyspace.Replication is NetworkTopologyStrategy);
        return JoinIn(takesItsPlace ? gone!.Datacenter : _options.DatacenterOf(_last + 1), gone);
    }

    /// <inheritdoc cref="Join"/>
    public SimulatedNode JoinIn(string datacenter, SimulatedNode? gone = null)
    {
        var node = new SimulatedNode(Simulation, _options, Log, Probes, ++_last, left => _nodes.Remove(left))
        {
            Replaces = gone?.Peer,
            Datacenter = datacenter,
            Program = ProgramOfNewNodes,
        };
        node.Disk.IsCold = _nodes[0].Disk.IsCold;
        node.Machine.Clock.Offset = _commonOffset ?? node.Machine.Clock.Offset;
        _nodes.Add(node);
        node.Start();
        return node;
    }

    /// <summary>Removes a destroyed node from the simulation, but not from the cluster's metadata.</summary>
    public void Forget(SimulatedNode node) => _nodes.Remove(node);

    /// <summary>Starts another node on the physical machine of the given one. It has the same time, and an address of its own.</summary>
    public SimulatedNode JoinBeside(SimulatedNode other)
    {
        var node = new SimulatedNode(Simulation, _options, Log, Probes, ++_last, left => _nodes.Remove(left))
        {
            Beside = other.Beside ?? other,
            Datacenter = other.Datacenter,
            Rack = other.Rack,
        };
        node.Machine.Clock.Offset = other.Machine.Clock.Offset;
        _nodes.Add(node);
        node.Start();
        return node;
    }

    /// <summary>The nodes on the physical machine of the given one, which comes first.</summary>
    public List<SimulatedNode> SharingWith(SimulatedNode node) =>
        [node, .. _nodes.Where(other => other != node && (other.Beside ?? other) == (node.Beside ?? node))];

    /// <summary>Starts an empty node with the name of one that may still run, and puts it in that one's place in the list.</summary>
    public SimulatedNode StartNamesake(SimulatedNode old)
    {
        var node = new SimulatedNode(Simulation, _options, Log, Probes, ++_last, left => _nodes.Remove(left)) { Name = old.Name };
        _nodes[_nodes.IndexOf(old)] = node;
        old.MayBeRefused = true;
        node.Start();
        return node;
    }

    /// <summary>Asks a node to leave once it has handed over its data. Returns false if no running node can take the request.</summary>
    public bool Leave(SimulatedNode node)
    {
        var isTold = node.Node?.Id is { } id && id != default && TryChange(_nodes.Find(other => other != node && other.IsServing), new RemoveNode(id, IsGone: false));
        node.WasToldToLeave |= isTold;
        return isTold;
    }

    /// <summary>Removes or replaces a dead or hung member, retrying as an operator would. The removed member's machine later starts running again.</summary>
    /// <param name="noticedAfter">The delay before the operator starts.</param>
    /// <param name="comesBackAfter">The delay between the removal and the machine's return.</param>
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
                    // The old node has left on its own in the meantime, so the new one joins without replacing it.
                    // If a fault has stopped it, the end of that fault starts it.
                    (successor.Replaces, successor.MayBeRefused) = (null, false);
                    if (successor.Machine.Process is not null)
                    {
                        successor.Crash(silent: false);
                        successor.Start();
                    }
                }

                Simulation.Network.After(comesBackAfter, () => ComeBack(gone));
                return;
            }

            // If the removal would be refused, as it is when too few nodes remain, replace the node instead.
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

    /// <summary>Cancels a node's departure. Returns false if no running node can take the request.</summary>
    public bool Keep(SimulatedNode node) => node.Node?.Id is { } id && id != default && TryChange(_nodes.Find(static other => other.IsServing), new KeepNode(id));

    /// <summary>Asks node <paramref name="by"/> to force the cluster to continue without the lost nodes. Returns false if that node is not running.</summary>
    public bool TakeOver(SimulatedNode by, IEnumerable<SimulatedNode> gone) =>
        by.Node?.Metadata is { IsBootstrapped: true } known && TryChange(by, new TakeOver([.. gone.Select(node => known.MemberAt(node.Peer)).OfType<NodeId>()], []));

    /// <summary>Accepts the recorded losses of one kind, as <c>coterie accept-loss</c> does. Returns false if it does nothing.</summary>
    public bool AcceptLosses(LossKind kind) => Newest.Losses.Where(loss => loss.Kind == kind).ToList() is [_, ..] losses
        && TryChange(_nodes.Find(static node => node.IsServing), ChangeLosses.Accepting(losses));

    /// <summary>Sets the replication factor, capped at the nodes that will stay. Returns false if no node can take the request.</summary>
    /// <param name="copiesElsewhere">The factor of all data centres but the first; null for the same.</param>
    public bool Alter(int copies, int? copiesElsewhere = null)
    {
        if (_nodes.Find(static node => node.IsServing) is not { Node.Metadata: { Keyspaces.Count: > 0 } metadata } by)
        {
            return false;
        }

        var staying = _nodes.FindAll(one => !one.WasToldToLeave && metadata.MemberAt(one.Peer) is not null && !one.WasGivenUp);
        if (metadata.FormatLevel < LeavingRules.ReplacesAmongFewSince)
        {
            staying = [.. staying.DistinctBy(one => metadata.Nodes[metadata.MemberAt(one.Peer)!.Value].Machine)];
        }

        return metadata.Keyspaces.Values.All(keyspace =>
            TryChange(by, new AlterKeyspace(keyspace.Name, IfExists: true, Altered(keyspace.Replication), null, null)));

        ReplicationStrategy Altered(ReplicationStrategy old) => _options.Datacenters > 1 && old is NetworkTopologyStrategy topology
            ? new NetworkTopologyStrategy(topology.ReplicationFactors.SetItems(topology.ReplicationFactors.Keys.Select(CopiesIn)))
            : new SimpleStrategy(Math.Min(copies, staying.Count));

        KeyValuePair<string, int> CopiesIn(string datacenter, int place) => new(
            datacenter,
            Math.Clamp(staying.Count(one => one.Datacenter == datacenter), 1, place == 0 ? copies : copiesElsewhere ?? copies));
    }

    /// <summary>Gives each keyspace copies in the data centre, or takes them away. Returns false if no node can be asked.</summary>
    public bool AlterCopiesIn(string datacenter, bool hasCopies)
    {
        var staying = _nodes.Count(one => one.Datacenter == datacenter && !one.WasToldToLeave && !one.WasGivenUp && one.IsServing);
        if (staying == 0 || _nodes.Find(static node => node.IsServing) is not { Node.Metadata: var metadata } by)
        {
            return false;
        }

        foreach (var keyspace in metadata.Keyspaces.Values)
        {
            if (keyspace.RequestedReplication is NetworkTopologyStrategy { ReplicationFactors: var factors }
                && factors.ContainsKey(datacenter) != hasCopies)
            {
                var altered = hasCopies ? factors.Add(datacenter, Math.Min(staying, factors.Values.Max())) : factors.Remove(datacenter);
                TryChange(by, new AlterKeyspace(keyspace.Name, IfExists: true, new NetworkTopologyStrategy(altered), null, null));
            }
        }

        return true;
    }

    /// <summary>Starts a metadata change at a node. Returns false if that node is not running.</summary>
    internal static bool TryChange(SimulatedNode? by, MetadataChange change)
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
            // The change could not be decided, which faults may cause. It is not retried.
        }
    }

    /// <summary>
    /// Runs until every node serves and no range moves. If the ranges have moved on when the limit has passed, it applies once more,
    /// because moves can be queued, and each takes time in proportion to the tables and replicas.
    /// </summary>
    /// <exception cref="SimulationViolationException">Some node is not serving clients within the limit.</exception>
    public void AwaitServing(TimeSpan limit)
    {
        var (ring, began) = (Newest.Ring.Epoch, Simulation.Now);
        if (!Simulation.RunUntil(IsAtRest, limit) && (Newest.Ring.Epoch == ring || !Simulation.RunUntil(IsAtRest, limit)))
        {
            var missing = string.Join(", ", _nodes.Where(static node => !node.IsServing)
                .Select(static node => $"{node.Machine.Name}, which is {node.Node?.Status.Description ?? "down"},"));
            throw new SimulationViolationException(
                $"{missing} did not serve clients within {Simulation.Now - began} (seed {Simulation.Seed}).\n{DescribeRing()}\n{Log.Tail(60)}");
        }

        if (_nodes.Exists(static node => node.Node!.Metadata.Ring.Epoch.Value > 0))
        {
            // Give the nodes time to remove the ranges that they handed over.
            Simulation.RunFor(TimeSpan.FromSeconds(2));
        }

        bool IsAtRest() => _givenUp.Count == 0 && _nodes.TrueForAll(static node => node.IsAtRest);
    }

    private void ComeBack(SimulatedNode gone)
    {
        _givenUp.Remove(gone);
        if (gone.StoresLost > 0)
        {
            // Do not restart a node that lost its store: it would not know that it was a member.
            return;
        }

        if (gone.Replaces is not null)
        {
            // Stop it from replacing anyone: if it never learned that it was admitted, it would ask again to replace a node that is already gone.
            (gone.Replaces, gone.MayBeRefused) = (null, false);
            if (!gone.LastMetadata.IsBootstrapped && gone.Machine.Process is not null)
            {
                gone.Crash(silent: false);
            }
        }

        _nodes.Add(gone);
        gone.HealMachine();
        if (gone is { HasStopped: true, Machine.Process: not null })
        {
            // The node had stopped itself, so a supervisor restarts it.
            gone.Crash(silent: false);
        }

        if (gone.Machine.Process is { } hung)
        {
            hung.Resume();
        }
        else
        {
            gone.Start();
        }
    }

    /// <summary>Waits until no node has pending hints or batches. All nodes must be running.</summary>
    public bool AwaitHandedOff(TimeSpan limit) => Simulation.RunUntil(
        () => _nodes.TrueForAll(static node => node.Node is { HintsStoring: 0, BatchesHeld: 0, HintsWaiting.Count: 0 }), limit);

    /// <summary>
    /// Like <see cref="AwaitHandedOff"/>, but the limit applies again while the hints get fewer. With the swarm's smallest chunks, each
    /// hint takes a round trip.
    /// </summary>
    public bool AwaitDrained(TimeSpan limit)
    {
        for (var before = Hints(); !AwaitHandedOff(limit); before = Hints())
        {
            if (Hints() >= before)
            {
                return false;
            }
        }

        return true;

        long Hints() => _nodes.Sum(static node => node.Node?.HintsWaiting.Sum(static waiting => waiting.Count) ?? 0);
    }

    /// <summary>Waits until all nodes have the same metadata. All nodes must be running.</summary>
    public bool AwaitPaxos(TimeSpan limit) => Simulation.RunUntil(
        () => _nodes.TrueForAll(node => Of(node) is { Epoch.Value: > 0 } mine && mine == Of(_nodes[0])), limit);

    /// <summary>Summarizes each node's metadata epoch and schema version.</summary>
    public string DescribeMetadata() => string.Join(", ", _nodes.Select(node => $"{node.Machine.Name} {Of(node)}"));

    /// <summary>Describes each node's progress with moving ranges, and the peers with which its repair fails.</summary>
    public string DescribeRing() => string.Join('\n', _nodes.Select(static node => node.Node is not { Ranges: { } ranges } running ? $"{node.Machine.Name} down"
        : $"{node.Machine.Name} ring {running.Metadata.Ring.Epoch} {running.Metadata.Ring.Change?.Step.ToString() ?? "at rest"}, "
            + $"{ranges.Receiving().Unready} of {ranges.Receiving().All} not ready, "
            + (running.DamagedStoreObstacle is { } obstacle ? $"damaged, but {obstacle}, " : "")
            + (running.IsServing && !node.IsWhole ? "recovering, " : "")
            + string.Join("; ", running.Repair?.Pairs().Where(static pair => pair.Failure is not null).Select(static pair => $"{pair.Peer}: {pair.Failure}") ?? [])
            + string.Concat(running.Groups.Where(static member => !member.Group.Roster.IsAtRest).Select(static member =>
                $"\n  group {member.Group.Id}: {member.Group.Roster} {string.Join(' ', member.Group.Roster.Nodes)}, "
                + $"{member.Role} in term {member.Term}, committed {member.Committed}, applied {member.Applied}"
                + $"{(member.IsPassive ? ", passive" : "")}{(member.IsClosed ? ", closed" : "")}"))));

    private static (Epoch Epoch, Guid Schema) Of(SimulatedNode node) =>
        node.Node is { Metadata: var metadata } ? (metadata.Epoch, metadata.SchemaVersion) : default;

    /// <summary>Describes the first queue that exceeded its limit, or null if none did.</summary>
    public string? OverfullQueue => _queues.Wrong;

    /// <summary>Describes the first purge horizon that moved backwards, or null if none did.</summary>
    public string? FallenHorizon => _horizons?.Wrong;

    /// <summary>Describes the first violated Raft invariant, or null if there is none.</summary>
    public string? BrokenGroup => _groups.Wrong;

    /// <summary>Checks all Merkle leaves, and describes the first that was wrong at any time. Returns null if none was.</summary>
    public string? WrongLeaf()
    {
        _nodes.ForEach(node => _leaves.Observe(node, isFinal: true));
        return _leaves.Wrong;
    }

    private void Watch()
    {
        _nodes.ForEach(_queues.Observe);
        _nodes.ForEach(node => node.Machine.Process?.Inspect(() => _horizons?.Observe(node)));
        _nodes.ForEach(_groups.Observe);
        _nodes.ForEach(node => node.Machine.Process?.Inspect(() => _leaves.Observe(node)));
        Simulation.Network.After(WatchedEvery, Watch);
    }

    /// <summary>Adds the running nodes' counters to the probes. Call it at the end of a run.</summary>
    public void CollectProbes()
    {
        _nodes.ForEach(static node => node.CollectProbes());
        Probes.Hit("leader of a group", _groups.Leaders);
        Probes.Hit("network stalled a chunk", Simulation.Network.Stalls);
        Probes.Hit("network lost a chunk and its connection", Simulation.Network.Losses);
        Probes.Hit("network cut held bytes back", Simulation.Network.HeldBack);
    }

    /// <summary>The number of digest mismatches counted by the nodes that are currently running.</summary>
    public long DigestMismatches => _nodes.Sum(static node => node.Node?.Counters.Coordinator.DigestMismatches.Value ?? 0);

    /// <summary>Compares the replicas' stored data byte by byte. All nodes must be running.</summary>
    /// <returns>The first entry that has the wrong number of copies or differing copies, or null if there is none.</returns>
    public string? Divergence(int replication) => Divergence(replication, except: []);

    /// <summary>Compares the replicas of one keyspace byte by byte. All nodes must be running.</summary>
    public string? Divergence(string keyspace)
    {
        var stored = _nodes[0].Node!.Metadata.Stored;
        var others = stored.Values.Where(other => other.Name != keyspace).SelectMany(static other => other.Tables.Values);
        return Divergence(CopiesOf(stored[keyspace]), except: [.. others.Select(static table => table.StorageId)]);
    }

    private static int CopiesOf(KeyspaceSchema keyspace) => keyspace.Replication.FactorsSeenFrom("").Values.Sum();

    private string? Divergence(int replication, HashSet<StorageId> except)
    {
        var holders = new SortedDictionary<string, List<(string Node, string Value)>>(StringComparer.Ordinal);
        foreach (var node in _nodes)
        {
            using var cursor = node.Engine!.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
            while (cursor.MoveNext())
            {
                if (except.Contains(DataKey.TableOf(cursor.Key)))
                {
                    continue;
                }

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
