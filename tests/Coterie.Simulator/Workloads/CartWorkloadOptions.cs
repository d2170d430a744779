namespace Coterie.Simulator.Workloads;

public sealed record CartWorkloadOptions
{
    public int Devices { get; init; } = 4;

    /// <summary>The number of carts. The even ones are written and read at QUORUM, and the odd ones at ONE.</summary>
    public int Carts { get; init; } = 8;

    /// <summary>The maximum pause between two actions of a device.</summary>
    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>The table's <c>conflicts</c> option.</summary>
    public string Conflicts { get; init; } = "add_wins";

    /// <summary>A planted mistake: a retry takes a new tag.</summary>
    public bool RetriesWithNewTags { get; init; }
}
