using Coterie.Dynamo.Backups;
using Coterie.Server;
using Coterie.Server.Access;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Events;
using Coterie.Server.Cql.Execution;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Feeds;

namespace Coterie.Node.Runtime;

/// <summary>Wires the CQL server: the listener, statement compilation and execution, and events pushed to clients.</summary>
internal sealed class CqlFrontend : IAsyncDisposable
{
    private readonly NodeContext _node;
    private readonly CqlListener _listener;
    private readonly EventPublisher _events;
    private readonly MemberSchemas _schemas;
    private readonly PreparedStatementSaver _saver;

    /// <param name="stopping">Cancelled at shutdown, once no client is waiting.</param>
    public CqlFrontend(
        NodeContext node, ClusterRuntime cluster, CoordinatorRuntime coordinator, ReplicaRuntime replica, Model.Time.HybridClock clock,
        IClusterBackups? backups, Func<ServiceStatus> status, CancellationToken stopping)
    {
        _node = node;
        _schemas = new MemberSchemas(cluster.Metadata, cluster.Liveness, cluster.EpochOf);
        var tables = new NodeTables(table => node.Leaves.EstimateEntries(table.Value), node.Engine.ApproximateBytes, replica.Indexes.IsBuilding);
        var announced = new AnnouncedNodes();
        var systemTables = new SystemTableReader(
            cluster.Own, node.Time.GetUtcNow().ToUnixTimeSeconds(), _schemas, tables, () => _listener!.Connections, announced.Contains);
        Logins = node.Options.NeedsLogin
            ? new Logins(
                cluster.Metadata, node.Parts.Passwords!, node.Parts.Ids, node.Parts.Audit, node.Time, node.Counters.Server,
                node.CreateLogger<Logins>())
            : null;
        Shares = new RoleLimiters(cluster.Metadata, node.Time, node.CreateLogger<RoleLimiters>());
        var compiler = new StatementCompiler(cluster.Metadata, systemTables, node.Parts.Ids, node.Options.Datacenter)
        {
            IsLocalOneLiteral = node.Options.IsLocalOneLiteral,
        };
        _saver = new PreparedStatementSaver(Prepared, node.State.SetPreparedStatementsAsync, node.Time);
        Prepared.Load(SavedStatement.Decode(node.State.PreparedStatements()), compiler);
        Prepared.Changed = _saver.NoteChange;
        node.Start(_saver);
        var execution = new CqlServices(compiler, Prepared, systemTables, replica.Traces, coordinator.Batches)
        {
            Cluster = cluster.Context,
            Metadata = cluster.Metadata,
            Heartbeats = cluster.Liveness,
            Status = status,
            Coordinators = coordinator.Router.All,
            Access = new AccessServices(new AccessControl(cluster.Metadata), Shares, Logins, node.Parts.Passwords, node.Parts.Audit),
            Pace = new DiskPace(node.Writer.Pace!.TimeFor, () => node.Writer.Counts.QueuedBytes, node.Options.Timeouts.Write, node.Time),
            Clock = clock,
            AllowsAnyTimestamp = node.Options.AllowsAnyTimestamp,
            ExpiryTime = node.Parts.ExpiryTime,
            LocalDatacenter = node.Options.Datacenter,
            Timeouts = node.Options.Timeouts,
            Counters = node.Counters.Server,
            Log = node.CreateLogger<RequestDispatcher>(),
            Fatal = node.Fail,
            Stopping = stopping,
        };
        var byStorageId = (coordinator.Router with { RetriesAfterTruncate = false }).All;
        Dynamo = new DynamoRuntime(node, cluster, execution with { Coordinators = byStorageId }, backups);
        Sequencers = new FeedSequencers(execution with { Coordinators = node.Parts.FeedCoordinators(byStorageId) });
        Processors = new ProcessorSurvey(execution);
        node.Start(Sequencers);
        replica.FeedOffers.Set(Sequencers);
        IRequestDispatcher dispatcher = new RequestDispatcher(execution, Dynamo.Batches);
        if (node.Parts.Traces is { PerSecond: > 0 and var perSecond })
        {
            dispatcher = new TraceSampler(dispatcher, replica.Traces.Log, node.Time.TimestampFrequency / perSecond);
        }

        var connections = new ConnectionServices(
            dispatcher, new RequestPool(new RequestBudget()), node.Time, node.Counters.Server, node.CreateLogger<CqlListener>())
        {
            Shedder = new LoadShedder(node.Options.Timeouts.Write / 8, node.Time),
            OnAnswered = node.Options.SlowAfter > TimeSpan.Zero
                ? new SlowRequests(node.Options.SlowAfter, node.Time, node.Counters.Server, node.CreateLogger<SlowRequests>()).Observe
                : null,
        };
        _listener = new CqlListener(connections, node.Options.Listener);
        _events = new EventPublisher(_listener, announced, cluster.Metadata, cluster.Liveness, node.Parts.ClientNetwork ?? node.Parts.Network, node.Time, cluster.Own);
    }

    /// <summary>The DynamoDB API, which shares CQL's execution services. The node disposes of it once no request is waiting.</summary>
    public DynamoRuntime Dynamo { get; }

    /// <summary>Numbers the writes of feeds. The node disposes of it with <see cref="Dynamo"/>.</summary>
    public FeedSequencers Sequencers { get; }

    public ProcessorSurvey Processors { get; }

    public IEnumerable<string> DriversIgnoringPorts =>
        _listener.Connections.Select(static connection => DriverTraits.IgnoringPorts(connection.Session)).OfType<string>().Distinct();

    public PreparedStatements Prepared { get; } = new();

    /// <summary>Null if authentication is off.</summary>
    public Logins? Logins { get; }
    public RoleLimiters Shares { get; }

    /// <summary>Completes when clients can connect.</summary>
    /// <exception cref="IOException">The address cannot be bound.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _events.Start();
        await _listener.StartAsync(_node.Parts.ClientNetwork ?? _node.Parts.Network, _node.Options.CqlAddress, cancellationToken);
    }

    /// <summary>Stops accepting clients, and answers the requests in flight.</summary>
    public async ValueTask DisposeAsync()
    {
        await _listener.DisposeAsync();
        await _events.DisposeAsync();
        await _saver.DisposeAsync();
        _schemas.Dispose();
    }
}
