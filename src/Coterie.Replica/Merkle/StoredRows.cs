using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Reads the store for Merkle trees as whole rows, never records, so that leaf boundaries, counts and transfers do not depend on the
/// storage layout. As in docs/formats.md, "row" includes static rows, headers and range tombstones.
/// </summary>
internal static class StoredRows
{
    /// <summary>Scans one snapshot from <paramref name="lower"/> to <paramref name="upper"/> (exclusive). Dispose the cursor.</summary>
    public static RowCursor Scan(IStorageReader store, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new(store.Scan(StorageArea.Data, lower, upper, reverse: false), DataKey.RowOf);

    /// <summary>Like <see cref="Scan"/>, but reads ahead, and leaves the clients' rows in the block cache.</summary>
    public static RowCursor ScanOnce(IStorageEngine engine, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new(engine.ScanOnce(StorageArea.Data, lower, upper), DataKey.RowOf);

    /// <summary>The same for a snapshot that is open already.</summary>
    public static RowCursor ScanOnce(IEngineSnapshot snapshot, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new(snapshot.ScanOnce(StorageArea.Data, lower, upper), DataKey.RowOf);

    /// <summary>Appends the row with this key to the destination. Returns false if there is none.</summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public static bool TryGet(IStorageReader store, ReadOnlySpan<byte> key, IBufferWriter<byte> destination) =>
        store.Get(StorageArea.Data, key, destination, cachedOnly: false) == GetResult.Found;
}
