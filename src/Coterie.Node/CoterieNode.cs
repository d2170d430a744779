using Coterie.Cluster.Formats;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Writes;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Node.Runtime;
using Coterie.Repair;
using Coterie.Replica.Deletes;
using Coterie.Replica.Outliers;
using Coterie.Replica.Paxos;
using Coterie.Replica.RaftGroups;
using Coterie.Server.Access;
using Coterie.Server.Dynamo;
using Coterie.Storage.Cache;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Node;

/// <summary>
/// One node, wired from the parts it is given: the same wiring in production, in the simulator and inside a unit test. Started once, stopped once.
/// </summary>
/// <remarks>
/// Order of the start: writer, identity (which need only the store), place in the cluster, replica, clock, coordinators, clients. What a part calls is there
/// before the part is. The stop begins with the clients and ends with the writer, so that whatever still wants to be stored is. Everything runs on the
/// caller's scheduler.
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
    private ClockKeeper? _clockKeeper;
    private CoordinatorRuntime? _coordinator;
    private CqlFrontend? _frontend;
    private LossWatch? _lossWatch;

    public CoterieNode(NodeParts parts)
    {
        _context = new NodeContext(parts, Counters, Fail);
        _losses = new StoreLossRecovery(_context);
        Watchdog = new Watchdog(() => new[] { _context.Writer.Progress, Liveness?.Progress, _replica?.Groups.Progress }.OfType<ProgressMark>().Concat(TrackedLock.LongWaits));
        var writer = parts.Options.Writer;
        _sync = writer.Sync == SyncMode.Periodic ? new PeriodicSync(_context.Writer, writer.SyncInterval, parts.Time) : null;
    }

    /// <summary>Known once the start has read or chosen it.</summary>
    public NodeId Id { get; private set; }

    /// <summary>True from when clients are served until the stop begins.</summary>
    public bool IsServing { get; private set; }

    /// <summary>Completes, with what happened, if something breaks that the node must not go on after. It has begun to stop by itself then.</summary>
    public Task<Exception> Failed => _failed.Task;

    public Watchdog Watchdog { get; }

    public NodeCounters Counters { get; } = new();

    /// <summary>As this node has it now; empty before the start.</summary>
    public ClusterMetadata Metadata => _cluster?.Metadata.Current ?? ClusterMetadata.Empty;

    public IMetadataChanger? MetadataChanger => _cluster?.Metadata;

    /// <summary>Known once the node has begun to start.</summary>
    public FormatKeeper? Formats => _cluster?.Formats;

    /// <summary>Who keeps which ranges. Known once the node has begun to start.</summary>
    public ReplicaMaps? Maps => _cluster?.Maps;

    public LivenessMonitor? Liveness => _cluster?.Liveness;

    /// <summary>Known once the node has begun to start.</summary>
    public MemberSearch? Search => _cluster?.Search;

    public Messenger? Messenger => _cluster?.Messenger;

    /// <summary>Whether it knows from when on it may vote on the metadata: always, but for a while after it has lost its store.</summary>
    public bool HasRecalled => _cluster?.Metadata.HasRecalled ?? false;

    /// <summary>Of all tables, as they are now.</summary>
    public TreeLeaves Leaves => _context.Leaves;

    /// <summary>Floors, cuts and horizons, and what this node has lost. Known once the node has begun to start.</summary>
    public Horizons? Deletes => _replica?.Deletes;

    /// <summary>What has been deleted for long enough goes by these. Known once the node has begun to start.</summary>
    public Sweeps? Sweeps => _replica?.AntiEntropy.Sweeps;

    /// <summary>Conditional writes of which this node does not know yet what has become. Known once the node has begun to start.</summary>
    public Doubts? Doubts => _replica?.Doubts;

    /// <summary>Of all keyspaces, for who writes what no client has sent. Known once the node is a member.</summary>
    public IWriteCoordinator? Writes => _coordinator?.Router;

    /// <summary>Known once the node is a member.</summary>
    public RepairService? Repair => _replica?.AntiEntropy.Repair;

    /// <summary>The groups of leader-based keyspaces that this node is a member of.</summary>
    public IReadOnlyList<GroupStatus> Groups => _replica?.Groups.Status() ?? [];

    /// <summary>For how many tables, and groups of replicas that have a leader, this node answers no read, since it has not everything back that it lost. Null: not known before it serves.</summary>
    public int? Incomplete => IsServing ? CountIncomplete() : null;

    /// <summary>Why the node is not a member of its cluster yet, or does not know whether it still is; null: it is, or has not met anything in its way.</summary>
    public string? JoinObstacle => _cluster?.JoinObstacle;

    /// <summary>Partitions and reads that stand out; null before the node keeps anything.</summary>
    public PartitionOutliers? Outliers => _replica?.Outliers;

    /// <summary>Logged batches under way that are kept here.</summary>
    public int BatchesHeld => _replica?.Batches.Held ?? 0;

    /// <summary>What is kept here for replicas that missed it.</summary>
    public IReadOnlyList<HintsWaiting> HintsWaiting => _coordinator?.Hints.Waiting() ?? [];

    /// <summary>Hints on their way to the disk.</summary>
    public long HintsStoring => _coordinator?.Hints.Storing ?? 0;

    public StorageWriterCounts WriterCounts => _context.Writer.Counts;

    /// <summary>What was read lately.</summary>
    public RowCache Rows => _context.Rows;

    public int PreparedStatements => _frontend?.Prepared.Count ?? 0;

    /// <summary>Answers requests of DynamoDB's API, for whoever listens for them. Null unless the node serves.</summary>
    public DynamoFrontend? Dynamo => IsServing ? _frontend?.Dynamo.Frontend : null;

    /// <summary>Lets in who comes by another way than CQL. Null: nobody is asked who they are, or not yet.</summary>
    public Logins? Logins => _frontend?.Logins;

    /// <summary>Of each role with limits: requests that were over them and had to wait, and those among them that were refused.</summary>
    public IEnumerable<(string Role, long Delayed, long Refused)> RoleRequests => _frontend?.Shares.All.Select(static turns => (turns.Role, turns.Counts.Delayed, turns.Counts.Refused)) ?? [];

    /// <summary>Completes when the node is a member of its cluster and serves clients.</summary>
    /// <exception cref="FormationException">It never will be a member, as configured.</exception>
    /// <exception cref="IOException">An address cannot be bound, or the store takes nothing.</exception>
    /// <exception cref="MalformedDataException">What the store holds of this node is damaged.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stopping.Token);
        _context.Leaves.Load();
        _context.Stamps.Load();
        _context.Writer.Start();
        if (_sync is not null)
        {
            _context.Start(_sync);
        }

        Id = await _losses.IdentityAsync();
        var clock = new HybridClock(_context.Time, _context.State.ClockCeiling());
        _clockKeeper = new ClockKeeper(clock, _context.State, _context.Time, _context.Log);
        var (cluster, replica) = await JoinAsync(clock, linked.Token);
        _context.Parts.Joined?.Invoke(cluster.Metadata.Current.ClusterId);
        await cluster.FirstRoundAsync(linked.Token);
        await cluster.AwaitCompanyAsync(_context.State.ClockCeiling(), linked.Token);
        await cluster.ConfirmAddressesAsync(linked.Token);
        _context.Stamps.Learn(cluster.Liveness.StampCeiling);
        await _clockKeeper.StartAsync(linked.Token);
        await replica.Counting.LoadAsync(_context.Parts.Ids);
        _coordinator = await CoordinatorRuntime.StartAsync(_context, cluster, replica, clock, linked.Token);
        replica.Start();
        _context.Start(cluster.Formats);
        _context.Start(cluster.Ring);
        _context.Start(cluster.Drops);
        await cluster.SettleInAsync(linked.Token);
        _frontend = new CqlFrontend(_context, cluster, _coordinator, replica, clock, _stopping.Token);
        await _frontend.StartAsync(linked.Token);
        IsServing = true;
        _context.Log.Serving(Id);
        _lossWatch = new LossWatch(_context, CountIncomplete);
        _context.Start(_lossWatch);
    }

    /// <summary>Starts a loop of the host, whose failures are handled like those of the node's own loops. The caller disposes of it.</summary>
    public void Supervise(BackgroundLoop loop) => _context.Start(loop);

    /// <summary>
    /// Stops: takes no more clients, answers what is in flight, leaves the cluster's conversation, and lets the writer store what it has taken.
    /// Any number of calls wait for the same stop.
    /// </summary>
    public Task StopAsync()
    {
        using (_gate.Enter())
        {
            return _stop ??= StopOnceAsync();
        }
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    /// <summary>Completes when the node is a member. If the cluster knows it under an identity that its store has lost, it adopts that and tries once more.</summary>
    private async Task<(ClusterRuntime Cluster, ReplicaRuntime Replica)> JoinAsync(HybridClock clock, CancellationToken cancellationToken)
    {
        while (true)
        {
            var cluster = _cluster = new ClusterRuntime(_context, Id, clock);
            var deletes = ReplicaRuntime.LoadDeletes(_context, cluster);
            await _losses.RecordLostWritesAsync(deletes);
            var replica = _replica = new ReplicaRuntime(_context, cluster, deletes);
            try
            {
                await cluster.JoinAsync(cancellationToken);
                return (cluster, replica);
            }
            catch (LostIdentityException lost)
            {
                await cluster.DisposeAsync();
                await _losses.AdoptIdentityAsync(lost.Member);
                Id = lost.Member;
            }
        }
    }

    /// <summary>Waits until this node has in its tables what a group that it is a member of had committed at the time of the call.</summary>
    /// <returns>False: it took longer, or the group has no leader.</returns>
    public async Task<bool> CatchUpAsync(ReplicaSet members, TimeSpan patience) => _coordinator is { } coordinator && await coordinator.Members.ConfirmAsync(members, Id, patience);

    private int CountIncomplete() => _replica is { } replica ? replica.Incomplete + replica.Groups.Status().Count(static group => group.IsClosed) : 0;

    private async Task StopOnceAsync()
    {
        // Elsewhere than in the call: it may come from the part that is to be stopped, or under the gate.
        await Task.Yield();
        IsServing = false;
        await StopAsync(_frontend);
        if (_coordinator is { } coordinator && _failed.Task is { IsCompletedSuccessfully: true, Result: LeftClusterException })
        {
            await coordinator.HandOverAsync();
        }

        _stopping.Cancel();
        await StopAsync(_frontend?.Dynamo);
        await StopAsync(_lossWatch);
        await StopAsync(_replica);
        await StopAsync(_coordinator);
        await StopAsync(_cluster);
        await StopAsync(_clockKeeper);
        await StopAsync(_sync);
        await _context.Writer.StopAsync();
    }

    /// <param name="part">Null: the start had not come so far.</param>
    private static ValueTask StopAsync(IAsyncDisposable? part) => part?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Called from wherever an invariant broke or the store failed: the node is better down than wrong.</summary>
    private void Fail(Exception error)
    {
        if (_failed.TrySetResult(error))
        {
            if (error is LeftClusterException or SecondClusterException)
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
