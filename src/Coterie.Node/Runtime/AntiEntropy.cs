using Coterie.Cluster.Transport;
using Coterie.Repair;
using Coterie.Repair.RaftGroups;
using Coterie.Replica;
using Coterie.Replica.Damage;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Paxos;
using Coterie.Replica.RaftGroups;
using Coterie.Storage.Merkle;

namespace Coterie.Node.Runtime;

/// <summary>
/// Wires anti-entropy: maintains the Merkle trees, answers other replicas' queries about them, and runs repairs. The handlers work from
/// construction; the background work begins with <see cref="Start"/>.
/// </summary>
internal sealed class AntiEntropy : IAsyncDisposable
{
    private readonly NodeContext _node;
    private readonly ClusterRuntime _cluster;
    private readonly Random _random;
    private readonly LeafHasher _hasher;
    private readonly MerkleTreeBuilder _builder;
    private readonly LeafSweep _sweep;
    private readonly TimedSweeps _timedSweeps;
    private GroupSweeps? _groupSweeps;
    private BacklogWatch? _backlog;

    public AntiEntropy(
        NodeContext node, ClusterRuntime cluster, LiveTables tables, Horizons horizons, UnreadableLosses unreadable,
        PendingProposals proposals)
    {
        _node = node;
        _cluster = cluster;
        _random = node.NextRandom();
        var (messenger, counters) = (cluster.Messenger, node.Counters.Trees);
        var clientsFirst = new ClientsFirst(node.Time, () => node.Counters.Replica.Served);
        node.Leaves.UpkeepOf = tables.UpkeepOf;
        _hasher = new LeafHasher(node.Readable, node.Writer, node.Leaves, node.Time, counters, node.CreateLogger<LeafHasher>());
        var answers = new MerkleHandler(
            node.Readable, node.Leaves, _hasher, tables, node.Time, clientsFirst, counters, node.CreateLogger<MerkleHandler>(),
            node.Options.Steps);
        messenger.Register(
            answers, Verb.TreeHash, Verb.TreeRehash, Verb.TreeSplit, Verb.RowDigests, Verb.RowDifference, Verb.RowRecheck, Verb.RowFetch,
            Verb.RowScan);
        var sweeper = new Sweeper(node.Readable, node.Writer, node.Leaves, horizons) { Steps = node.Options.Steps };
        _sweep = new LeafSweep(sweeper, node.Leaves, counters);
        Sweeps = new Sweeps(_sweep, node.Time, node.CreateLogger<Sweeps>());
        _timedSweeps = new TimedSweeps(horizons, Sweeps, node.Time, cluster.Liveness, node.CreateLogger<TimedSweeps>());
        HeldSweeps = new HeldSweeps(cluster.Context, horizons.Index, node.Leaves.Survey, node.ClockSkewMax);
        var marks = new TableMarksHandler(cluster.Context, node.Leaves, proposals);
        var exchanges = new ExchangeHandler(horizons, Sweeps, tables, marks, counters, node.CreateLogger<ExchangeHandler>())
        {
            Unreadable = unreadable,
        };
        messenger.Register(exchanges, Verb.TreeBegin, Verb.TreeBarrier, Verb.TreeEnd);
        var allClients = new ClientsFirst(node.Time, () => node.Counters.Replica.Served + node.Counters.Replica.ConsensusBatches.Value);
        var repairs = new CopiedRowsHandler(node.Writer, tables, horizons.Index, counters, node.CreateLogger<CopiedRowsHandler>())
        {
            WantedBytes = () => allClients.IsIdle() ? node.Engine.IngestedBytes : 0,
        };
        messenger.Register(repairs, Verb.TreeRepair, Verb.RestoreRows);
        messenger.Register(marks, Verb.TreeMarks);

        // The builder has its own throttle. Its pauses must not delay the replies to peers.
        var ownThrottle = new ClientsFirst(node.Time, () => node.Counters.Replica.Served);
        _builder = new MerkleTreeBuilder(
            node.Readable, node.Writer, node.Leaves, _hasher, tables, horizons, node.Time, ownThrottle, node.Options.Trees, counters,
            node.CreateLogger<MerkleTreeBuilder>());
    }

    /// <summary>The repair service; null until <see cref="Start"/> is called.</summary>
    public RepairService? Repair { get; private set; }

    /// <summary>The comparisons of Raft groups' members; null until <see cref="Start"/> is called.</summary>
    public GroupComparisons? Groups { get; private set; }

    /// <summary>The tombstone sweeps of leaderless replica groups.</summary>
    public Sweeps Sweeps { get; }

    public HeldSweeps HeldSweeps { get; }

    /// <summary>Starts the background work. Call it once the node is a member.</summary>
    public void Start(GroupMembers groups)
    {
        _node.Start(_builder);
        _node.Start(_timedSweeps);
        _groupSweeps = new GroupSweeps(groups, _sweep, GroupSweepsParts(), _node.CreateLogger<GroupSweeps>());
        _node.Start(_groupSweeps);
        _backlog = new BacklogWatch(_cluster.Context, _node.ClockSkewMax);
        _node.Start(_backlog);
        var options = _node.Options;
        var pace = new ComparisonPace(options.Groups.CompareInterval, options.Repair.Enabled ? options.Trees.CleanRowsPerSecond : 0);
        Groups = new GroupComparisons(
            _cluster.Context, pace, _node.NextRandom(), _node.Counters.Repair, _node.CreateLogger<GroupComparisons>());
        _node.Start(Groups);
        Repair = new RepairService(new RepairParts
        {
            Cluster = _cluster.Context,
            Random = _random,
            Counters = _node.Counters.Repair,
            Logger = _node.CreateLogger<RepairService>(),
            Broken = _node.Fail,
            Backlog = _backlog,
            Groups = Groups,
            HintsExchanged = () => _node.Counters.Hints.Replayed.Value + _node.Counters.Replica.Replays.Value,
            Options = _node.Options.Repair,
        });
        _node.Start(Repair);
    }

    public async ValueTask DisposeAsync()
    {
        if (_groupSweeps is { } groupSweeps)
        {
            await groupSweeps.DisposeAsync();
        }

        if (_backlog is { } backlog)
        {
            await backlog.DisposeAsync();
        }

        if (Repair is { } repair)
        {
            await repair.DisposeAsync();
        }

        if (Groups is { } groups)
        {
            await groups.DisposeAsync();
        }

        await _timedSweeps.DisposeAsync();
        await Sweeps.DisposeAsync();
        await _hasher.DisposeAsync();
        await _builder.DisposeAsync();

        // If the queue is full, the hot leaves are read after the next start.
        _ = _node.Writer.TryEnqueue(new HotLeavesEnd(_node.Leaves));
    }

    private GroupSweepsParts GroupSweepsParts() => new()
    {
        Metadata = _cluster.Metadata,
        Maps = _cluster.Maps,
        Time = _node.Time,
        Interval = _node.Options.Groups.SweepInterval,
        ClockSkewMax = _node.ClockSkewMax,
    };
}
