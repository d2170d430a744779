using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Contention;
using Coterie.Replica;
using Coterie.Replica.Completeness;
using Coterie.Replica.Damage;
using Coterie.Replica.Deletes;
using Coterie.Replica.Feeds;
using Coterie.Replica.Hints;
using Coterie.Replica.Indexes;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Replica.Outliers;
using Coterie.Replica.Paxos;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.Ranges;
using Coterie.Replica.Reads;
using Coterie.Replica.Reads.Isolation;
using Coterie.Replica.Recovery;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Node.Runtime;

/// <summary>
/// Wires a node's replica role: reads and writes of its rows, stored hints and batches, Raft groups and anti-entropy. The handlers work
/// from construction; the background work begins with <see cref="Start"/>.
/// </summary>
internal sealed class ReplicaRuntime : IAsyncDisposable
{
    private readonly NodeContext _node;
    private readonly ClusterRuntime _cluster;
    private readonly LiveTables _tables;
    private readonly ReadSnapshots _snapshots;
    private readonly PaxosRecovery _recall;
    private readonly PartitionSizes _sizes;
    private readonly RangeCleaner _ranges;
    private readonly FloorWatch _floors;
    private readonly RaftMembershipSync _raftMembership;
    private readonly MembershipSurvey _survey;
    private readonly LossReporter _losses;

    /// <param name="deletes">The tombstone purging state. Any data loss must already be recorded in it, so that incomplete data is never read.</param>
    public ReplicaRuntime(NodeContext node, ClusterRuntime cluster, Horizons deletes)
    {
        _node = node;
        _cluster = cluster;
        _tables = new LiveTables(cluster.Metadata);
        Outliers = new PartitionOutliers(node.Options.Outliers, _tables, node.Time, node.CreateLogger<PartitionOutliers>());
        _sizes = new PartitionSizes(node.Engine, node.Leaves, _tables, Outliers, node.Options.Outliers, node.Time, node.CreateLogger<PartitionSizes>());
        PendingProposals = new PendingProposals(node.Time) { Distances = cluster.Context.Distances };
        Deletes = deletes;
        deletes.Exchanges.OldestPendingProposal = PendingProposals.OldestOf;
        Counting = new CountingIdentity(node.State, deletes.Index);
        cluster.Messenger.Register(Counts, Verb.Count);
        cluster.Messenger.Register(Backlog, Verb.Backlog);
        cluster.Messenger.Register(Relays, Verb.Relay);
        cluster.Messenger.Register(new WaitQueueHandler(node.Time, cluster.Context.Distances), Verb.WaitQueueJoin, Verb.WaitQueueLeave);
        var (writes, steps) = (new IndexWrites(node.Engine, _tables), node.Options.Steps);
        Indexes = new IndexMaintainer(
            node.Engine, node.Writer, _tables, writes, node.Time, node.Options.Indexes, node.CreateLogger<IndexMaintainer>(), steps);
        DroppedColumns = new DroppedColumns(node.Engine, node.Writer, _tables, node.Time, node.CreateLogger<DroppedColumns>())
        {
            Steps = steps,
        };
        var replica = new ReplicaContext(_tables, deletes.Index, Outliers, node.Counters.Replica, node.Time);
        RegisterMutations(replica);
        RegisterHints();
        Batches = RegisterBatches();
        var groupTables = new GroupTables(cluster.Metadata, cluster.Maps);
        Ranges = new RangeStates(cluster.Self, cluster.Maps, _tables, deletes.Index, MemberStates);
        var guards = new ReadGuards(Ranges, Indexes, PendingProposals);
        var reads = new ReadHandler(replica, guards, node.Engine, node.Rows, node.Notes, node.CreateLogger<ReadHandler>())
        {
            Steps = steps,
        };
        cluster.Messenger.Register(reads, Verb.Read, Verb.ReadMany);
        _snapshots = reads.Snapshots;
        cluster.Messenger.Register(_snapshots, Verb.ReadRelease);
        var paxos = RegisterPaxos(reads, out _recall);
        node.Writer.Followers = [writes, paxos.Accepted, cluster.UncheckedWrites];
        Feeds = new FeedOutboxes(cluster.Context, node.Engine, node.Start, node.Options.FeedOutboxBytes);
        node.Writer.Listeners =
            [node.Rows, node.Notes, reads.Writes, Feeds, new ConsensusWrites(node.Counters.Replica), cluster.UncheckedWrites];
        cluster.Messenger.Register(FeedOffers, Verb.FeedOffer);
        cluster.Messenger.Register(new FeedCheckHandler(Feeds, deletes.Index), Verb.FeedCheck);
        LostMemberships = new LostMemberships(cluster.Self, deletes.LastLoss, node.Engine, node.Writer);
        _survey = new MembershipSurvey(
            cluster.Context,
            LostMemberships,
            () => groupTables.Groups().Where(group => groupTables.LossOf(group, deletes.WasEmptied) != GroupLoss.None));
        var unreadable = new UnreadableLosses(cluster.Self, cluster.Metadata, node.Readable.Unreadable);
        Groups = RegisterGroups(groupTables, unreadable, out _raftMembership);
        Reports = new StoreSurveyHandler(cluster.Metadata, Groups, deletes.LastLoss);
        cluster.Messenger.Register(Reports, Verb.StoreSurvey);
        _losses = new LossReporter(cluster.Context, cluster.Metadata, Ranges, deletes, Groups, cluster.StoreWatch, unreadable);
        deletes.Exchanges.IsStandIn = () => node.Store.StandIn.IsActive;
        _ranges = new RangeCleaner(
            cluster.Metadata, deletes, paxos.Evict, node.Engine, node.Writer, node.Time, new PendingHandover(cluster.Context, node.Engine),
            node.CreateLogger<RangeCleaner>());
        _floors = new FloorWatch(node, deletes.Index);
        Progress = new RingProgressHandler(cluster.Metadata, Ranges);
        cluster.Messenger.Register(Progress, Verb.RingProgress);
        cluster.Messenger.Register(new DiskRoomHandler(cluster.Metadata, node.Engine), Verb.DiskRoom);
        Traces = new TraceReader(new TraceLog(cluster.Self, node.Time, node.Parts.Ids, node.Parts.Traces), cluster.Metadata, cluster.Messenger, cluster.Self);
        cluster.Messenger.Register(Traces, Verb.TraceRead);
        AntiEntropy = new AntiEntropy(node, cluster, _tables, deletes, unreadable, PendingProposals);
    }

    /// <summary>This node's state for purging tombstones safely, and its record of lost data.</summary>
    public Horizons Deletes { get; }

    /// <summary>What this node holds of each range.</summary>
    public RangeStates Ranges { get; }

    /// <summary>Reports this node's store to the members that ask.</summary>
    public StoreSurveyHandler Reports { get; }

    /// <summary>The identity under which this node sums counter increments. It must be loaded before the first increment.</summary>
    public CountingIdentity Counting { get; }

    /// <summary>The handler of counter increments. It is set later, because it needs a write coordinator.</summary>
    public LateHandler Counts { get; } = new();

    /// <summary>Reports this node's oldest hint, batch or proposal, once the coordinator has counted the stored hints.</summary>
    public LateHandler Backlog { get; } = new();

    /// <summary>Forwards writes from other data centres, once the coordinator is wired.</summary>
    public LateHandler Relays { get; } = new();

    /// <summary>Offers this node's pending rows to the sequencers of their feeds.</summary>
    public FeedOutboxes Feeds { get; }

    /// <summary>The handler of other nodes' offers. It is set later, because it needs the coordinators.</summary>
    public LateHandler FeedOffers { get; } = new();

    /// <summary>Stores unfinished logged batches on this node.</summary>
    public BatchHandler Batches { get; }

    /// <summary>Whether a batch is being stored, or the pending writes of feeds have yet to be saved as batches.</summary>
    public bool ExpectsBatches => Batches.IsStoring || _ranges.HoldsPendingWrites(_cluster.Self);

    /// <summary>The Raft groups that this node is a member of.</summary>
    public GroupMembers Groups { get; }

    public MemberStates MemberStates { get; } = new();

    /// <summary>The Raft groups in which this node may have voted before it last lost writes.</summary>
    public LostMemberships LostMemberships { get; }

    /// <summary>The partitions in which this replica has accepted a Paxos proposal without knowing its outcome.</summary>
    public PendingProposals PendingProposals { get; }

    /// <summary>Whether this replica has lost its Paxos state, and has not fetched all of it again.</summary>
    public bool RecoversPaxosState => _recall.IsPending;

    /// <summary>Reports this node's progress in taking over its incoming ranges.</summary>
    public RingProgressHandler Progress { get; }

    public AntiEntropy AntiEntropy { get; }

    /// <summary>Hot partitions, huge partitions and tombstone-heavy reads.</summary>
    public PartitionOutliers Outliers { get; }

    public IndexMaintainer Indexes { get; }

    public DroppedColumns DroppedColumns { get; }

    /// <summary>Reads the traces of requests that were traced on this node.</summary>
    public TraceReader Traces { get; }

    /// <exception cref="Model.MalformedDataException">The stored delete state is damaged.</exception>
    public static Horizons LoadDeletes(NodeContext node, ClusterRuntime cluster)
    {
        var options = new HorizonsOptions { ClockSkewMax = node.ClockSkewMax, WritesWaitedFor = node.Options.Timeouts.LongestWrite };
        return new Horizons(
            cluster.Self, node.Engine, node.Writer, cluster.Metadata, cluster.Maps, cluster.Context.Receipts, node.Time, options);
    }

    /// <summary>Starts the background work. Call it once the node is a member.</summary>
    public void Start()
    {
        _node.Start(Indexes);
        _node.Start(DroppedColumns);
        AntiEntropy.Start(Groups);
        Groups.Start();
        _node.Start(_recall);
        _node.Start(_sizes);
        _node.Start(_ranges);
        _node.Start(_floors);
        _node.Start(_raftMembership);
        _node.Start(_survey);
        _node.Start(_losses);
        _node.Start(Feeds);
    }

    public async ValueTask DisposeAsync()
    {
        await Feeds.DisposeAsync();
        await _losses.DisposeAsync();
        await _survey.DisposeAsync();
        await _raftMembership.DisposeAsync();
        await _floors.DisposeAsync();
        await _ranges.DisposeAsync();
        await _sizes.DisposeAsync();
        await _recall.DisposeAsync();
        await Groups.DisposeAsync();
        await AntiEntropy.DisposeAsync();
        await Indexes.DisposeAsync();
        await DroppedColumns.DisposeAsync();
        PendingProposals.Dispose();
        _snapshots.Close();
    }

    private void RegisterMutations(ReplicaContext replica)
    {
        var mutations = new MutationHandler(replica, _node.Writer, _node.Stamps, _node.CreateLogger<MutationHandler>());
        _cluster.Messenger.Register(mutations, Verb.Mutate, Verb.MutateStamped, Verb.Replay, Verb.ReadRepair);
        _node.Stamps.IsKept = _tables.Keeps;
        _cluster.Messenger.Register(new StampCeilingHandler(_node.Stamps, _tables, _node.Writer), Verb.StampCeilings);
        _cluster.Messenger.Register(new HorizonHandler(Deletes.Exchanges), Verb.HorizonLearn);
        _cluster.Messenger.Register(new LastLossHandler(Deletes), Verb.LastLoss);
    }

    private PaxosHandler RegisterPaxos(ReadHandler reads, out PaxosRecovery recall)
    {
        var parts = new PaxosParts
        {
            Self = _cluster.Self,
            Engine = _node.Engine,
            Writer = _node.Writer,
            Reads = reads,
            Stamps = _node.Stamps,
            PendingProposals = PendingProposals,
            Messenger = _cluster.Messenger,
            Liveness = _cluster.Liveness,
            IsFar = _cluster.Context.IsFar,
            Tables = _tables,
            Horizons = Deletes.Index,
            Ranges = Ranges,
            Memory = new PaxosAmnesia(_node.Engine, _node.Writer, Deletes.LastLoss),
            Time = _node.Time,
            Counters = _node.Counters.Replica,
            Outliers = Outliers,
            Logger = _node.CreateLogger<PaxosHandler>(),
        };
        var paxos = new PaxosHandler(parts);
        _cluster.Messenger.Register(paxos, Verb.PartitionPrepare, Verb.PartitionAccept, Verb.PartitionCommit, Verb.PartitionCommitAccepted);
        _cluster.Messenger.Register(new PendingProposalsHandler(paxos, parts), Verb.PartitionReview);
        _cluster.Messenger.Register(new PaxosRecoveryHandler(paxos, parts), Verb.PartitionRecall, Verb.PartitionNames);
        recall = new PaxosRecovery(paxos, parts, () => PaxosRecovery.PeersOf(_cluster.Self, _cluster.Metadata.Current), Deletes.LastLoss);
        return paxos;
    }

    private void RegisterHints()
    {
        var hints = new HintHandler(_node.Engine, _node.Writer, _cluster.Self, _node.Counters.Replica, _node.CreateLogger<HintHandler>())
        {
            Steps = _node.Options.Steps,
        };
        _cluster.Messenger.Register(hints, Verb.HintStore, Verb.HintRead, Verb.HintForget);
    }

    private BatchHandler RegisterBatches()
    {
        var batches = new BatchHandler(
            _node.Engine, _node.Writer, _cluster.Self, _node.Time, _node.Counters.Replica, _node.CreateLogger<BatchHandler>())
        {
            Gate = _cluster.Context.Gate,
        };
        _cluster.Messenger.Register(batches, Verb.BatchStore, Verb.BatchRead, Verb.BatchForget);
        return batches;
    }

    private GroupMembers RegisterGroups(GroupTables groupTables, UnreadableLosses unreadable, out RaftMembershipSync raftMembership)
    {
        var parts = new GroupParts
        {
            Self = _cluster.Self,
            IsTiebreaker = new Tiebreakers(_cluster.Metadata).Contains,
            Engine = _node.Engine,
            Writer = _node.Writer,
            Tables = _tables,
            Messenger = _cluster.Messenger,
            GroupTables = groupTables,
            States = MemberStates,
            WasEmptied = Deletes.WasEmptied,
            IsDamaged = () => _node.IsDamaged,
            LostMemberships = LostMemberships,
            Liveness = _cluster.Liveness,
            Time = _node.Time,
            Random = _node.NextRandom(),
            Options = _node.Options.Groups,
            Logger = _node.CreateLogger<GroupMembers>(),
        };
        var counters = _node.Counters.Replica;
        var members = new GroupMembers(parts, _cluster.Metadata, _cluster.Messenger);
        _cluster.Liveness.Health.BecameUnhealthy += members.WakeLeaders;
        raftMembership = new RaftMembershipSync(members, parts, _cluster.Metadata, _cluster.Proposals);
        _cluster.Messenger.Register(new RaftHandler(members, counters, _node.CreateLogger<RaftHandler>()), Verb.Raft);
        var leaders = new LeaderHandler(members, _tables, _node.Time, counters, Outliers, _node.CreateLogger<LeaderHandler>());
        _cluster.Messenger.Register(leaders, Verb.LeaderWriteOnce, Verb.LeaderBarrier, Verb.LeaderCompareAndSetOnce, Verb.GroupProgress);
        var restores = new RestoreHandler(members, groupTables, MemberStates, _node.Engine, counters, _node.CreateLogger<RestoreHandler>())
        {
            Steps = _node.Options.Steps,
            Readable = _node.Readable,
            Unreadable = unreadable,
        };
        _cluster.Messenger.Register(restores, Verb.GroupRows, Verb.GroupTerm);
        var memberships = new MembershipsHandler(_cluster.Metadata, _node.Engine, _node.CreateLogger<MembershipsHandler>());
        _cluster.Messenger.Register(memberships, Verb.GroupMemberships);
        var rounds = new RoundHandler(members, groupTables, _node.Engine, counters, _node.CreateLogger<RoundHandler>());
        _cluster.Messenger.Register(rounds, Verb.GroupRoundBegin, Verb.GroupRoundMark, Verb.GroupRoundEnd);
        _cluster.Messenger.Register(rounds, Verb.GroupDigest, Verb.GroupRefill);
        return members;
    }
}
