using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Swarm;

namespace Coterie.Simulator.Tests.Swarm;

public sealed class ShrinkerTests
{
    private static readonly Enum[] Traits = [Feature.Carts, Feature.Counters, Feature.Rows, .. Enum.GetValues<FaultKind>().Cast<Enum>()];

    [Fact]
    [Quick]
    public void Only_the_traits_and_the_time_that_the_failure_needs_are_left()
    {
        Enum[] needed = [Feature.Counters, FaultKind.Leave];
        var shrinker = new Shrinker(reduction => reduction.Without.Intersect(needed).Any() || reduction.Halvings > 3
            ? null
            : $"Counters: key {reduction.Without.Length} is too low on n{reduction.Halvings}");

        var (smallest, violation) = shrinker.Shrink(Traits, "Counters: key 99 is too low on n1\n--- log");
        Assert.Equal(needed, Traits.Except(smallest.Without));
        Assert.Equal((3, $"Counters: key {Traits.Length - 2} is too low on n3"), (smallest.Halvings, violation));
    }

    [Fact]
    [Quick]
    public void A_plan_that_fails_another_check_is_not_taken()
    {
        var (smallest, _) = new Shrinker(static _ => "Counters: key 1 is too high").Shrink(Traits, "Counters: key 1 is too low");
        Assert.True(smallest.IsNone);
    }

    [Fact]
    [Quick]
    public void The_search_ends_after_its_number_of_runs()
    {
        var runs = 0;
        new Shrinker(_ => $"another failure {runs++}", runsMax: 5).Shrink(Traits, "a failure");
        Assert.Equal(5, runs);
    }

    [Fact]
    [Long]
    public void A_planted_mistake_shrinks_to_its_feature()
    {
        var run = new SwarmRun { Cluster = new() { FeedCoordinators = RecordsBeforeRows.Plant } };
        Enum[] traits = [Feature.Projection, Layout.OneDatacenter, Layout.ThreeCopies, Layout.WithoutHints];
        var (seed, violation) = Enumerable.Range(1, 3000).Select(static seed => (ulong)seed).Where(seed => run.PlanOf(seed).HasAll(traits))
            .Select(seed => (seed, run.Run(seed).Wrong)).First(static one => one.Wrong is not null);

        var (smallest, found) = run.Shrink(seed, violation!);
        TestContext.Current.TestOutputHelper!.WriteLine($"{run.PlanOf(seed)}\n{smallest.Reduction.Halvings}\n{smallest.PlanOf(seed)}");
        Assert.Contains(Feature.Projection, smallest.PlanOf(seed).Features);
        Assert.InRange(smallest.PlanOf(seed).Optional.Count, 1, run.PlanOf(seed).Optional.Count / 2);
        Assert.Equal(Shrinker.CheckOf(found), Shrinker.CheckOf(smallest.Run(seed).Wrong!));
    }
}
