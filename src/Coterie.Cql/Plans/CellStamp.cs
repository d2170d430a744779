using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>The timestamp and expiry that all cells of one statement share.</summary>
/// <param name="expiresAtSeconds">Used only if there is a TTL.</param>
internal readonly struct CellStamp(WriteTimestamp timestamp, CreationTime created, int timeToLiveSeconds, long expiresAtSeconds)
{
    public WriteTimestamp Timestamp { get; } = timestamp;

    public CreationTime Created { get; } = created;

    /// <summary>The time used to decide whether existing elements have expired.</summary>
    public long NowSeconds { get; init; } = created.Milliseconds / 1000;

    /// <summary>The creation time in tombstones. In a table that sweeps early it is postdated, so that they are kept longer.</summary>
    public CreationTime TombstoneDate { get; init; } = created;

    /// <inheritdoc cref="StampContext.Writer"/>
    public long Writer { get; init; }

    public Deletion Deletion => new(Timestamp, TombstoneDate);

    /// <summary>A deletion one microsecond earlier, as in Cassandra: it covers older data, but not this statement's writes.</summary>
    public Deletion DeletionBefore => new(new WriteTimestamp(Timestamp.Microseconds - 1), TombstoneDate);

    public Cell Live(ReadOnlySpan<byte> value) => timeToLiveSeconds == 0
        ? new Cell { Kind = CellKind.Plain, Timestamp = Timestamp, Value = value }
        : new Cell
        {
            Kind = CellKind.Expiring,
            Timestamp = Timestamp,
            Value = value,
            TtlSeconds = timeToLiveSeconds,
            ExpiresAtSeconds = expiresAtSeconds,
        };

    public Cell Tombstone() => new() { Kind = CellKind.Tombstone, Timestamp = Timestamp, Created = TombstoneDate };
}
