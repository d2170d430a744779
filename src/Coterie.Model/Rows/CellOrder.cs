namespace Coterie.Model.Rows;

/// <summary>
/// The total order of cells: timestamp; then tombstone over expiring over plain; then later expiry (for tombstones, later creation time);
/// then larger TTL; then larger bytes. Taking the maximum is therefore commutative, associative and idempotent. Timestamps and ties work as
/// in Cassandra, so the same writes give the same result in both.
/// </summary>
public static class CellOrder
{
    public static int Compare(in Cell left, in Cell right)
    {
        var byTimestamp = left.Timestamp.CompareTo(right.Timestamp);
        if (byTimestamp != 0)
        {
            return byTimestamp;
        }

        if (left.Kind != right.Kind)
        {
            return left.Kind > right.Kind ? 1 : -1;
        }

        var byKind = left.Kind switch
        {
            CellKind.Expiring => CompareExpiries(left, right),
            CellKind.Tombstone => left.Created.CompareTo(right.Created),
            _ => 0,
        };
        return byKind != 0 ? byKind : left.Value.SequenceCompareTo(right.Value);
    }

    private static int CompareExpiries(in Cell left, in Cell right)
    {
        var byExpiry = left.ExpiresAtSeconds.CompareTo(right.ExpiresAtSeconds);
        return byExpiry != 0 ? byExpiry : left.TtlSeconds.CompareTo(right.TtlSeconds);
    }
}
