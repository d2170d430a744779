using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using Coterie.Cluster.Clocks;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Deletes;

/// <summary>Frees the space of dropped columns by writing tombstones over their cells, which are then swept as usual. Each replica does this for its own rows.
/// Column ids are never reused, so no readable data is affected.</summary>
/// <remarks>One pass runs soon after the drop. A second pass, a day later, catches cells from hints or from clients unaware of the drop. Leader-based tables
/// are skipped, since their rows change only through the Raft log.</remarks>
public sealed class DroppedColumns(IStorageEngine engine, IStorageWriter writer, LiveTables tables, TimeProvider time, ILogger<DroppedColumns> logger) : BackgroundLoop
{
    /// <summary>The delay between dropping a column and the first pass, long enough for every node to learn of the drop.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Again = TimeSpan.FromDays(1);

    /// <summary>The pause between steps, which gives other reads priority.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Per storage id: the highest cleaned column id (2 bytes) and the second pass's due time (8 bytes, ms; 0 if done).</summary>
    private readonly LocalArea _done = new(engine, writer, "dropped/");

    /// <summary>Checks all tables once, and runs the passes that are due.</summary>
    internal async Task StepAsync()
    {
        var now = time.GetConfirmedNow();
        foreach (var table in tables.WithDroppedColumns())
        {
            var greatest = table.Dropped.Values.Max(static column => column.Id.Value);
            var key = table.StorageId.Value.ToString("x8", CultureInfo.InvariantCulture);
            var (done, due) = Read(_done.Get(key));
            var isFirst = greatest > done;
            if (isFirst ? table.Dropped.Values.Max(static column => column.DroppedAt) + Grace > now : due == 0 || due > now.ToUnixTimeMilliseconds())
            {
                continue;
            }

            if (await DeleteAsync(table) is { } deleted)
            {
                await _done.PutAsync(key, Written(greatest, isFirst ? (now + Again).ToUnixTimeMilliseconds() : 0));
                ReplicaLog.DroppedColumnsDeleted(logger, table.Keyspace, table.Name, deleted);
            }
        }
    }

    public StepSizes Steps { get; init; } = StepSizes.Default;

    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(time.UntilNext(Grace), time, Stopping);
            try
            {
                await StepAsync();
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                // No disk error ends the loop: the remaining cells only take up space, and the pass is retried.
                ReplicaLog.DroppedColumnsLeft(logger, exception);
            }
        }
    }

    /// <returns>The number of rows with cells to delete; null if the pass could not be completed.</returns>
    private async Task<long?> DeleteAsync(TableSchema table)
    {
        var deleted = 0L;
        byte[]? next = KeyRange.Of(table.StorageId).Lower;
        while (next is not null)
        {
            Stopping.ThrowIfCancellationRequested();
            var from = next;
            if (StorageWork<Step>.TryRun(engine, () => Read(table, from)) is not { } reading)
            {
                return null;
            }

            var step = await reading;
            if (step.Rows.Count > 0)
            {
                var write = new RowsWrite(step);
                if (!writer.TryEnqueue(write) || await write.Done != WriteResult.Durable)
                {
                    return null;
                }
            }

            deleted += step.Rows.Count;
            next = step.Next;
            await Task.Delay(Pause, time, Stopping);
        }

        return deleted;
    }

    private Step Read(TableSchema table, byte[] from)
    {
        var now = new CreationTime(time.GetUtcNow().ToUnixTimeMilliseconds());
        var rows = new List<(byte[] Key, byte[] Row)>();
        var tombstones = new ArrayBufferWriter<byte>();
        var read = 0;
        using var cursor = engine.Scan(StorageArea.Data, from, KeyRange.Of(table.StorageId).Upper, reverse: false);
        while (cursor.MoveNext())
        {
            if (read++ == Steps.DroppedColumnRows)
            {
                return new Step(rows, now, cursor.Key.ToArray());
            }

            tombstones.ResetWrittenCount();
            if (DroppedCells.TryDelete(table, cursor.Value, now, tombstones))
            {
                rows.Add((cursor.Key.ToArray(), tombstones.WrittenSpan.ToArray()));
            }
        }

        return new Step(rows, now, null);
    }

    private static (int Done, long Due) Read(byte[]? record) => record is not { Length: sizeof(ushort) + sizeof(long) }
        ? (-1, 0)
        : (BinaryPrimitives.ReadUInt16BigEndian(record), BinaryPrimitives.ReadInt64BigEndian(record.AsSpan(sizeof(ushort))));

    private static byte[] Written(ushort done, long due)
    {
        var record = new byte[sizeof(ushort) + sizeof(long)];
        BinaryPrimitives.WriteUInt16BigEndian(record, done);
        BinaryPrimitives.WriteInt64BigEndian(record.AsSpan(sizeof(ushort)), due);
        return record;
    }

    /// <param name="Next">The key to continue from; null at the end of the table.</param>
    private sealed record Step(List<(byte[] Key, byte[] Row)> Rows, CreationTime Created, byte[]? Next);

    private sealed class RowsWrite(Step step) : AwaitedWrite
    {
        public override int Bytes => step.Rows.Sum(static row => row.Key.Length + row.Row.Length);

        public override void AppendTo(StorageBatch batch)
        {
            batch.NoteCreated(step.Created.Milliseconds);
            foreach (var (key, row) in step.Rows)
            {
                batch.Merge(StorageArea.Data, key, row);
            }
        }
    }
}
