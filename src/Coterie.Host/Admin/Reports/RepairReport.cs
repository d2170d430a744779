namespace Coterie.Host.Admin;

/// <summary>The body of a POST to <c>/repair</c>: the node immediately repairs the replica pairs that it is responsible for comparing.</summary>
/// <param name="Keyspace">The keyspace to repair, or null for all.</param>
/// <param name="Table">The table to repair, or null for all tables of the keyspace.</param>
/// <param name="DryRun">True to compare without repairing.</param>
public sealed record RepairRequest(string? Keyspace = null, string? Table = null, bool DryRun = false);

/// <summary>The response to a POST to <c>/repair</c>: the id to poll at <c>/repair/ID</c>.</summary>
public sealed record RepairBegun(string Id);

/// <summary>A repair's progress: the response to a GET of <c>/repair/ID</c>.</summary>
/// <param name="Parts">The number of comparisons, one per replica pair, table and replica group; -1 until known.</param>
/// <param name="PartsDone">The number of comparisons that have finished.</param>
public sealed record RepairProgress(
    string Id, string? Keyspace, string? Table, bool DryRun, bool Done, int Parts, int PartsDone, IReadOnlyList<RepairPeer> Peers);

/// <summary>The results of comparing one table with one other replica.</summary>
/// <param name="Failure">Why part of the comparison failed, or null if none did.</param>
public sealed record RepairPeer(
    string Keyspace,
    string Table,
    string Peer,
    long RangesCompared,
    long RowsRead,
    long RowsDifferent,
    long RowsSent,
    long BytesSent,
    double Seconds,
    string? Failure);
