using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Runs;

/// <summary>Runs with deletes that last several times the short grace period, with node outages longer than that period.</summary>
public static class DeleteRuns
{
    private const int GraceSeconds = 60;

    private static readonly TimeSpan Long = TimeSpan.FromSeconds(3 * GraceSeconds);

    private static readonly FaultOptions Absences = new()
    {
        Kill = 1,
        Vanish = 1,
        KillAll = 0,
        Away = 4,
        AwayMin = TimeSpan.FromSeconds(GraceSeconds / 2),
        AwayMax = TimeSpan.FromSeconds(2 * GraceSeconds),
        PauseMax = TimeSpan.FromSeconds(6),
    };

    public static RowRun Rows { get; } = new()
    {
        Workload = new() { GraceSeconds = GraceSeconds, Clients = 3, Rows = 16, ThinkTime = TimeSpan.FromMilliseconds(150) },
        Faults = Absences,
        Span = Long,
        Settling = TimeSpan.FromSeconds(2 * GraceSeconds),
    };

    /// <summary>
    /// Tombstones are swept under client load. Nodes assume that clocks agree within seconds, so a tombstone can be purged after 90 seconds instead of half
    /// an hour. Clock steps and client waits stay within the assumed skew, because the guarantees do not hold beyond it.
    /// </summary>
    public static RowRun SweptRows { get; } = Rows with
    {
        Cluster = new() { Configure = Hurried.Repair, WatchesHorizons = true },

        // Use enough rows that most stay untouched for longer than a tombstone lives, so newer writes do not hide a resurrected value.
        Workload = new() { GraceSeconds = GraceSeconds, Clients = 3, Partitions = 60, Rows = 8, PageSizeMax = 60, ThinkTime = TimeSpan.FromMilliseconds(250) },
        Faults = Absences with
        {
            ClockStep = 0, FreezeClock = 0, NoSpace = 0, FailSync = 0, Repair = 16,
            Away = 1, AwayMin = TimeSpan.FromSeconds(GraceSeconds), AwayMax = TimeSpan.FromSeconds(3 * GraceSeconds),
        },
        Span = TimeSpan.FromSeconds(6 * GraceSeconds),
    };

    /// <summary>Like SweptRows, but a non-replica coordinator may be down with its hints while the replicas sweep.</summary>
    public static RowRun SweptRowsFiveNodes { get; } = SweptRows with { Cluster = SweptRows.Cluster with { Nodes = 5 } };

    public static CollectionRun Elements { get; } = new()
    {
        Workload = new() { GraceSeconds = GraceSeconds, Clients = 3, ThinkTime = TimeSpan.FromMilliseconds(150) },
        Faults = Absences,
        Span = Long,
        Settling = TimeSpan.FromSeconds(2 * GraceSeconds),
    };
}
