using System.Collections.Concurrent;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm;
using Coterie.Simulator.Swarm.Past;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>Assertions that run a simulation over several seeds.</summary>
internal static class Expectations
{
    /// <summary>The seeds within which each stressed fault must happen, for a test that names fewer.</summary>
    private const int SeedsForFaults = 10;

    /// <summary>The seeds that have passed in this process. A run is deterministic, so the mistakes planted in it can share one run without them.</summary>
    private static readonly ConcurrentDictionary<(ClusterRun Run, ulong Seed), bool> Passed = [];

    /// <summary>
    /// Asserts that no seed finds a violation, and that the run's faults happen. The first two tiers run seed 1, and further seeds until
    /// each fault has happened that the run stresses, or that is listed as a situation. The long tier runs all seeds, and needs all
    /// listed situations.
    /// </summary>
    /// <param name="run">The simulation to run for each seed.</param>
    /// <param name="seeds">The number of seeds in the long tier.</param>
    /// <param name="situations">The names of probes. Those of faults begin with "fault: ".</param>
    public static void MustHold(this ClusterRun run, int seeds, params string[] situations) =>
        MustHold(run, Tier.Count(1, seeds), seeds, situations);

    /// <summary>The same, but all seeds run in every tier, and so all situations are needed.</summary>
    public static void MustHoldInAll(this ClusterRun run, int seeds, params string[] situations) => MustHold(run, seeds, seeds, situations);

    /// <summary>Asserts that every request succeeds in each seed of a run without faults.</summary>
    public static void MustSucceed(this ClusterRun run, int seeds, int requestsMin) => Seeds.Run(seeds, seed =>
    {
        var report = run.Run(seed);
        Assert.True(report.Wrong is null, report.Wrong);
        Assert.Equal(0, report.Failed);
        Assert.True(report.Succeeded > requestsMin, $"{report.Succeeded} requests");
        return report.Simulation;
    });

    /// <summary>
    /// Asserts that some seed fails with the mistake and passes without it. The long tier also runs all earlier seeds without it. The
    /// integration tier runs only <see cref="Rotation">a share</see> of these tests.
    /// </summary>
    /// <param name="mistaken">The run with the mistake.</param>
    /// <param name="asItShouldBe">The same run without the mistake.</param>
    /// <param name="seedsMax">The number of seeds within which the mistake must be found.</param>
    /// <param name="because">The violation's text must contain one of these.</param>
    public static void MustBeFound(this ClusterRun mistaken, ClusterRun asItShouldBe, int seedsMax, params string[] because) =>
        MustBeFound(mistaken, asItShouldBe, static _ => true, seedsMax, because);

    /// <summary>
    /// The same for the swarm, which leaves out the seeds that do not choose all of these features, faults and layouts. To save time, the
    /// runs also leave out their other features and their past.
    /// </summary>
    public static void MustBeFound(this SwarmRun mistaken, Enum[] traits, int seedsMax, params string[] because)
    {
        var reduction = new Reduction([.. SwarmPlan.Traits.Where(static trait => trait is Feature or PastEvent).Except(traits)], 0);
        var (with, without) = (mistaken with { Reduction = reduction }, new SwarmRun { Reduction = reduction });
        MustBeFound(with, without, seed => new SwarmPlan(seed).HasAll(traits), seedsMax, because);
    }

    private static void MustHold(ClusterRun run, int seedsMin, int seedsMax, string[] situations)
    {
        var (campaign, stressed) = (new Campaign(), new ConcurrentDictionary<FaultKind, bool>());
        var counted = new ConcurrentDictionary<ulong, bool>();
        var wanted = seedsMin == seedsMax
            ? situations
            : Array.FindAll(situations, static name => name.StartsWith("fault: ", StringComparison.Ordinal));
        var areUsual = Seeds.Run(seedsMin, Math.Max(seedsMax, SeedsForFaults), IsEnough, run: seed =>
        {
            var report = run.Run(seed);

            // The long tier runs some seeds twice.
            if (counted.TryAdd(seed, true))
            {
                campaign.Add(report);
            }

            foreach (var (kind, wasInjected) in report.Stressed)
            {
                stressed.AddOrUpdate(kind, wasInjected, (_, earlier) => earlier || wasInjected);
            }

            Passed[(run, seed)] = report.Wrong is null;
            return report.ThrowIfWrong();
        });
        TestContext.Current.TestOutputHelper?.WriteLine(campaign.Describe());
        Assert.True(areUsual || !Tier.IsLong, "the long tier needs all seeds: unset COTERIE_SEED and COTERIE_SEEDS");
        Assert.True(!areUsual || Missing().Count == 0, $"not in {campaign.Seeds} seeds: {string.Join("; ", Missing())}");

        bool IsEnough() => Missing().Count == 0 || (campaign.Seeds >= seedsMax && stressed.Values.All(static wasInjected => wasInjected));

        List<string> Missing() =>
            [.. wanted.Where(name => campaign.Probes[name] == 0), .. from one in stressed where !one.Value select $"{one.Key}"];
    }

    private static void MustBeFound(ClusterRun mistaken, ClusterRun asItShouldBe, Func<ulong, bool> isTried, int seedsMax, string[] because)
    {
        Rotation.SkipUnlessDue();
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
