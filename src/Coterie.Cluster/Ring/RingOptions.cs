namespace Coterie.Cluster.Ring;

public sealed record RingOptions
{
    /// <summary>How often to check whether a range move should start or advance.</summary>
    public TimeSpan CheckInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a ring change waits for further joins and leaves, so that the data moves only once for all of them.</summary>
    public TimeSpan GatherFor { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The minimum duration of a step. It must exceed the time for which earlier messages can be in flight.</summary>
    public TimeSpan StepMin { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long a replica may be unreachable in the joint state before the move goes back one step.</summary>
    /// <remarks>Also the time that drivers, and then peers, get to notice that a node has left.</remarks>
    public TimeSpan MaxWait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a range move waits for an unreachable member before the other ranges proceed. Longer than a restart takes.</summary>
    public TimeSpan AbsenceMax { get; init; } = TimeSpan.FromSeconds(30);
}
