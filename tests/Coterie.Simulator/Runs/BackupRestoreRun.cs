using System.Net;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Scheduled backups and purges run under faults, and are then restored. See <see cref="BackupWorkload"/>.</summary>
public sealed record BackupRestoreRun : WorkloadRun
{
    public BackupRestoreRun()
    {
        Cluster = new() { Nodes = 4, Configure = Hurried.Repair };
        Faults = new() { ClockAhead = 1, Away = 1, AwayMin = TimeSpan.FromSeconds(8), AwayMax = TimeSpan.FromSeconds(20), Repair = 20 };
        Span = TimeSpan.FromSeconds(100);
        HealLimit = TimeSpan.FromMinutes(3);
    }

    public static BackupRestoreRun Members { get; } = new()
    {
        Cluster = new() { Nodes = 4, Configure = static options => Hurried.Repair(Hurried.Members(options)) },
        Faults = new() { Join = 4, Leave = 4, Keep = 1, Alter = 2, LoseStore = 2, OldDisk = 1, Remove = 2, CopiesMin = 3, Repair = 30 },
    };

    /// <inheritdoc cref="BackupWorkload.LosesObjects"/>
    public bool LosesObjects { get; init; }

    /// <summary>Plants a mistake in the cluster that is backed up.</summary>
    internal Func<SimulatedBackups, SimulatedBackups> Mistake { get; init; } = static own => own;

    public Replication Replication { get; init; } = Replication.Three;

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The most backups that are restored.</summary>
    public int RestoredMax { get; init; } = 3;

    /// <summary>The schedule that the cluster was given. A run on its own makes one for each seed.</summary>
    internal BackupSchedule? Schedule { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new BackupWorkload(cluster, Schedule!, Replication, ThinkTime, HealLimit)
        {
            LosesObjects = LosesObjects,
            RestoredMax = RestoredMax,
        };
        var length = Span / BackupWorkload.Phases;
        foreach (var phase in Enumerable.Range(0, BackupWorkload.Phases))
        {
            cluster.Simulation.Network.After(length * phase, () => workload.BeginPhase(phase, length));
        }

        return new(workload.Stop, workload.Check);
    }

    protected override ClusterRun For(ulong seed)
    {
        var schedule = new BackupSchedule(TimeSpan.FromSeconds(8), Mistake);
        return this with { Schedule = schedule, Cluster = schedule.AddTo(Cluster) };
    }
}
