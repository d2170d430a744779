namespace Coterie.Replica.Outliers;

/// <summary>A hot or huge partition, or a read that skipped many deleted rows.</summary>
/// <param name="Key">The partition key as text; empty for a read of several partitions.</param>
/// <param name="Value">Requests per second, bytes, or deleted rows, depending on the kind of outlier.</param>
/// <param name="Share">A hot partition's share of the node's requests, from 0 to 1; otherwise 0.</param>
public sealed record Outlier(string Keyspace, string Table, string Key, long Value, double Share, DateTimeOffset SeenAt);
