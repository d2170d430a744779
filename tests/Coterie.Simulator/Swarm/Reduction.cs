using System.Collections.Immutable;

namespace Coterie.Simulator.Swarm;

/// <summary>The parts that are removed from a seed's <see cref="SwarmPlan"/> to minimize a failing run.</summary>
/// <param name="Without">The features, faults and events of the past that do not occur.</param>
/// <param name="Halvings">How many times the duration of the faults is halved.</param>
public sealed record Reduction(ImmutableArray<Enum> Without, int Halvings)
{
    /// <summary>The shortest runs still have about a second of faults.</summary>
    public const int HalvingsMax = 5;

    public static Reduction None { get; } = new([], 0);

    public bool IsNone => Without.IsEmpty && Halvings == 0;

    public TimeSpan Shorten(TimeSpan span) => span / (1 << Halvings);
}
