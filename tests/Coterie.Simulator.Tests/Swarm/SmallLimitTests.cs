using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Swarm;

namespace Coterie.Simulator.Tests.Swarm;

/// <summary>Runs are deterministic, so a limit that no run reaches, or that the nodes ignore, leaves every trace as it is.</summary>
public sealed class SmallLimitTests
{
    private const int SeedsMax = 200_000;

    public static TheoryData<Limit> Limits => [.. Enum.GetValues<Limit>()];

    [Theory]
    [Long]
    [MemberData(nameof(Limits))]
    public void A_small_limit_changes_some_run(Limit limit)
    {
        // Only a leaf that is too large for a pass is swept in steps.
        Enum[] limits = limit == Limit.SweepStep ? [limit, Limit.SweepPass] : [limit];
        Enum[] traits = [.. limits, FeatureOf(limit), FaultKind.Kill, FaultKind.Cut, FaultKind.Join];
        var others = SwarmPlan.Traits.Where(static trait => trait is not Layout).Except(traits).ToList();
        Enum[] chosen = [.. traits, Layout.OneDatacenter, Layout.ThreeCopies, Layout.WithHints];
        var seeds = Enumerable.Range(1, SeedsMax).Select(static seed => (ulong)seed).Where(seed => new SwarmPlan(seed).HasAll(chosen));

        Assert.Contains(seeds.Take(100), seed => TraceOf(seed, others) != TraceOf(seed, [.. others, limit]));
    }

    private static Feature FeatureOf(Limit limit) => limit switch
    {
        Limit.SweepPass or Limit.SweepStep => Feature.SweptRows,
        Limit.IndexStep => Feature.IndexedRows,
        Limit.RaftMessage or Limit.RaftWindow or Limit.RaftLog => Feature.LeaderRegisters,
        Limit.MetadataLog => Feature.SchemaChanges,
        Limit.FeedOutbox => Feature.Projection,
        Limit.WriterQueue => Feature.Projection,
        Limit.CoordinatorWindow => Feature.LoggedBatches,
        Limit.BackgroundRepairs => Feature.WritesAtOne,
        _ => Feature.Rows,
    };

    /// <summary>A miss of the row cache takes no virtual time, so it shows only in the count.</summary>
    private static (ulong Hash, long CacheMisses) TraceOf(ulong seed, List<Enum> without)
    {
        SimulatedCluster? cluster = null;
        var run = new SwarmRun { Reduction = new([.. without], 0), Plant = started => cluster = started }.Run(seed).ThrowIfWrong();
        return (run.TraceHash, cluster!.Nodes.Sum(static node => node.Node?.Rows.Lookups.Misses ?? 0));
    }
}
