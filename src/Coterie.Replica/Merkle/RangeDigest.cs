using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Storage;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Hashes all of a replica's rows in some ranges, for tests with small tables. Unlike a Merkle tree, it reads every row and includes recent
/// writes.
/// </summary>
public static class RangeDigest
{
    public static UInt128 Of(IStorageEngine engine, StorageId table, IEnumerable<TokenSpan> spans)
    {
        var sum = UInt128.Zero;
        foreach (var range in spans.Select(span => KeyRange.OfTokens(table, span.Start, span.End)))
        {
            using var rows = StoredRows.Scan(engine, range.Lower, range.Upper);
            while (rows.MoveNext())
            {
                sum += EntryHash.TryOf(rows.Key, rows.Row, out var hash) ? hash : 0;
            }
        }

        return sum;
    }
}
