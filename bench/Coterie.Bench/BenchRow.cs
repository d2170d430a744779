using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Bench;

/// <summary>A pending write of one row with 100 random bytes.</summary>
internal sealed class BenchRow : IPendingWrite
{
    private readonly ArrayBufferWriter<byte> _key = new(64);
    private readonly ArrayBufferWriter<byte> _row = new(160);
    private readonly DateTimeOffset? _expiry;
    private readonly SemaphoreSlim _free;

    /// <param name="expiry">Null if the row does not expire.</param>
    /// <param name="free">The semaphore to release when the write has ended.</param>
    public BenchRow(Random random, DateTimeOffset? expiry, SemaphoreSlim free)
    {
        (_expiry, _free) = (expiry, free);
        Span<byte> partition = stackalloc byte[16];
        random.NextBytes(partition);
        DataKey.WritePartition(new StorageId(1), Partitioner.TokenOf(partition), partition, _key);
        EntryKey.BeginRow(_key);
        Span<byte> value = stackalloc byte[100];
        random.NextBytes(value);
        var timestamp = new WriteTimestamp(BinaryPrimitives.ReadInt32LittleEndian(value));
        var writer = new RowWriter(_row);
        writer.SimpleColumn(new ColumnId(1), expiry is { } at
            ? new Cell { Kind = CellKind.Expiring, Timestamp = timestamp, ExpiresAtSeconds = at.ToUnixTimeSeconds(), TtlSeconds = 5, Value = value }
            : new Cell { Kind = CellKind.Plain, Timestamp = timestamp, Value = value });
        writer.Finish();
    }

    public int Bytes => _key.WrittenCount + _row.WrittenCount;

    public void AppendTo(StorageBatch batch)
    {
        batch.NoteCreated(_expiry?.ToUnixTimeMilliseconds() ?? long.MaxValue);
        batch.Merge(StorageArea.Data, _key.WrittenSpan, _row.WrittenSpan);
    }

    public void Completed(WriteResult result) => _free.Release();
}
