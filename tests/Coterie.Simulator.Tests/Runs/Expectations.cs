using System.Collections.Concurrent;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>Assertions that run a simulation over several seeds.</summary>
internal static class Expectations
{
    /// <summary>The seeds that have passed in this process. A run is deterministic, so the mistakes planted in it can share one run without them.</summary>
    private static readonly ConcurrentDictionary<(ClusterRun Run, ulong Seed), bool> Passed = [];

    /// <summary>Asserts that no seed finds a violation, and that the seeds together hit every listed probe.</summary>
    /// <param name="run">The simulation to run for each seed.</param>
    /// <param name="seeds">The number of seeds in the long tier.</param>
    /// <param name="situations">The names of the probes. They are checked only if all seeds ran. In the long tier, all seeds must run.</param>
    public static void MustHold(this ClusterRun run, int seeds, params string[] situations)
    {
        var campaign = new Campaign();
        var allRan = Seeds.Run(seeds, seed =>
        {
            var report = run.Run(seed);
            campaign.Add(report);
            Passed[(run, seed)] = report.Wrong is null;
            return report.ThrowIfWrong();
        });
        TestContext.Current.TestOutputHelper?.WriteLine(campaign.Describe());
        if (allRan || Tier.IsLong)
        {
            Assert.True(allRan, "the long tier needs all seeds: unset COTERIE_SEED and COTERIE_SEEDS");
            Assert.DoesNotContain(situations, situation => campaign.Probes[situation] == 0);
        }
    }

    /// <summary>Asserts that every request succeeds in each seed of a run without faults.</summary>
    public static void MustSucceed(this ClusterRun run, int seeds, int requestsMin) => Seeds.Run(seeds, seed =>
    {
        var report = run.Run(seed);
        Assert.True(report.Wrong is null, report.Wrong);
        Assert.Equal(0, report.Failed);
        Assert.True(report.Succeeded > requestsMin, $"{report.Succeeded} requests");
        return report.Simulation;
    });

    /// <summary>Asserts that some seed fails with the mistake and passes without it. The long tier also runs all earlier seeds without it.</summary>
    /// <param name="mistaken">The run with the mistake.</param>
    /// <param name="asItShouldBe">The same run without the mistake.</param>
    /// <param name="seedsMax">The number of seeds within which the mistake must be found.</param>
    /// <param name="because">The violation's text must contain one of these.</param>
    public static void MustBeFound(this ClusterRun mistaken, ClusterRun asItShouldBe, int seedsMax, params string[] because) =>
        MustBeFound(mistaken, asItShouldBe, static _ => true, seedsMax, because);

    /// <summary>The same for the swarm, which leaves out the seeds that do not choose all of these features, faults and layouts.</summary>
    public static void MustBeFound(this SwarmRun mistaken, Enum[] traits, int seedsMax, params string[] because) =>
        MustBeFound(mistaken, new SwarmRun(), seed => new SwarmPlan(seed).HasAll(traits), seedsMax, because);

    private static void MustBeFound(ClusterRun mistaken, ClusterRun asItShouldBe, Func<ulong, bool> isTried, int seedsMax, string[] because)
    {
        string? wrong = null;
        var seed = KnownSeeds.Find(seedsMax, seed =>
        {
            if (!isTried(seed) || mistaken.Run(seed).Wrong is not { } violation)
            {
                return false;
            }

            // A mistake can also break other checks. Such a seed does not count, but it too must pass without the mistake.
            MustPass(asItShouldBe, seed);
            wrong = violation;
            return because.Any(reason => violation.Contains(reason, StringComparison.Ordinal));
        });
        Assert.True(seed is not null, $"not found in {seedsMax} seeds. {wrong}");
        TestContext.Current.TestOutputHelper?.WriteLine($"found by seed {seed}: {wrong!.Split('\n')[0]}");
        for (var earlier = 1UL; Tier.IsLong && earlier < seed; earlier++)
        {
            if (isTried(earlier))
            {
                MustPass(asItShouldBe, earlier);
            }
        }
    }

    private static void MustPass(ClusterRun run, ulong seed)
    {
        var wrong = Passed.GetValueOrDefault((run, seed)) ? null : run.Run(seed).Wrong;
        Assert.True(wrong is null, $"seed {seed} without the mistake: {wrong}");
        Passed[(run, seed)] = true;
    }
}
