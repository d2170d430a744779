using System.Buffers;
using System.Text;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Bench;

/// <summary>A pending write of one event for each device, with a key of 16 bytes and a value of about 100.</summary>
/// <param name="isText">Whether the values are JSON, instead of random bytes.</param>
internal sealed class EventBurst(CreationTime now, int timeToLiveSeconds, bool isText) : IPendingWrite
{
    public const int Devices = 1_000;

    private readonly TaskCompletionSource<WriteResult> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Random _random = new(now.GetHashCode());

    public int Bytes => Devices * 160;

    public async Task WriteAsync(StorageWriter writer)
    {
        if (!writer.TryEnqueue(this) || await _done.Task != WriteResult.Durable)
        {
            throw new InvalidOperationException("The writer refused the events.");
        }
    }

    public void AppendTo(StorageBatch batch)
    {
        var (key, row) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        batch.NoteCreated(now.Milliseconds);
        for (long device = 0; device < Devices; device++)
        {
            var (partition, timestamp) = (BitConverter.GetBytes(device), (now.Milliseconds * 1000) + _random.Next(1000));
            DataKey.WritePartition(new StorageId(1), Partitioner.TokenOf(partition), partition, key);
            EntryKey.BeginRow(key);
            key.WriteUInt128(new UInt128((ulong)~timestamp, 0));
            var marker = new Cell
            {
                Kind = CellKind.Expiring,
                Timestamp = new WriteTimestamp(timestamp),
                ExpiresAtSeconds = (now.Milliseconds / 1000) + timeToLiveSeconds,
                TtlSeconds = timeToLiveSeconds,
            };
            var writer = new RowWriter(row);
            writer.Marker(marker);
            writer.SimpleColumn(new ColumnId(1), marker with { Value = isText ? Text() : Noise() });
            writer.Finish();
            batch.Merge(StorageArea.Data, key.WrittenSpan, row.WrittenSpan);
            key.ResetWrittenCount();
            row.ResetWrittenCount();
        }
    }

    public void Completed(WriteResult result) => _done.SetResult(result);

    private byte[] Text() => Encoding.UTF8.GetBytes(
        $$"""{"kind":"view","user":{{_random.Next(1_000_000)}},"page":"/items/{{_random.Next(10_000)}}","status":200,"""
        + $$""" "ms":{{_random.Next(500)}},"trace":"{{_random.NextInt64():x16}}"}""");

    private byte[] Noise()
    {
        var value = new byte[100];
        _random.NextBytes(value);
        return value;
    }
}
