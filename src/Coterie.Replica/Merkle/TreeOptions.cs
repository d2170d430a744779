// The name and namespace are released, as the type of HostOptions.Trees.
namespace Coterie.Replica.Trees;

public sealed record TreeOptions
{
    /// <summary>The number of entries per second that a node reads to keep its Merkle trees current.</summary>
    public int RowsPerSecond { get; init; } = 50_000;

    /// <summary>
    /// The number of entries per second that a node rereads to verify and count leaves; 0 disables this. At 500, a million
    /// entries take half an hour, and 300 million a week.
    /// </summary>
    public int CleanRowsPerSecond { get; init; } = 500;

    /// <summary>The minimum interval between two verification passes over all leaves.</summary>
    public TimeSpan CleanPassMin { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The interval between checks for leaves to read while there is work.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval after a check that found no work.</summary>
    public TimeSpan RestInterval { get; init; } = TimeSpan.FromSeconds(1);
}
