using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Ranges;

internal static class RowsInRange
{
    /// <summary>Whether the range is empty. Reads at most one key.</summary>
    public static bool HasNoRows(this IStorageEngine engine, KeyRange range)
    {
        using var rows = engine.ScanOnce(StorageArea.Data, range.Lower, range.Upper);
        return !rows.MoveNext();
    }
}
