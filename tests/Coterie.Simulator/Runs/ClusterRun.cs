using Coterie.Node;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>A simulation of a whole cluster that can be run with any seed: its configuration, faults and checks.</summary>
public abstract record ClusterRun
{
    /// <summary>No fault changes a Raft member's rows, so any difference that a comparison finds fails the run with this message.</summary>
    public const string FalseAlarm = "a comparison has called the members of a Raft group different";

    private const int LogLines = 40;

    public SimulatedClusterOptions Cluster { get; init; } = new();

    public FaultOptions Faults { get; init; } = new();

    /// <summary>Whether hints are on. Without them, only read repair and anti-entropy deliver missed writes.</summary>
    public bool HasHints { get; init; } = true;

    /// <summary>Whether to add an idle leader-based keyspace. Its Raft group splits and moves make replicas refuse requests from older epochs.</summary>
    public bool HasLeadersBeside { get; init; }

    /// <summary>Whether the workload uses the .NET client, with its own routing and retries, instead of one connection at a time.</summary>
    public ClientKind Client { get; init; }

    /// <summary>How long faults are injected.</summary>
    public TimeSpan Span { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The time limit for each of two steps after healing: for every node to serve, and for every request to be answered.</summary>
    public TimeSpan HealLimit { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Plants a mistake that needs the running cluster, before the workload starts.</summary>
    public Action<SimulatedCluster>? Plant { get; init; }

    /// <summary>Whether the run changes rows without their node's knowledge.</summary>
    public bool RotsRows { get; init; }

    public RunReport Run(ulong seed) => For(seed).Simulate(seed);

    /// <summary>Returns the run with the configuration that this seed chooses.</summary>
    protected virtual ClusterRun For(ulong seed) => this;

    private RunReport Simulate(ulong seed)
    {
        var cluster = new SimulatedCluster(seed, Cluster with { Configure = options => Configured(options, seed) });
        var faults = new FaultPlan(cluster, Faults);
        var report = new RunReport(cluster.Simulation, cluster.Probes);
        try
        {
            cluster.Start(TimeSpan.FromSeconds(30));
            cluster.Simulation.DotNetClients = Client == ClientKind.Plain ? null : new DotNetClients(cluster, Client);
            if (HasLeadersBeside)
            {
                CreateLeadersBeside(cluster);
            }

            Plant?.Invoke(cluster);
            Run(cluster, faults, report);
        }
        catch (SimulationViolationException violation)
        {
            report.Wrong = violation.Message;
        }

        cluster.CollectProbes();
        report.Wrong ??= cluster.OverfullQueue ?? cluster.FallenHorizon ?? cluster.BrokenGroup ?? (RotsRows ? null : cluster.WrongLeaf());
        report.Wrong ??= cluster.Probes[GroupWatch.MembersDiffer] > 0 ? FalseAlarm : null;
        report.Wrong ??= cluster.Probes[NodeProbes.LeafWrong] > 0 && !faults.Injected.Contains(FaultKind.Damage) && !RotsRows
            ? "a node reported a wrong Merkle leaf, although no row was damaged"
            : null;
        report.Faults = faults.Done.Count;
        report.Stressed = [.. faults.Stressed.Select(kind => (kind, faults.Injected.Contains(kind)))];
        if (report.Wrong is not null)
        {
            report.Wrong += report.Chosen is null ? "" : $"\n--- chosen\n{report.Chosen}";
            report.Wrong += $"\n--- faults\n{string.Join('\n', faults.Done)}\n--- log\n{cluster.Log.Tail(LogLines)}";
        }

        return report;
    }

    private static void CreateLeadersBeside(SimulatedCluster cluster) =>
        new ClientPool(cluster.Simulation, cluster.CqlAddresses, cluster.Simulation.RandomStream("leaders beside"), count: 1, network: 13).Prepare(
            [
                $"CREATE KEYSPACE IF NOT EXISTS {SimulatedCluster.KeyspaceBeside} WITH replication = {Replication.Three} AND consistency = 'global'",
                $"CREATE TABLE IF NOT EXISTS {SimulatedCluster.KeyspaceBeside}.t (k int PRIMARY KEY)",
            ],
            TimeSpan.FromSeconds(30));

    private NodeOptions Configured(NodeOptions options, ulong seed)
    {
        // Frequent comparisons keep Raft groups from becoming idle, so every fourth seed runs without them.
        var configured = Cluster.Configure(options);
        configured = seed % 4 == 0 ? configured : Hurried.Comparisons(configured, TimeSpan.FromSeconds(1));
        return HasHints ? configured : configured with { Hints = configured.Hints with { Window = TimeSpan.Zero } };
    }

    /// <summary>Runs the workload after the cluster has bootstrapped. Records a violation in the report, or throws it.</summary>
    protected abstract void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report);
}
