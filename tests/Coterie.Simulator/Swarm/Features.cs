using Coterie.Dynamo.Tables;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Swarm;

/// <summary>Makes the workloads of a plan's features, each with the rule that docs/consistency.md gives for its levels.</summary>
/// <param name="backups">The cluster's schedule, if the plan has backups.</param>
internal sealed class Features(SwarmPlan plan, SeededRandom random, BackupSchedule? backups)
{
    private const int Clients = 3;

    /// <summary>
    /// The third byte of the client addresses of the latest register workload. The other workloads use fixed, lower values.
    /// </summary>
    private byte _network = 50;

    private Replication Replication =>
        new(plan.Copies, plan.DatacentersWithCopies, MindsRacks: plan.Datacenters > 1 || plan.Has(Layout.SeveralRacks))
        {
            IsProvisional = plan.Has(Layout.ProvisionalCopies),
        };

    /// <summary>The pause between a client's requests. It is longer in runs with sweeps, which last several times as long.</summary>
    private TimeSpan ThinkTime => TimeSpan.FromMilliseconds(plan.Sweeps ? 1200 : 250);

    /// <summary>The numbers of the data centres in which clients sit.</summary>
    private int[] Sites => SitesAmong(plan.Datacenters);

    /// <summary>
    /// The data centres of the clients that use local levels. Such levels cannot be met in a data centre without replicas.
    /// </summary>
    private int[] LocalSites => SitesAmong(plan.DatacentersWithCopies);

    /// <summary>LOCAL_ONE promises the same as LOCAL_QUORUM while a data centre has three copies.</summary>
    private ushort LocalLevel =>
        plan.Seed % 2 == 0 && plan.Copies == 3 && !plan.HasAny(FaultKind.Remove, FaultKind.Alter, FaultKind.AlterDatacenters)
            ? LocalOne
            : LocalQuorum;

    public IEnumerable<PlacedWorkload> Of(Feature feature) => feature switch
    {
        Feature.LocalSerial => LocalSites.Select(site => new PlacedWorkload(feature, LocalPaxos(site), [site])),
        Feature.Serial when plan.Has(Feature.LocalSerial) => [new(feature, PaxosBesideLocalOrders(), Sites)],
        Feature.LocalQuorum or Feature.EachQuorum => [new(feature, RunOf(feature), LocalSites)],
        _ => [new(feature, RunOf(feature), Sites)],
    };

    private int[] SitesAmong(int datacenters) =>
        plan.Has(Layout.ClientsEverywhere) ? [.. Enumerable.Range(1, datacenters)] : [datacenters];

    private WorkloadRun RunOf(Feature feature) => feature switch
    {
        Feature.Quorum => Registers(Levels(feature, Quorum, Quorum), RegisterRule.Full),
        Feature.WritesAtAll => Registers(Levels(feature, All, One), RegisterRule.Recency),
        Feature.WritesAtOne => Registers(Levels(feature, One, All), RegisterRule.Full),
        Feature.WritesAtAny => Registers(Levels(feature, Any, One), RegisterRule.Real),
        Feature.LocalQuorum => Registers(
            Levels(feature, LocalLevel, LocalLevel) with { Datacenters = LocalSites.Length, IsJudgedPerDatacenter = true },
            RegisterRule.Full),
        Feature.EachQuorum => Registers(Levels(feature, EachQuorum, LocalQuorum), RegisterRule.Recency),
        Feature.ServerTimestamps => Registers(
            Levels(feature, Quorum, Quorum) with { Timestamps = TimestampSource.Server, Keys = 80, WriteShare = 0.8 },
            RegisterRule.Begin),
        Feature.Serial => Paxos(Levels(feature, Quorum, Serial) with { Keys = 3 }),
        Feature.LoggedBatches => new BatchRun
        {
            Replication = Replication,
            Workload = new() { Clients = Clients, ThinkTime = ThinkTime, Level = LevelOfBatches() },
        },
        Feature.UnloggedBatches => new UnloggedBatchRun
        {
            Replication = Replication,
            Workload = new() { Keyspace = KeyspaceOf(feature), Clients = Clients, ThinkTime = ThinkTime },
        },
        Feature.Counters => new CounterRun
        {
            Replication = Replication,
            Workload = random.NextDouble() switch
            {
                < 0.5 => new() { Clients = Clients, ThinkTime = ThinkTime, RetryFor = TimeSpan.FromSeconds(4) },
                var other => new() { Clients = Clients, ThinkTime = ThinkTime, Deletes = other < 0.85 },
            },
        },
        Feature.Carts => new CartRun { Replication = Replication, Workload = new() { Devices = Clients, ThinkTime = ThinkTime } },
        Feature.Collections => new CollectionRun
        {
            Replication = Replication,
            Workload = new() { Clients = Clients, ThinkTime = ThinkTime },
        },
        Feature.Rows => new RowRun { Replication = Replication, Workload = new() { Clients = Clients, ThinkTime = ThinkTime } },
        Feature.SweptRows => DeleteRuns.SweptRows with
        {
            Replication = Replication,
            Workload = DeleteRuns.SweptRows.Workload with { Partitions = 20, ThinkTime = ThinkTime },
        },
        Feature.Feed or Feature.LeaderFeed => new FeedRun
        {
            Replication = Replication,
            Workload = new() { Keyspace = KeyspaceOf(feature), IsLeaderBased = feature == Feature.LeaderFeed, ThinkTime = ThinkTime },
        },
        Feature.Projection => new ProjectionRun { Replication = Replication, ThinkTime = ThinkTime },
        Feature.LeaderRegisters => new LeaderRun
        {
            Replication = Replication,
            Workload = Levels(feature, Quorum, Quorum) with
            {
                Timestamps = TimestampSource.Leader,
                EventualReadShare = 0.3,
                ConditionalShare = 0.4,
            },
        },
        Feature.LeaderBatches => new LeaderBatchRun { Replication = Replication, Keyspace = KeyspaceOf(feature) },
        Feature.LeaderItems => Items(TableMode.Global),
        Feature.PaxosItems => Items(TableMode.Agreed),
        Feature.RegionalItems => Items(TableMode.Regional),
        Feature.EventualItems => Items(TableMode.Eventual),
        Feature.ExpiringItems => new ExpiryRun { Mode = random.Chance(0.5) ? TableMode.Global : TableMode.Agreed },
        Feature.IndexedRows => new RowRun
        {
            Replication = Replication,
            Workload = new() { Clients = Clients, ThinkTime = ThinkTime, HasIndex = true },
        },
        Feature.ExpiringRows or Feature.MaxTtl => ExpiringRows(feature),
        Feature.Checkouts => new CheckoutRun
        {
            Replication = Replication,
            Keyspace = KeyspaceOf(feature),
            Tick = 4 * ThinkTime,
            LosesDisks = plan.LosesDisks,
        },
        Feature.Events => new EventRun
        {
            Replication = Replication,
            Keyspace = KeyspaceOf(feature),
            Tick = 2 * ThinkTime,
            IsLeaderBased = random.Chance(0.5),
        },
        Feature.SchemaChanges => new SchemaRun
        {
            Workload = new() { Replication = Replication, Clients = 2, ThinkTime = 24 * ThinkTime, TablesMax = 8, RaceNames = 2 },
        },
        Feature.TableChanges => new TableChangeRun { Replication = Replication },
        Feature.Backups => new BackupRestoreRun
        {
            Replication = Replication,
            Schedule = backups,
            ThinkTime = 2 * ThinkTime,
            RestoredMax = 1,
        },
        _ => throw new ArgumentOutOfRangeException(nameof(feature)),
    };

    private static string KeyspaceOf(Feature feature) => feature.ToString().ToLowerInvariant();

    private RegisterWorkloadOptions Levels(Feature feature, ushort write, ushort read) => new()
    {
        Keyspace = KeyspaceOf(feature),
        Network = ++_network,
        Clients = Clients,
        Keys = 8,
        ThinkTime = ThinkTime,
        WriteConsistency = write,
        ReadConsistency = read,

        // An age of up to two intervals of repair, for the levels that promise the latest write.
        MaxStaleness = plan.Seed % 3 != 0 && feature is Feature.Quorum or Feature.WritesAtOne or Feature.LocalQuorum or Feature.Serial
            ? TimeSpan.FromSeconds(40)
            : null,
        SpeculativeRetry = random.Next(8) switch { 0 => "NEVER", 1 => "ALWAYS", 2 => "1ms", _ => null },
    };

    /// <param name="rule">The guarantee with blocking read repair. Without that, reads may go backwards.</param>
    private RegisterRun Registers(RegisterWorkloadOptions workload, RegisterRule rule)
    {
        var repair = random.Next(6) switch { 0 => "NONE", 1 => "ASYNC", _ => "BLOCKING" };
        var promised = repair == "BLOCKING" || rule == RegisterRule.Real ? rule : RegisterRule.Recency;
        return new() { Replication = Replication, Workload = workload, ReadRepair = repair, Rule = promised };
    }

    private PaxosRun Paxos(RegisterWorkloadOptions workload) => new()
    {
        Replication = Replication,
        Workload = workload with { Timestamps = TimestampSource.Agreement, ConditionalShare = 1 },
    };

    /// <summary>
    /// Creates the LOCAL_SERIAL workload of one data centre. Each data centre has its own rows in the same partitions, and is
    /// checked against its own order.
    /// </summary>
    private PaxosRun LocalPaxos(int site) => Paxos(Levels(Feature.LocalSerial, LocalQuorum, LocalSerial) with
    {
        SerialConsistency = LocalSerial,
        RowPrefix = $"dc{site}/",
        Keys = 1,
        WriteShare = 0.7,
        ThinkTime = ThinkTime / 3,
    });

    /// <summary>Writes at SERIAL to further rows of the partitions of <see cref="LocalPaxos"/>.</summary>
    private PaxosRun PaxosBesideLocalOrders() => Paxos(Levels(Feature.LocalSerial, Quorum, Serial) with { RowPrefix = "all/", Keys = 1 });

    /// <summary>
    /// Chooses the consistency level of batches. It is never ONE if the plan's faults can lose such writes: a batch's write that
    /// only one replica has is lost with that replica's disk, which leaves the batch partly applied.
    /// </summary>
    private ushort LevelOfBatches() => !plan.LosesDisks && random.Chance(0.5) ? One : Quorum;

    private TransientRowRun ExpiringRows(Feature feature)
    {
        var isLeaderBased = random.Chance(0.25);
        return new()
        {
            Replication = Replication,
            ThinkTime = ThinkTime,
            Workload = new()
            {
                Keyspace = KeyspaceOf(feature),
                IsLeaderBased = isLeaderBased,
                Clients = Clients,
                TimeToLive = random.Next(15, 40),
                HasMaxTtl = feature == Feature.MaxTtl,
                SwitchesSweeps = !isLeaderBased && random.Chance(0.6),
            },
        };
    }

    private ItemRun Items(TableMode mode) => new()
    {
        Workload = new()
        {
            Mode = mode,
            Clients = Clients,
            ThinkTime = ThinkTime,
            Datacenter = mode == TableMode.Regional ? $"dc{plan.DatacentersWithCopies}" : null,
            TransactionShare = mode == TableMode.Eventual ? 0 : 0.2,
            HasIndexes = mode != TableMode.Regional && random.Chance(0.3),
            HasStream = mode == TableMode.Global && random.Chance(0.5),
        },
    };
}

/// <param name="Sites">The numbers of the data centres whose nodes the workload's clients use.</param>
internal sealed record PlacedWorkload(Feature Feature, WorkloadRun Run, int[] Sites);
