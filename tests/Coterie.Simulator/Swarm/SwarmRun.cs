using System.Net;
using Coterie.Cluster.Staleness;
using Coterie.Node;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm.Past;
using Coterie.Storage.Writer;

namespace Coterie.Simulator.Swarm;

/// <summary>
/// Runs the workloads of a seed's <see cref="SwarmPlan"/> together, on its layout and under its faults. A mistake that is planted in
/// <see cref="ClusterRun.Cluster"/> stays in every layout.
/// </summary>
public sealed record SwarmRun : ClusterRun
{
    /// <summary>How long clients may go on after the cluster has come to rest.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan ClockOffsetMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(20);

    private static readonly FaultOptions Weights = new()
    {
        Tear = 2,
        ClockStep = 2,
        NoSpace = 2,
        SlowDisk = 2,
        SlowLink = 2,
        ClockAhead = 1,
        Away = 1,
        AwayMin = TimeSpan.FromSeconds(8),
        AwayMax = TimeSpan.FromSeconds(16),
        LoseStore = 3,
        OldDisk = 3,
        BadBlock = 3,
        CutDatacenter = 3,
        Join = 2,
        Leave = 2,
        InterruptedLeave = 4,
        Keep = 1,
        Remove = 3,
        Alter = 1,
        ChangeRack = 1,
        Throttle = 2,
        SmallDisk = 2,
        SickNode = 3,
        WrongClock = 2,
        AlterDatacenters = 2,
        Upgrade = 6,
        AsksLossRule = true,
    };

    /// <summary>The faults that also strike in the cluster's past and in a takeover. They lose no data, and change no members.</summary>
    private static readonly FaultKind[] PassingFaults =
    [
        FaultKind.Kill, FaultKind.Vanish, FaultKind.KillAll, FaultKind.Pause, FaultKind.Cut, FaultKind.CutOneWay, FaultKind.Reset,
        FaultKind.ClockStep, FaultKind.SlowDisk, FaultKind.SlowLink, FaultKind.HalfOpen, FaultKind.CutDatacenter, FaultKind.ClockAhead,
    ];

    public SwarmRun() => HealLimit = TimeSpan.FromMinutes(3);

    /// <summary>Whether every seed has a past, with all events if it has chosen none, and no workloads follow.</summary>
    public bool IsPastOnly { get; init; }

    public Reduction Reduction { get; init; } = Reduction.None;

    private BackupSchedule? Backups { get; init; }

    public SwarmPlan PlanOf(ulong seed) => new(seed, IsPastOnly, Reduction.Without);

    /// <summary>Finds a smaller run in which this seed fails the same check. Returns it with its violation.</summary>
    public (SwarmRun Run, string Violation) Shrink(ulong seed, string violation)
    {
        var shrinker = new Shrinker(reduction =>
            SeedRuns.Check(seed, twice: false, one => (this with { Reduction = reduction }).Run(one).ThrowIfWrong()));
        var smallest = shrinker.Shrink(PlanOf(seed).Optional, violation);
        return (this with { Reduction = smallest.Reduction }, smallest.Violation);
    }

    protected override ClusterRun For(ulong seed)
    {
        var plan = PlanOf(seed);
        var backups = plan.Has(Feature.Backups) && !IsPastOnly ? new BackupSchedule(TimeSpan.FromSeconds(plan.Sweeps ? 45 : 12)) : null;
        var cluster = plan.Has(FaultKind.Upgrade) ? RollingUpgrade.Before(ClusterOf(plan)) : ClusterOf(plan);
        return this with
        {
            Backups = backups,
            Cluster = backups?.AddTo(cluster) ?? cluster,
            Faults = IsPastOnly ? FaultsOf(plan) with { Only = new HashSet<FaultKind>() } : FaultsOf(plan),
            HasHints = plan.Has(Layout.WithHints),
            Span = Reduction.Shorten(plan.Sweeps ? TimeSpan.FromMinutes(plan.Has(Feature.SweptRows) ? 3 : 2) : Span),
        };
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var plan = PlanOf(cluster.Simulation.Seed);
        report.Chosen = $"{plan}\nfaults last {Span}";
        var use = new MetadataUse(cluster);
        use.Watch();
        if (plan.Past.Count > 0)
        {
            new PastRun(cluster, PassingFaultsOf(cluster, faults, plan), plan.Past).Run();
            (cluster.Simulation.Network.StallChance, cluster.Simulation.Network.ResetChance) = (Faults.StallChance, Faults.LossChance);
        }

        if (IsPastOnly)
        {
            report.Succeeded++;
            return;
        }

        var random = cluster.Simulation.RandomStream("swarm");
        var features = new Features(plan, random, Backups);
        var workloads = plan.Features.SelectMany(features.Of).ToList().ConvertAll(placed => Start(cluster, plan, placed));
        if (plan.Has(Layout.Compacted))
        {
            Compactions.RunUntil(cluster, cluster.Simulation.RandomStream("compactions"), cluster.Simulation.Now + Span);
        }

        var completeness = new CompletenessWatch(cluster);
        completeness.Watch();
        faults.RunFor(Span);
        faults.HealAll();
        faults.BadBlocks.AwaitReplaced(HealLimit);
        if (plan.Has(FaultKind.Upgrade) && random.Chance(0.7))
        {
            faults.Upgrade.Finish(HealLimit);
        }

        // Usually let the clients go on after healing. Moves and recoveries often end only now, and some mistakes show in the
        // writes after them. But those writes can hide other mistakes, so some runs omit them.
        if (random.Chance(0.7))
        {
            cluster.AwaitServing(HealLimit);
            cluster.Simulation.RunFor(Aftermath);
        }

        workloads.ForEach(static workload => workload.Started.Stop());
        if (plan.Has(Layout.ClocksApart))
        {
            // The common time is ahead of the fastest clock, whose transactions would otherwise take minutes to become overdue.
            cluster.SetClocks(2 * ClockOffsetMax);
        }

        cluster.AwaitServing(HealLimit);
        faults.Members.CorrectCopies(HealLimit);
        if (faults.Injected.Contains(FaultKind.OldDisk) || faults.Injected.Contains(FaultKind.Remove))
        {
            // Count one more lost disk. A node that came back with an old disk, or after its removal, may have acknowledged writes
            // at ONE until it reached a peer, so its disk counts as lost only now.
            cluster.DisksLost++;
        }

        var injected = faults.Injected.ToList();
        var early = workloads.FindAll(workload => plan.Has(FaultKind.TakeOver) && HasLeaderFeed(workload.Placed.Run));
        report.Pairs = Pair.Of(Check(cluster, early, report), injected, plan.Layouts);
        if (report.Wrong is not null)
        {
            return;
        }

        if (plan.Has(FaultKind.TakeOver) && new LostMajority(cluster, PassingFaultsOf(cluster, faults, plan)).TryRun(2.5 * RepairInterval))
        {
            injected.Add(FaultKind.TakeOver);
        }

        if (plan.Has(FaultKind.Unmount) && new UnmountedVolume(cluster, PassingFaultsOf(cluster, faults, plan)).TryRun())
        {
            injected.Add(FaultKind.Unmount);
        }

        // The faults of those two have made the network lose chunks again, even if they were skipped.
        cluster.Simulation.Network.StallChance = cluster.Simulation.Network.ResetChance = 0;

        injected.ForEach(kind => cluster.Probes.Hit($"injected: {kind}"));
        var met = Check(cluster, workloads.FindAll(workload => !early.Contains(workload)), report);
        report.Pairs = [.. report.Pairs.Union(Pair.Of(met, injected, plan.Layouts))];
        report.Wrong = completeness.Wrong ?? report.Wrong;
        use.Observe();

        // The check of backups has abandoned the cluster.
        if (!plan.Has(Feature.Backups) && cluster.Newest.FormatLevel >= Receipts.Since)
        {
            report.Wrong ??= StalenessWatch.AwaitBelow(cluster, 2 * RepairInterval, HealLimit);
        }
    }

    /// <summary>A takeover makes the earlier records of such a feed or stream unreadable, so its workload is checked before it.</summary>
    private static bool HasLeaderFeed(WorkloadRun run) =>
        run is FeedRun { Workload.IsLeaderBased: true } or EventRun { IsLeaderBased: true } or ItemRun { Workload.HasStream: true };

    /// <summary>Checks the workloads until one fails. Returns the features that were checked and had successful requests.</summary>
    private static HashSet<Feature> Check(SimulatedCluster cluster, List<Running> workloads, RunReport report)
    {
        HashSet<Feature> met = [];
        foreach (var (placed, nodes, started) in workloads.OrderBy(static one => TurnOf(one.Placed.Run)))
        {
            nodes.Clear();
            nodes.AddRange(NodesIn(cluster, placed.Sites));
            var own = new RunReport(cluster.Simulation, cluster.Probes);
            started.Check(own);
            (report.Succeeded, report.Failed) = (report.Succeeded + own.Succeeded, report.Failed + own.Failed);
            if (own.Succeeded > 0)
            {
                met.Add(placed.Feature);
            }

            if (own.Wrong is not null)
            {
                report.Wrong = $"{placed.Feature}: {own.Wrong}";
                break;
            }
        }

        return met;
    }

    /// <summary>
    /// The place of a workload's check in the order. Some count the whole cluster's differing reads, so they wait until feeds and
    /// transactions have stopped reading. The check of backups abandons the cluster.
    /// </summary>
    private static int TurnOf(WorkloadRun run) => run switch
    {
        CounterRun or RowRun or CollectionRun => 1,
        BackupRestoreRun => 2,
        _ => 0,
    };

    /// <summary>The faults beside an operator's work. They are healed more often, because that work needs nodes that serve.</summary>
    private FaultPlan PassingFaultsOf(SimulatedCluster cluster, FaultPlan faults, SwarmPlan plan)
    {
        var chosen = plan.Faults.Intersect(PassingFaults).ToHashSet();
        var options = Faults with { Only = chosen, Repair = 4 + (6 * chosen.Count), PauseMax = TimeSpan.FromSeconds(0.5) };
        return new FaultPlan(cluster, options, faults.Done);
    }

    private Running Start(SimulatedCluster cluster, SwarmPlan plan, PlacedWorkload placed)
    {
        var nodes = NodesIn(cluster, placed.Sites);
        var run = placed.Run with { Span = Span, HealLimit = HealLimit, ExpectsEqualReplies = !plan.Has(Limit.ReadPage) };
        return new(placed, nodes, run.Start(cluster, nodes));
    }

    /// <summary>The addresses of the nodes in these data centres, or of all nodes if none is left there.</summary>
    private static List<IPEndPoint> NodesIn(SimulatedCluster cluster, int[] sites)
    {
        var nodes = cluster.Nodes.Where(node => sites.Any(site => node.Datacenter == $"dc{site}")).Select(static node => node.Cql).ToList();
        return nodes.Count > 0 ? nodes : [.. cluster.CqlAddresses];
    }

    private SimulatedClusterOptions ClusterOf(SwarmPlan plan) => Cluster with
    {
        Nodes = plan.Machines,
        NodesPerMachine = plan.Nodes / plan.Machines,
        LinkRate = plan.Has(Layout.NarrowLinks) ? 200_000 : null,
        Datacenters = plan.Datacenters,
        Distance = TimeSpan.FromMilliseconds(plan.Has(Layout.FarApart) ? 35 : 0),
        // Nodes are assigned to racks and to data centres in turn, so equal numbers would give each data centre one rack.
        Racks = plan.Has(Layout.OneRack) ? 1 : plan.Datacenters == 3 ? 2 : 3,
        ClockOffsetMax = plan.Has(Layout.ClocksApart) ? ClockOffsetMax : Cluster.ClockOffsetMax,
        Configure = options => Cluster.Configure(Configure(plan, options)),
    };

    private static NodeOptions Configure(SwarmPlan plan, NodeOptions options)
    {
        // Only sweeps need frequent anti-entropy. With many tables and nodes, it would take most of a run's time.
        options = Hurried.Members(options);
        options = plan.Sweeps ? Hurried.Repair(options) with { Groups = options.Groups with { SweepInterval = RepairInterval } } : options;
        options = options with { Repair = options.Repair with { Interval = plan.Sweeps ? RepairInterval / 2 : RepairInterval } };

        // Checks reset the sums of Merkle leaves, so half of the seeds run without them.
        options = plan.Seed % 2 == 0 ? Hurried.LeafChecks(options, 2 * RepairInterval) : options;
        options = plan.Limits.Aggregate(options, static (node, small) => SmallLimits.Apply(node, small.Limit, small.Size));

        // While all clocks are right, the limits on timestamps must refuse nothing. The writers of feeds have wrong ones.
        var hasWrongClocks = plan.Has(Layout.ClocksApart) || plan.HasAny(Feature.Feed, Feature.Projection)
            || plan.HasAny(FaultKind.ClockStep, FaultKind.FreezeClock, FaultKind.ClockAhead, FaultKind.WrongClock, FaultKind.SickNode);
        options = options with { AllowsAnyTimestamp = hasWrongClocks };
        options = plan.Has(Layout.PeriodicSync) ? options with { Writer = options.Writer with { Sync = SyncMode.Periodic } } : options;
        return plan.Has(Layout.ClocksApart) ? OwnClocks.Follow(options) : options;
    }

    private static FaultOptions FaultsOf(SwarmPlan plan) => Weights with
    {
        Only = plan.Faults.ToHashSet(),
        Repair = 2 + (plan.Faults.Count() * 3 / 2),
        PauseMax = TimeSpan.FromSeconds(plan.Sweeps ? 5 : 1),

        // Replicas sweep by max_ttl alone only while another is away for longer.
        AwayMax = plan.Has(Feature.MaxTtl) ? TimeSpan.FromSeconds(80) : Weights.AwayMax,
        NodesMax = plan.Nodes + 1,
        CopiesMin = plan.LosesDisks ? plan.Copies : 1,
        CopiesMax = plan.Datacenters == 1 ? 4 : 3,
        SparesBatches = plan.Has(Feature.LoggedBatches),
        SparesDatacenters = plan.HasLocalLevels,
        SparesUnconfirmedClocks = plan.Has(Feature.ExpiringRows) || plan.Has(Feature.MaxTtl),
        AlteredDatacenter = $"dc{plan.Datacenters}",
        KeepsDatacenters = plan.LosesDisks || (plan.HasLocalLevels && !plan.Has(Layout.DatacenterWithoutCopies)),
        LosesUnsyncedWrites = plan.Has(Layout.PeriodicSync),
    };

    /// <param name="Nodes">The addresses that the clients use. They are updated before the check, because nodes have come and gone.</param>
    private sealed record Running(PlacedWorkload Placed, List<IPEndPoint> Nodes, StartedWorkload Started);
}
