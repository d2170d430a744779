using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Swarm;

namespace Coterie.Simulator.Tests.Swarm;

[Quick]
public sealed partial class SwarmPlanTests
{
    [Fact]
    public void Seeds_choose_every_pair_but_the_excluded_ones()
    {
        var plans = Enumerable.Range(1, 3000).Select(static seed => new SwarmPlan((ulong)seed));
        var chosen = plans.SelectMany(static plan => Pair.Of(plan.Features, plan.Faults, plan.Layouts)).ToHashSet();
        Assert.Equal(Names(Exclusions.Pairs), Names(Pair.All.Except(chosen)));
    }

    [Fact]
    public void The_manual_gives_a_reason_for_exactly_the_excluded_pairs()
    {
        var table = Page().SkipWhile(static line => line != "| these | never occur with | because |").Skip(2);
        var rows = table.TakeWhile(static line => line.StartsWith('|')).Select(static line => line.Split('|')).ToList();
        Assert.All(rows, static cells => Assert.False(string.IsNullOrWhiteSpace(cells[3])));
        Assert.Equal(
            Names(Exclusions.Pairs),
            Names(from cells in rows from one in TraitsIn(cells[1]) from other in TraitsIn(cells[2]) select new Pair(one, other)));
    }

    [Fact]
    public void No_two_traits_have_the_same_name() => Assert.Distinct(SwarmPlan.Traits.Select(static trait => trait.ToString()));

    [Fact]
    public void Coverage_names_the_partners_that_were_met_or_those_that_were_not()
    {
        var coverage = new PairCoverage();
        coverage.Add(Pair.Of([Feature.Carts], [FaultKind.Kill], [Layout.OneCopy]));
        coverage.Add(Pair.Of([], [FaultKind.Cut], Enum.GetValues<Layout>().Except([Layout.OneRack])));
        var lines = coverage.Describe().Select(static line => line.Split(' ', 2, StringSplitOptions.TrimEntries));
        var partners = lines.ToDictionary(static parts => parts[0], static parts => parts[1]);
        Assert.Equal(("with Kill, OneCopy", "with all but OneRack", "with none"), (partners["Carts"], partners["Cut"], partners["Rows"]));
    }

    private static List<string> Names(IEnumerable<Pair> pairs) => [.. pairs.Select(static pair => $"{pair}").Order(StringComparer.Ordinal)];

    private static IEnumerable<Enum> TraitsIn(string cell) =>
        Quoted().Matches(cell).Select(static match => SwarmPlan.Traits.Single(trait => trait.ToString() == match.Groups[1].Value));

    private static string[] Page([CallerFilePath] string here = "") =>
        File.ReadAllLines(Path.Combine(Path.GetDirectoryName(here)!, "../../../docs/simulation.md"));

    [GeneratedRegex(@"`(\w+)`")]
    private static partial Regex Quoted();
}
