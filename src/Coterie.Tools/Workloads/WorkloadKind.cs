namespace Coterie.Tools.Workloads;

/// <summary>The workloads whose writes can be verified afterwards.</summary>
public enum WorkloadKind
{
    /// <summary>Each write inserts a new row.</summary>
    Plain,

    /// <summary>Shopping carts: elements of sets and maps are added and removed through different nodes.</summary>
    Carts,

    /// <summary>Time series: events with a TTL are appended by device and day, and read by time range.</summary>
    Events,
}

public static class Workload
{
    /// <param name="table">The table's name, qualified with its keyspace.</param>
    /// <param name="nodes">The number of nodes that coordinate the writes.</param>
    public static IWorkload Create(WorkloadKind kind, string table, int nodes) => kind switch
    {
        WorkloadKind.Carts => new CartsWorkload(table, nodes),
        WorkloadKind.Events => new EventsWorkload(table, TimeProvider.System),
        _ => new PlainWorkload(table),
    };
}
