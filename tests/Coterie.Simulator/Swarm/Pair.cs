using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Swarm;

/// <summary>A feature with a fault, a feature with a layout, or a fault with a layout, in that order.</summary>
public readonly record struct Pair(Enum One, Enum Other)
{
    public static IReadOnlyList<Pair> All { get; } = Of(Enum.GetValues<Feature>(), Enum.GetValues<FaultKind>(), Enum.GetValues<Layout>());

    public static IReadOnlyList<Pair> Of(IEnumerable<Feature> features, IEnumerable<FaultKind> faults, IEnumerable<Layout> layouts)
    {
        Enum[][] kinds = [[.. features], [.. faults], [.. layouts]];
        return
        [
            .. from kind in Enumerable.Range(0, kinds.Length)
               from one in kinds[kind]
               from other in kinds.Skip(kind + 1).SelectMany(static later => later)
               select new Pair(one, other),
        ];
    }

    public override string ToString() => $"{One} with {Other}";
}
