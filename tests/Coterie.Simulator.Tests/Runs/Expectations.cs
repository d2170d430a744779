using Coterie.Simulator.Kernel;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>What a test expects of the seeds of a run.</summary>
internal static class Expectations
{
    /// <summary>No seed may find anything wrong, and all seeds together must meet each of the situations.</summary>
    /// <param name="run">What each seed does.</param>
    /// <param name="seeds">How many run in the long tier.</param>
    /// <param name="situations">Names of probes. Fewer seeds cannot be expected to meet them, so they are checked only when all have run. In the long tier all must run.</param>
    public static void MustHold(this ClusterRun run, int seeds, params string[] situations)
    {
        var campaign = new Campaign();
        var allRan = Seeds.Run(seeds, seed =>
        {
            var report = run.Run(seed);
            campaign.Add(report);
            return report.Wrong is null ? report.Simulation : throw new SimulationViolationException(report.Wrong);
        });
        TestContext.Current.TestOutputHelper?.WriteLine(campaign.Describe());
        if (allRan || Tier.IsLong)
        {
            Assert.True(allRan, "the long tier needs all seeds: unset COTERIE_SEED and COTERIE_SEEDS");
            Assert.DoesNotContain(situations, situation => campaign.Probes[situation] == 0);
        }
    }

    /// <summary>Runs seeds without faults, in which every request succeeds.</summary>
    public static void MustSucceed(this ClusterRun run, int seeds, int requestsMin) => Seeds.Run(seeds, seed =>
    {
        var report = run.Run(seed);
        Assert.True(report.Wrong is null, report.Wrong);
        Assert.Equal(0, report.Failed);
        Assert.True(report.Succeeded > requestsMin, $"{report.Succeeded} requests");
        return report.Simulation;
    });

    /// <summary>A seed must find something wrong, and must be clean without the mistake. In the long tier, so must all seeds before it.</summary>
    /// <param name="mistaken">The run with the mistake.</param>
    /// <param name="asItShouldBe">The same run without the mistake.</param>
    /// <param name="seedsMax">Within so many it must be found.</param>
    /// <param name="because">One of these must be in what is said to be wrong.</param>
    public static void MustBeFound(this ClusterRun mistaken, ClusterRun asItShouldBe, int seedsMax, params string[] because)
    {
        string? wrong = null;
        var seed = KnownSeeds.Find(seedsMax, seed => (wrong = mistaken.Run(seed).Wrong) is not null);
        Assert.True(seed is not null, $"not found in {seedsMax} seeds");
        Assert.True(because.Any(reason => wrong!.Contains(reason, StringComparison.Ordinal)), wrong);
        TestContext.Current.TestOutputHelper?.WriteLine($"found by seed {seed}: {wrong!.Split('\n')[0]}");
        for (var same = Tier.IsLong ? 1 : seed.Value; same <= seed; same++)
        {
            var clean = asItShouldBe.Run(same);
            Assert.True(clean.Wrong is null, $"seed {same} without the mistake: {clean.Wrong}");
        }
    }
}
