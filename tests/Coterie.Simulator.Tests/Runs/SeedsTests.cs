using System.Net;
using Coterie.Simulator.Kernel;
using Xunit.Sdk;

namespace Coterie.Simulator.Tests.Runs;

[Quick]
public sealed class SeedsTests
{
    [Fact]
    public void A_failing_seed_prints_the_command_that_reproduces_it()
    {
        var failure = Assert.Throws<FailException>(() => Seeds.Run(1, static _ => throw new InvalidOperationException("no quorum")));
        Assert.Contains("COTERIE_SEED=", failure.Message, StringComparison.Ordinal);
        Assert.Contains(
            "dotnet run --configuration Release --project tests/Coterie.Simulator.Tests -- -method \"*A_failing_seed_prints_the_command_that_reproduces_it\"",
            failure.Message, StringComparison.Ordinal);
        Assert.Contains("no quorum", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Diverging_runs_of_a_seed_are_caught_with_the_point_of_divergence()
    {
        var runs = 0;
        var failure = Assert.Throws<FailException>(() => Seeds.Run(1, seed => Ticking(seed, ++runs % 2 == 0), twice: true));
        Assert.Contains("they part before step", failure.Message, StringComparison.Ordinal);
        Assert.Contains("00:00:0", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_runs_of_a_seed_that_agree_pass() => Seeds.Run(1, static seed => Ticking(seed, false), twice: true);

    [Fact]
    public void The_search_returns_the_first_matching_seed()
    {
        Assert.Equal(7UL, KnownSeeds.Search(known: 1, 10, static seed => seed == 7));
        Assert.Null(KnownSeeds.Search(known: 1, 5, static seed => seed == 7));
    }

    [Theory]
    [InlineData(4UL, new ulong[] { 4 })]
    [InlineData(2UL, new ulong[] { 2, 1, 3 })]
    [InlineData(9UL, new ulong[] { 1, 2, 3 })]
    public void The_search_begins_with_the_known_seed_if_that_is_within_the_limit(ulong known, ulong[] expected)
    {
        var tried = new List<ulong>();
        var found = KnownSeeds.Search(known, 5, seed =>
        {
            tried.Add(seed);
            return seed >= 3;
        });
        Assert.Equal(expected, tried);
        Assert.Equal(expected[^1], found);
    }

    /// <summary>Simulates a process that sleeps in a loop. If <paramref name="hesitates"/> is set, one late sleep is longer.</summary>
    private static Simulator.Kernel.Simulation Ticking(ulong seed, bool hesitates)
    {
        var simulation = new Simulator.Kernel.Simulation(seed);
        var process = new SimulatedMachine(simulation, "n1", 1, IPAddress.Parse("10.0.0.1"), new SimulatedClock()).Start();
        process.Post(() => _ = Tick());
        simulation.RunFor(TimeSpan.FromSeconds(2));
        return simulation;

        async Task Tick()
        {
            for (var tick = 0; ; tick++)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(hesitates && tick == 1_000 ? 5 : 1), process.Time);
            }
        }
    }
}
