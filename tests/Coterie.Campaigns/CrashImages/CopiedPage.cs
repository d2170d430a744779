using System.Buffers;
using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage;

namespace Coterie.Campaigns.CrashImages;

/// <summary>
/// A page of copied rows that is large enough to be ingested, with the mark that makes its Merkle leaf dirty. A crash may leave the
/// mark without the rows. It must never leave the rows without the mark, or only some of the rows.
/// </summary>
internal static class CopiedPage
{
    private const int Rows = 16;
    private const int ValueBytes = 100_000;

    private static readonly byte[] Mark = [3];
    private static readonly byte[] Row = NewRow();

    public static StorageBatch ToBatch()
    {
        var batch = new StorageBatch();
        for (var row = 0; row < Rows; row++)
        {
            batch.MergeSettled(StorageArea.Data, KeyOf(row), Row);
        }

        batch.Put(StorageArea.Trees, Mark, []);
        return batch;
    }

    /// <summary>
    /// Adds the entries that the store must have after a crash to the expected ones. If the page was not acknowledged, that depends
    /// on whether its first row and its mark are in the store.
    /// </summary>
    public static void Expect(
        IStorageEngine store, bool isAcknowledged, IDictionary<string, byte[]> data, IDictionary<string, byte[]> leaves)
    {
        var hasRows = isAcknowledged || Has(StorageArea.Data, KeyOf(0));
        for (var row = 0; hasRows && row < Rows; row++)
        {
            data[Convert.ToHexString(KeyOf(row))] = Row;
        }

        if (hasRows || Has(StorageArea.Trees, Mark))
        {
            leaves[Convert.ToHexString(Mark)] = [];
        }

        bool Has(StorageArea area, byte[] key) => store.Get(area, key, new ArrayBufferWriter<byte>(), cachedOnly: false) == GetResult.Found;
    }

    private static byte[] KeyOf(int row) => [.. Mark, (byte)row];

    private static byte[] NewRow()
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        var cell = new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(1), Value = new byte[ValueBytes] };
        writer.SimpleColumn(new ColumnId(1), cell);
        writer.Finish();
        return row.WrittenSpan.ToArray();
    }
}
