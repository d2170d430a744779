using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Swarm;

/// <summary>The pairs of feature, fault and layout that no seed chooses together. docs/simulation.md gives the reason for each.</summary>
public static class Exclusions
{
    private static readonly (Enum[] Ones, Enum[] Others)[] Rules =
    [
        ([FaultKind.CutDatacenter], [Layout.OneDatacenter]),
        ([FaultKind.ChangeRack], [Layout.OneRack]),
        ([FaultKind.ClockAhead], [Layout.ClocksApart]),
        ([Feature.WritesAtOne, Feature.WritesAtAny], [FaultKind.LoseStore, FaultKind.OldDisk, FaultKind.Remove]),
        ([Feature.WritesAtAll], [FaultKind.OldDisk, FaultKind.Remove]),
        ([Feature.SweptRows], [FaultKind.ClockStep, FaultKind.FreezeClock, FaultKind.ClockAhead, Layout.ClocksApart]),
    ];

    public static IReadOnlySet<Pair> Pairs { get; } =
        Rules.SelectMany(static rule => rule.Ones.SelectMany(one => rule.Others.Select(other => new Pair(one, other)))).ToHashSet();

    /// <summary>Whether a trait may be added to those that are already chosen.</summary>
    public static bool Allow(Enum trait, IEnumerable<Enum> chosen) =>
        !chosen.Any(other => Pairs.Contains(new(trait, other)) || Pairs.Contains(new(other, trait)));
}
