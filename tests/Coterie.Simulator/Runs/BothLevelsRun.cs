using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Clients at SERIAL and at LOCAL_SERIAL write different rows of the same partitions, while the keyspace gains and loses a second data
/// centre under faults. Each level's registers must be linearizable.
/// </summary>
public sealed record BothLevelsRun : ClusterRun
{
    private const int Changes = 4;

    public BothLevelsRun()
    {
        Cluster = new() { Nodes = 6, Datacenters = 2, Configure = Hurried.Members };
        Faults = new() { CutDatacenter = 2, SlowLink = 2, SlowDisk = 2 };
        Span = TimeSpan.FromSeconds(80);
        HealLimit = TimeSpan.FromMinutes(2);
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var client = new SimulatedMachine(cluster.Simulation, "admin", 200, IPAddress.Parse("10.0.9.1"), new SimulatedClock()).Start();
        List<IPEndPoint> near = [.. cluster.Nodes.Where(static node => node.Datacenter == "dc1").Select(static node => node.Cql)];
        StartedWorkload[] workloads = [Start(Quorum, Serial, network: 1), Start(LocalQuorum, LocalSerial, network: 2)];
        for (var change = 0; change < Changes; change++)
        {
            var alter = new CqlRequest($"ALTER KEYSPACE sim WITH replication = {ReplicationWith(far: change % 2 == 0 ? 3 : 0)}", Quorum);
            if (cluster.Simulation.Insist(client, near, alter, HealLimit) is { Outcome: not CqlOutcome.Ok } refused)
            {
                throw new SimulationViolationException(refused.Text);
            }

            faults.RunFor(Span / Changes);
            faults.HealAll();
            cluster.AwaitServing(HealLimit);
        }

        Array.ForEach(workloads, static workload => workload.Stop());
        foreach (var workload in workloads.TakeWhile(_ => report.Wrong is null))
        {
            workload.Check(report);
        }

        StartedWorkload Start(ushort write, ushort serial, byte network) => new PaxosRun
        {
            Replication = ReplicationIn(datacenters: 1),
            HealLimit = HealLimit,
            Workload = new PaxosRun().Workload with
            {
                RowPrefix = $"{network}/",
                Network = network,
                Clients = 3,
                Keys = 2,
                WriteConsistency = write,
                ReadConsistency = serial,
                SerialConsistency = serial,
            },
        }.Start(cluster, near);
    }

    private static string ReplicationWith(int far) => $"{{'class': 'NetworkTopologyStrategy', 'dc1': 3, 'dc2': {far}}}";

    private static Replication ReplicationIn(int datacenters) => new(3, datacenters, MindsRacks: true);
}
