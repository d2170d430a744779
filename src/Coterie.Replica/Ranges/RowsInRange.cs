using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Ranges;

internal static class RowsInRange
{
    /// <summary>Whether the range is empty. Reads at most one key. Damaged bytes count as rows, so that the caller deletes them.</summary>
    public static bool HasNoRows(this IStorageEngine engine, KeyRange range)
    {
        try
        {
            using var rows = engine.ScanOnce(StorageArea.Data, range.Lower, range.Upper);
            return !rows.MoveNext();
        }
        catch (StorageCorruptException)
        {
            return false;
        }
    }
}
