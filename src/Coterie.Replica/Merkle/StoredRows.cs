using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Merkle;

/// <summary>
/// What trees read of the store: rows, never records, so that where leaves start, what is counted and what is sent are the same however a format lays rows out.
/// "Row" is also a static row, a header and a range tombstone here, as in docs/formats.md.
/// </summary>
internal static class StoredRows
{
    /// <summary>The rows with keys from <paramref name="lower"/> on and below <paramref name="upper"/>, in one consistent state. Dispose it.</summary>
    public static RowCursor Scan(IStorageEngine engine, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new(engine.Scan(StorageArea.Data, lower, upper, reverse: false), DataKey.RowOf);

    /// <summary>Appends the row with this key. False: there is none.</summary>
    /// <exception cref="StorageCorruptException">The bytes on disk are not what was written.</exception>
    public static bool TryGet(IStorageEngine engine, ReadOnlySpan<byte> key, IBufferWriter<byte> destination) =>
        engine.Get(StorageArea.Data, key, destination, cachedOnly: false) == GetResult.Found;
}
