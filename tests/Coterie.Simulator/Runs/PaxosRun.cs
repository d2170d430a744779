using System.Net;
using Coterie.Node;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;
using Coterie.Storage.Writer;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Tests Paxos: compare-and-set writes and SERIAL reads of registers under faults, with clocks up to an hour apart. Each register must be
/// linearizable, and each write must directly follow the value that it expected. After healing, writes must succeed soon and no
/// acknowledged write may be lost.
/// </summary>
public sealed record PaxosRun : WorkloadRun
{
    public PaxosRun()
    {
        var apart = TimeSpan.FromHours(1);
        Cluster = new() { ClockOffsetMax = apart, Configure = OwnClocks.WithAnySkew };
        Faults = new() { ClockStepMax = apart };
    }

    /// <summary>Five nodes with three replicas per partition, so coordinators often are not replicas.</summary>
    public static PaxosRun FiveNodes { get; } = Of(nodes: 5);

    /// <summary>Four replicas, three of which must accept a proposal that skips the prepare phase. Clients share one register; delays are common.</summary>
    public static PaxosRun FourReplicas { get; } = Crowded();

    /// <summary>Paxos runs in one data centre. The other only stores the decided writes and is often partitioned away.</summary>
    public static PaxosRun OneDatacenter { get; } = Local();

    /// <summary>Nodes occasionally restart with an empty disk, having forgotten their Paxos promises.</summary>
    public static PaxosRun LostDisks { get; } = Losing();

    /// <summary>Reads at QUORUM instead of SERIAL, which must see every write that was acknowledged at QUORUM before.</summary>
    public static PaxosRun PlainReads { get; } = ReadingAt(RegisterWorkloadOptions.Quorum);

    /// <summary>Rows are acknowledged before they are synced, and machines lose power.</summary>
    public static PaxosRun Unsynced { get; } = Hasty();

    public RegisterWorkloadOptions Workload { get; init; } = new() { Timestamps = TimestampSource.Agreement, ConditionalShare = 1, ReadConsistency = RegisterWorkloadOptions.Serial };

    public Replication Replication { get; init; } = Replication.Three;

    /// <summary>How long a healed cluster may take to accept a write.</summary>
    public TimeSpan WriteLimit { get; init; } = TimeSpan.FromSeconds(10);

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new RegisterWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, "BLOCKING", TimeSpan.FromSeconds(30));
        workload.Start();
        var bounds = new StalenessWatch(cluster, workload, Workload);
        return new(() => workload.Stop(TimeSpan.FromSeconds(30)), report => Check(workload, bounds, report));
    }

    /// <summary>If there are several data centres, all clients use the first.</summary>
    protected override IReadOnlyList<IPEndPoint> NodesOfClients(SimulatedCluster cluster) =>
        [.. cluster.CqlAddresses.Where((_, index) => index % Cluster.Datacenters == 0)];

    private void Check(RegisterWorkload workload, StalenessWatch bounds, RunReport report)
    {
        workload.WriteAll(WriteLimit);
        workload.ReadBack(RegisterWorkloadOptions.All, HealLimit);
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Wrong = workload.Check(RegisterRule.Full) ?? bounds.Stop();
    }

    /// <summary>Returns this run without the wait queue for contending writes, as below format level 8, so ballots often collide.</summary>
    public PaxosRun Racing() => With(WithoutWaitQueues);

    public static NodeOptions WithoutWaitQueues(NodeOptions options) => options with { Coordinator = options.Coordinator with { UsesWaitQueues = false } };

    private static PaxosRun Of(int nodes)
    {
        var run = new PaxosRun();
        return run with { Cluster = run.Cluster with { Nodes = nodes }, Workload = run.Workload with { Keys = 8, Clients = 8 } };
    }

    private static PaxosRun Crowded()
    {
        var run = Of(nodes: 4).Racing();
        return run with { Replication = new Replication(4), Faults = FaultOptions.None with { StallChance = 0.2, SlowLink = 4, Pause = 2, Repair = 3 }, Workload = run.Workload with { Keys = 1 } };
    }

    private static PaxosRun Local()
    {
        var run = Of(nodes: 6);
        return run with
        {
            Cluster = run.Cluster with { Datacenters = 2 },
            Replication = new Replication(3, Datacenters: 2),
            Faults = run.Faults with { CutDatacenter = 6, Cut = 6 },
            Workload = run.Workload with
            {
                Keys = 2,
                WriteConsistency = RegisterWorkloadOptions.LocalQuorum,
                ReadConsistency = RegisterWorkloadOptions.LocalSerial,
                SerialConsistency = RegisterWorkloadOptions.LocalSerial,
            },
        };
    }

    private static PaxosRun Losing()
    {
        // A replica that lost its store replies only after it has been repaired from all others, so repair often.
        var run = new PaxosRun().With(static options => options with { Repair = options.Repair with { Interval = TimeSpan.FromSeconds(1) } });
        return run with { Span = TimeSpan.FromSeconds(60), Faults = run.Faults with { LoseStore = 20, Repair = 24 }, HealLimit = TimeSpan.FromSeconds(60) };
    }

    private static PaxosRun Hasty()
    {
        var run = new PaxosRun().With(static options => options with
        {
            Writer = options.Writer with { Sync = SyncMode.Periodic },
            Repair = options.Repair with { Interval = TimeSpan.FromSeconds(1) },
        });
        var limit = TimeSpan.FromSeconds(60);
        return run with { Faults = run.Faults with { Vanish = 8, VanishApart = TimeSpan.FromSeconds(2), Pause = 0, FailSync = 0 }, HealLimit = limit, WriteLimit = limit };
    }

    private PaxosRun With(Func<NodeOptions, NodeOptions> change)
    {
        var configure = Cluster.Configure;
        return this with { Cluster = Cluster with { Configure = options => change(configure(options)) } };
    }

    private static PaxosRun ReadingAt(ushort level)
    {
        var run = new PaxosRun();
        return run with { Workload = run.Workload with { ReadConsistency = level } };
    }
}
