using Coterie.Model.Time;

namespace Coterie.Model.Rows;

/// <summary>
/// A tombstone for a partition, range, row or collection. It shadows data written at or before <see cref="Timestamp"/>. The later timestamp
/// wins, then the later creation time: a total order, so the order of merging does not matter.
/// </summary>
public readonly record struct Deletion(WriteTimestamp Timestamp, CreationTime Created) : IComparable<Deletion>
{
    public static Deletion None => new(WriteTimestamp.None, default);

    public bool IsNone => Timestamp == WriteTimestamp.None;

    public bool Shadows(WriteTimestamp written) => written.Microseconds <= Timestamp.Microseconds;

    public int CompareTo(Deletion other)
    {
        var byTimestamp = Timestamp.CompareTo(other.Timestamp);
        return byTimestamp != 0 ? byTimestamp : Created.CompareTo(other.Created);
    }

    public static Deletion Later(Deletion left, Deletion right) => left.CompareTo(right) >= 0 ? left : right;
}
