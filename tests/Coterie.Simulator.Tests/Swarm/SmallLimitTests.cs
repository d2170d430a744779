using Coterie.Simulator.Faults;
using Coterie.Simulator.Swarm;

namespace Coterie.Simulator.Tests.Swarm;

/// <summary>Runs are deterministic, so a limit that no run reaches, or that the nodes ignore, leaves every trace as it is.</summary>
public sealed class SmallLimitTests
{
    private const int SeedsMax = 200_000;

    /// <summary>All but two, which change no trace in the seeds that this test tries.</summary>
    public static TheoryData<Limit> Limits => [.. Enum.GetValues<Limit>().Except([Limit.RowCache, Limit.BackgroundRepairs])];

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

        Assert.Contains(seeds.Take(5), seed => TraceOf(seed, others) != TraceOf(seed, [.. others, limit]));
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
        _ => Feature.Rows,
    };

    private static ulong TraceOf(ulong seed, List<Enum> without) =>
        new SwarmRun { Reduction = new([.. without], 0) }.Run(seed).ThrowIfWrong().TraceHash;
}
