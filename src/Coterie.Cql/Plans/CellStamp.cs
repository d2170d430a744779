using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>What all cells of one statement share: when they were written, and when they expire.</summary>
/// <param name="expiresAtSeconds">Only where there is a time to live.</param>
internal readonly struct CellStamp(WriteTimestamp timestamp, FormationTime formed, int timeToLiveSeconds, long expiresAtSeconds)
{
    public WriteTimestamp Timestamp { get; } = timestamp;

    public FormationTime Formed { get; } = formed;

    /// <summary>The time by which the elements have expired that the statement looks at.</summary>
    public long NowSeconds { get; init; } = formed.Milliseconds / 1000;

    public bool IsConditional { get; init; }

    public Deletion Deletion => new(Timestamp, Formed);

    /// <summary>Of a partition or a range of rows. In a conditional write it spares what the write's other statements put there, as in Cassandra.</summary>
    public Deletion RangeDeletion => IsConditional ? DeletionBefore : Deletion;

    /// <summary>Deletes what was written before this statement but nothing that it writes itself: one microsecond earlier, as in Cassandra.</summary>
    public Deletion DeletionBefore => new(new WriteTimestamp(Timestamp.Microseconds - 1), Formed);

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

    public Cell Tombstone() => new() { Kind = CellKind.Tombstone, Timestamp = Timestamp, Formed = Formed };
}
