using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Runtime;
using Coterie.Backups.Stores;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Formats;
using Coterie.Cluster.Health;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Staleness;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Writes;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Node.Runtime;
using Coterie.Repair;
using Coterie.Replica.Completeness;
using Coterie.Replica.Damage;
using Coterie.Replica.Deletes;
using Coterie.Replica.Feeds;
using Coterie.Replica.Mutations;
using Coterie.Replica.Outliers;
using Coterie.Replica.Paxos;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Recovery;
using Coterie.Replica.Stores;
using Coterie.Server;
using Coterie.Server.Access;
using Coterie.Server.Dynamo;
using Coterie.Server.Feeds;
using Coterie.Storage.Cache;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Node;

/// <summary>One database node, wired the same way in production, the simulator and unit tests. It starts and stops only once.</summary>
/// <remarks>
/// <see cref="StartAsync"/> gives the order of the start. Shutdown begins with the clients and ends with the writer, so that pending writes
/// are stored. Everything runs on the caller's scheduler.
/// </remarks>
public sealed class CoterieNode : IAsyncDisposable
{
    private readonly NodeContext _context;
    private readonly StoreLossRecovery _losses;
    private readonly PeriodicSync? _sync;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TrackedLock _gate = new();
    private Task? _stop;
    private ClusterRuntime? _cluster;
    private ReplicaRuntime? _replica;
    private ClockCeilingWriter? _clockCeiling;
    private CoordinatorRuntime? _coordinator;
    private CqlFrontend? _frontend;
    private LossWatch? _lossWatch;
    private DamagedStoreWatch? _damageWatch;
    private RollbackRecorder? _rollback;
    private volatile bool _hasStarted;
    private volatile bool _isStopping;

    public CoterieNode(NodeParts parts)
    {
        _context = new NodeContext(parts, Counters, Fail);
        _losses = new StoreLossRecovery(_context);
        KnownBackups = new KnownBackups(parts.Options.Backups, Time);
        Watchdog = new Watchdog(() =>
            new[] { _context.Writer.Progress, Liveness?.Progress, _replica?.Groups.Progress }.OfType<ProgressMark>().Concat(TrackedLock.LongWaits));
        var writer = parts.Options.Writer;
        _sync = writer.Sync == SyncMode.Periodic ? new PeriodicSync(_context.Writer, writer.SyncInterval, Time) : null;
    }

    /// <summary>This node's id, set once startup has loaded or generated it.</summary>
    public NodeId Id { get; private set; }

    /// <summary>Whether the node serves clients, and if not, why. A new reason not to serve is added here, and nowhere else.</summary>
    public ServiceStatus Status => ServiceStatus.Of(new ServiceFacts
    {
        HasStarted = _hasStarted,
        IsStopping = _isStopping,
        StoreHold = StoreHold?.Reason,
        Obstacle = _cluster?.JoinObstacle ?? _rollback?.Obstacle,
        IsDeparting = _cluster is { Context.Gate.IsClosed: true },
        Sickness = Liveness?.Health.RefusalCause,
    });

    /// <inheritdoc cref="ServiceStatus.IsUp"/>
    public bool IsServing => Status.IsUp;

    /// <inheritdoc cref="OldStoreWatch.Hold"/>
    public StoreHold? StoreHold => _cluster?.StoreWatch.Hold;

    /// <inheritdoc cref="OldStoreWatch.Accusers"/>
    public IReadOnlyList<NodeId> Accusers => _cluster?.StoreWatch.Accusers ?? [];

    /// <summary>Completes with the error if the node hits a fatal one. The node then shuts itself down.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>The time by which the node works. It stays right if the machine's wall clock goes wrong.</summary>
    public ClusterClock Time => _context.Time;

    public Sickness Sickness => Liveness?.Health.Sickness ?? Sickness.None;

    /// <summary>
    /// Whether the disk is so slow that conditional writes can time out, since each waits for several syncs in turn. Unlike
    /// <see cref="Sickness"/>, this does not depend on the peers' disks.
    /// </summary>
    public bool IsDiskTooSlow => _context.Disk.Delay.Sustained > _context.Options.Timeouts.Write / 4;

    public Watchdog Watchdog { get; }

    public NodeCounters Counters { get; } = new();

    public KnownBackups KnownBackups { get; }

    /// <summary>Backups, restores, imports and exports. Null until shortly before the node serves, or if it has no storage for them.</summary>
    public NodeBackups? Backups { get; private set; }

    /// <summary>This node's current view of the cluster metadata; empty before startup.</summary>
    public ClusterMetadata Metadata => _cluster?.Metadata.Current ?? ClusterMetadata.Empty;

    public IMetadataChanger? MetadataChanger => _cluster?.Metadata;

    /// <inheritdoc cref="MetadataService.ConfirmAsync"/>
    public Task ConfirmMetadataAsync(string answer) =>
        _cluster?.Metadata.ConfirmAsync(answer) ?? throw new MetadataUnavailableException("this node is starting or stopping");

    /// <summary>Manages the cluster's format level. Null before startup.</summary>
    public FormatLevelUpgrader? Formats => _cluster?.Formats;

    /// <summary>The replica placement of all keyspaces. Null before startup.</summary>
    public ReplicaMaps? Maps => _cluster?.Maps;

    public LivenessMonitor? Liveness => _cluster?.Liveness;

    /// <summary>Checks whether a member is running at another address. Null before startup.</summary>
    public MemberSearch? Search => _cluster?.Search;

    public Messenger? Messenger => _cluster?.Messenger;

    /// <summary>Whether the node knows from which epoch it may vote on metadata. False for a while after it has lost its store.</summary>
    public bool HasRecoveredVotes => _cluster?.Metadata.HasRecoveredVotes ?? false;

    /// <summary>Whether the node has lost the Paxos state of conditional writes, and needs all other members to get it back.</summary>
    public bool RecoversPaxosState => _replica is { RecoversPaxosState: true };

    /// <summary>Whether the node has lost its votes on metadata or on conditional writes, and still needs its peers for them.</summary>
    public bool RecoversVotes => IsServing && (!HasRecoveredVotes || RecoversPaxosState);

    /// <summary>Whether the node knows which Raft groups are older than its last loss. Until then it is passive in new ones too.</summary>
    public bool KnowsLostMemberships => _replica is { LostMemberships.AreKnown: true };

    /// <summary>Finds lost majorities, and takes over from them. Null unless the node is serving.</summary>
    public MajorityRecovery? Recovery => IsServing && _cluster is { } cluster ? new(cluster.Context, cluster.Metadata) : null;

    /// <summary>The current Merkle tree leaves of all tables.</summary>
    public MerkleLeaves Leaves => _context.Leaves;

    /// <summary>This node's state for purging tombstones safely, and its record of lost data. Null before startup.</summary>
    public Horizons? Deletes => _replica?.Deletes;

    /// <summary>The sweeps that remove old tombstones from disk. Null before startup.</summary>
    public Sweeps? Sweeps => _replica?.AntiEntropy.Sweeps;

    /// <summary>The Paxos proposals that this node has accepted without knowing their outcome. Null before startup.</summary>
    public PendingProposals? PendingProposals => _replica?.PendingProposals;

    /// <summary>The write coordinator of all keyspaces, for internal writes. Null until the node is a member.</summary>
    public IWriteCoordinator? Writes => _coordinator is null ? null : _coordinator.Router with { RetriesAfterTruncate = false };

    /// <summary>The anti-entropy repair service. Null until the node is a member.</summary>
    public RepairService? Repair => _replica?.AntiEntropy.Repair;

    /// <summary>How stale this node's copy of each leaderless table can be, for each other replica.</summary>
    public IReadOnlyList<PeerBound> Staleness => _cluster?.Context is { } known ? known.Receipts.Bounds(known.Self, known.Maps) : [];

    /// <inheritdoc cref="Receipts.GroupBounds"/>
    public IReadOnlyList<GroupBound> StalenessOfGroups =>
        _cluster?.Context is { } known ? known.Receipts.GroupBounds(known.Self, known.Maps) : [];

    /// <summary>The status of each Raft group that this node is a member of.</summary>
    public IReadOnlyList<GroupStatus> Groups => _replica?.Groups.Status() ?? [];

    /// <inheritdoc cref="GroupMembers.TryDropLogsAsync"/>
    public async Task<bool> TryDropRaftLogsAsync(TimeSpan timeout) => IsServing && await _replica!.Groups.TryDropLogsAsync(timeout);

    /// <summary>The tables whose copies this node has found to differ among a Raft group's members.</summary>
    public IReadOnlyList<string> DifferingIn(GroupId group) => _replica?.AntiEntropy.Groups?.DifferingIn(group) ?? [];

    /// <summary>What this node holds of each range. Null before startup.</summary>
    public RangeStates? Ranges => _replica?.Ranges;

    /// <inheritdoc cref="DamagedStoreWatch.Obstacle"/>
    public string? DamagedStoreObstacle => _damageWatch?.Obstacle;

    /// <summary>The number of tables and groups for which this node refuses reads while it recovers lost data. Null unless it is serving.</summary>
    public int? Incomplete => IsServing ? Ranges!.Recovering : null;

    /// <summary>Hot partitions, huge partitions and tombstone-heavy reads. Null before startup.</summary>
    public PartitionOutliers? Outliers => _replica?.Outliers;

    /// <summary>The number of unfinished logged batches stored on this node.</summary>
    public int BatchesHeld => _replica?.Batches.Held ?? 0;

    /// <summary>The backlog of hints on this node, for each target replica.</summary>
    public IReadOnlyList<HintsWaiting> HintsWaiting => _coordinator?.Hints.Waiting() ?? [];

    /// <summary>For each feed, the writes on this node that are not in it yet.</summary>
    public IReadOnlyList<FeedBacklog> FeedBacklogs => _replica?.Feeds.Backlogs() ?? [];

    /// <summary>The tables whose sweeps on this node wait for members that are down.</summary>
    public IReadOnlyList<HeldSweep> HeldSweeps => IsServing ? _replica?.AntiEntropy.HeldSweeps.Find() ?? [] : [];

    /// <summary>Finds the processors of feeds, and their lag. Null unless the node is serving.</summary>
    public ProcessorSurvey? Processors => IsServing ? _frontend?.Processors : null;

    /// <summary>The number of hints being written to disk.</summary>
    public long HintsStoring => _coordinator?.Hints.Storing ?? 0;

    public StorageWriterCounts WriterCounts => _context.Writer.Counts;

    /// <summary>The highest node-assigned timestamps of this replica's rows.</summary>
    public ClockStamps Stamps => _context.Stamps;

    /// <summary>The cache of recently read rows.</summary>
    public RowCache Rows => _context.Rows;

    /// <summary>The connected drivers that tell nodes apart by IP address alone.</summary>
    public IEnumerable<string> DriversIgnoringPorts => _frontend?.DriversIgnoringPorts ?? [];

    public int PreparedStatements => _frontend?.Prepared.Count ?? 0;

    /// <summary>The handler of DynamoDB API requests, for the host's listener. Null if it is not running.</summary>
    public DynamoFrontend? Dynamo =>
        IsServing || (Status.State == ServiceState.Draining && _stop is null) ? _frontend?.Dynamo.Frontend : null;

    /// <summary>Authenticates clients of the non-CQL APIs. Null if authentication is off or the node has not started.</summary>
    public Logins? Logins => _frontend?.Logins;

    /// <summary>For each role with limits, the number of requests delayed by them, and how many of those were refused.</summary>
    public IEnumerable<(string Role, long Delayed, long Refused)> RoleRequests =>
        _frontend?.Shares.All.Select(static turns => (turns.Role, turns.Counts.Delayed, turns.Counts.Refused)) ?? [];

    /// <summary>Completes when the node is a member of its cluster and serves clients.</summary>
    /// <exception cref="BootstrapException">The node cannot become a member with this configuration.</exception>
    /// <exception cref="IOException">An address cannot be bound, or the store cannot be written.</exception>
    /// <exception cref="MalformedDataException">The node's stored state is damaged.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stopping.Token);

        // The store. Every write updates the Merkle leaves and the timestamp ceilings, so both are loaded before the writer starts.
        _context.Leaves.Load();
        _context.Stamps.Load();
        _context.Writer.Start();
        if (_sync is not null)
        {
            _context.Start(_sync);
        }

        // Identity and membership. Messages carry the id and the clock, and each loss is durable before a peer can ask anything.
        Id = await _losses.IdentityAsync();
        var clock = new HybridClock(_context.Time, _context.State.ClockCeiling());
        _clockCeiling = new ClockCeilingWriter(clock, _context.State, _context.Time, _context.Log)
        {
            LastReset = () => Metadata.FloorReset.Epoch,
            IsTimeConfirmed = () => _context.Time.IsConfirmed,
            Tolerance = _context.Options.FailureDetection.ClockTolerance,
            Store = _context.Store,
        };
        var (cluster, replica) = await JoinAsync(clock, linked.Token);
        _context.Parts.Joined?.Invoke(cluster.Metadata.Current.ClusterId);

        // Whether this process may act as the member. The first heartbeats show which peers are up, and bring later metadata, which may
        // say that the node was removed or runs elsewhere. The witnesses record the start last: a duplicate's start would make the real
        // member's store seem old. With an old store, the start waits here.
        await cluster.FirstRoundAsync(linked.Token);
        await cluster.WaitForVotersAsync(_context.State.ClockCeiling(), linked.Token);
        await cluster.ConfirmAddressesAsync(linked.Token);
        await cluster.StoreWatch.RecordStartAsync(linked.Token);
        if (Metadata.Nodes.ContainsKey(Id) && !Failed.IsCompleted)
        {
            _context.Parts.Confirmed?.Invoke();
        }

        // What writes depend on: the timestamp ceilings, the clock's ceiling and the counting identity. A store that was lost or has gone
        // back lacks ceilings as well as Paxos state. It recovers that state only after this step, so an interrupted start repeats it.
        if (replica.RecoversPaxosState)
        {
            await LostCeilings.FetchAsync(cluster.Context, replica.Deletes.Exchanges.UntilWritesHaveEnded, linked.Token);
        }

        _context.Stamps.Learn(cluster.Liveness.StampCeiling);
        await _clockCeiling.StartAsync(linked.Token);
        await replica.Counting.LoadAsync(_context.Parts.Ids);

        // The coordinators and the background work. They come before the wait for tokens, because these loops give a new node its ranges.
        _coordinator = await CoordinatorRuntime.StartAsync(_context, cluster, replica, clock, linked.Token);
        replica.Start();
        _context.Start(cluster.Formats);
        _context.Start(cluster.Ring);
        _context.Start(cluster.Drops);
        await cluster.WaitForTokensAsync(linked.Token);

        // A rollback is recorded, and the feeds get their break, before any client can use an earlier cursor.
        if (_rollback is { } rollback)
        {
            _context.Start(rollback);
            await rollback.MayServe.WaitAsync(linked.Token);
        }

        // Clients. The port opens last, since drivers take an open port for a node that serves. The backup schedules need a serving node.
        Backups = _context.Parts.Backups is { } storage ? NewBackups(storage, cluster, replica, _coordinator) : null;
        _frontend = new CqlFrontend(_context, cluster, _coordinator, replica, clock, Backups?.Tables, () => Status, _stopping.Token);
        await _frontend.StartAsync(linked.Token);
        _hasStarted = true;
        _context.Log.Serving(Id);
        _lossWatch = new LossWatch(_context, () => replica.Ranges.Lacking);
        _context.Start(_lossWatch);
        _damageWatch = new DamagedStoreWatch(_context, cluster.Context, replica);
        _context.Start(_damageWatch);
        foreach (var schedule in Backups?.Loops ?? [])
        {
            _context.Start(schedule);
        }
    }

    /// <summary>Stops the node so that the host restarts it, after an operator has declared its store part of a rollback.</summary>
    public void RestartForRollback() => Fail(new RestartException("An operator has declared a rollback."));

    /// <summary>Starts one of the host's loops, with the node's own failure handling. The caller disposes of it.</summary>
    public void Supervise(BackgroundLoop loop) => _context.Start(loop);

    /// <summary>Reports the node as stopping, while the host's own listeners still finish their requests.</summary>
    public void AnnounceStop() => _isStopping = true;

    /// <summary>
    /// Stops the node: refuses new clients, answers requests in flight, disconnects from its peers, and drains the storage writer. All
    /// calls await the same shutdown.
    /// </summary>
    public Task StopAsync()
    {
        using (_gate.Enter())
        {
            return _stop ??= StopOnceAsync();
        }
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    /// <summary>Joins the cluster. If the cluster knows this node by an id that its store has lost, adopts that id and retries.</summary>
    private async Task<(ClusterRuntime Cluster, ReplicaRuntime Replica)> JoinAsync(HybridClock clock, CancellationToken cancellationToken)
    {
        while (true)
        {
            var cluster = _cluster = new ClusterRuntime(_context, Id, clock, HasItsData);
            _rollback = await RollbackRecorder.PrepareAsync(_context, cluster);
            var deletes = ReplicaRuntime.LoadDeletes(_context, cluster);
            await _losses.RecordLossesAsync(cluster, deletes);
            var replica = _replica = new ReplicaRuntime(_context, cluster, deletes);
            if (replica.RecoversPaxosState)
            {
                // An old store has ceilings, but must take no write with a node's timestamp until it has fetched its peers'.
                _context.Stamps.MarkOutdated();
            }

            try
            {
                await cluster.JoinAsync(cancellationToken);
                return (cluster, replica);
            }
            catch (LostIdentityException lost)
            {
                await cluster.DisposeAsync();
                await _losses.AdoptIdentityAsync(lost);
                Id = lost.Member;
            }
        }
    }

    private NodeBackups NewBackups(BackupStorage storage, ClusterRuntime cluster, ReplicaRuntime replica, CoordinatorRuntime coordinator) =>
        new(new BackupContext
        {
            Cluster = cluster.Context,
            Options = _context.Options.Backups,
            Storage = storage,
            Known = KnownBackups,
            Replica = _context.Parts.BackedUpReplica(new BackedUpReplica(_context, cluster.Context, replica, coordinator)),
            Changer = cluster.Metadata,
            ConfirmMetadataAsync = ConfirmMetadataAsync,
            Writes = coordinator.Router with { RetriesAfterTruncate = false },
            AskDynamoAsync = async (operation, body) => Dynamo is { } api ? await api.AnswerOperatorAsync(operation, body) : null,
            IsServing = () => IsServing,
            Logger = _context.CreateLogger<NodeBackups>(),
        });

    /// <summary>Whether the node is serving, and is not refilling a lost store. The loss of its latest writes does not count.</summary>
    /// <remarks>Neither does a Raft group that it is only joining. That may wait for the very node that asks.</remarks>
    private bool HasItsData() => IsServing && _cluster!.Metadata.VotesLostAt is { } lostAt && (lostAt == Epoch.Zero || Incomplete == 0);

    private async Task StopOnceAsync()
    {
        // Yield first: the caller may hold this node's lock, or belong to a component that is about to be stopped.
        await Task.Yield();
        _isStopping = true;
        await StopAsync(_frontend);
        if (_coordinator is { } coordinator && _failed.Task is { IsCompletedSuccessfully: true, Result: LeftClusterException })
        {
            await coordinator.HandOverAsync();
        }

        _stopping.Cancel();
        await StopAsync(_frontend?.Dynamo);
        await StopAsync(_frontend?.Sequencers);
        await StopAsync(_damageWatch);
        await StopAsync(_lossWatch);
        await StopAsync(_rollback);
        await StopAsync(_replica);
        await StopAsync(_coordinator);
        await StopAsync(_cluster);
        await StopAsync(_clockCeiling);
        await StopAsync(_sync);
        await _context.Writer.StopAsync();

        // Last, because a hung object store must not keep accepted writes from the disk.
        await StopAsync(Backups);
    }

    /// <param name="part">The component to stop; null if startup did not get that far.</param>
    private static ValueTask StopAsync(IAsyncDisposable? part) => part?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Stops the node after a broken invariant or a store failure: being down is safer than being wrong.</summary>
    private void Fail(Exception error)
    {
        if (_failed.TrySetResult(error))
        {
            if (error is LeftClusterException or SecondClusterException or ReplacedStoreException or OldStoreException
                or RestartException or DamagedStoreException)
            {
                _context.Log.Left(error.Message);
            }
            else
            {
                _context.Log.Fatal(error);
            }

            _ = StopAsync();
        }
    }
}
