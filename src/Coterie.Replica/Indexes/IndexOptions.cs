namespace Coterie.Replica.Indexes;

public sealed record IndexOptions
{
    /// <summary>The number of rows per second that a node reads to build an index.</summary>
    public int RowsPerSecond { get; init; } = 100_000;

    /// <summary>The minimum number of new entries before an index is swept.</summary>
    public long SweptEntriesMin { get; init; } = 4_096;

    /// <summary>The interval between maintenance steps while there is work.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval after a maintenance step that found no work.</summary>
    public TimeSpan RestInterval { get; init; } = TimeSpan.FromSeconds(1);
}
