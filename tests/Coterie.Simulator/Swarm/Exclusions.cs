using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Swarm;

/// <summary>The pairs of feature, fault and layout that no seed chooses together. docs/simulation.md gives the reason for each.</summary>
public static class Exclusions
{
    private static readonly (Enum[] Ones, Enum[] Others)[] Rules =
    [
        ([FaultKind.CutDatacenter, FaultKind.AlterDatacenters], [Layout.OneDatacenter, Layout.SharedMachines]),
        ([FaultKind.ChangeRack], [Layout.OneRack, Layout.SharedMachines]),
        ([FaultKind.ClockAhead, FaultKind.WrongClock], [Layout.ClocksApart]),
        ([FaultKind.FailSync], [Layout.PeriodicSync]),
        (
            [Feature.WritesAtOne, Feature.WritesAtAny, Feature.EventualItems],
            [FaultKind.LoseStore, FaultKind.BadBlock, FaultKind.OldDisk, FaultKind.Remove, Layout.PeriodicSync]),
        ([Feature.WritesAtAll], [FaultKind.OldDisk, FaultKind.Remove]),
        (
            [Feature.SweptRows, Feature.ExpiringRows, Feature.MaxTtl],
            [FaultKind.ClockStep, FaultKind.FreezeClock, Layout.ClocksApart]),
    ];

    public static IReadOnlySet<Pair> Pairs { get; } =
        Rules.SelectMany(static rule => rule.Ones.SelectMany(one => rule.Others.Select(other => new Pair(one, other)))).ToHashSet();

    /// <summary>Whether a trait may be added to those that are already chosen.</summary>
    public static bool Allow(Enum trait, IEnumerable<Enum> chosen) =>
        !chosen.Any(other => Pairs.Contains(new(trait, other)) || Pairs.Contains(new(other, trait)));
}
