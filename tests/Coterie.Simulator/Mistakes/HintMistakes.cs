using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: reports hints or batch log records as durable but never stores them.</summary>
/// <param name="losesHints">True to lose every third hint; false to lose all batch log records.</param>
public sealed class ForgottenHints(IStorageEngine inner, bool losesHints) : WrappedEngine(inner)
{
    private int _hints;

    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var kept = new StorageBatch();
        foreach (var item in batch)
        {
            var isPut = item.Area == StorageArea.Hints && item.Operation == BatchOperation.Put;
            var loses = isPut && (losesHints ? HintKey.TryReadHint(item.Key, out _, out _) && _hints++ % 3 == 0 : HintKey.TryReadBatch(item.Key, out _));
            if (!loses)
            {
                Append(kept, item);
            }
        }

        return Inner.CommitAsync(kept);
    }
}

/// <summary>Planted mistake: reports hints as durable before their sync ends. All other writes wait for the sync.</summary>
public sealed class EarlyHints(IStorageEngine inner) : WrappedEngine(inner)
{
    private Task _earlier = Task.CompletedTask;

    public override async ValueTask CommitAsync(StorageBatch batch)
    {
        var (hints, others) = (new StorageBatch(), new StorageBatch());
        foreach (var item in batch)
        {
            Append(item.Area == StorageArea.Hints ? hints : others, item);
        }

        // Commit the other items first, since the caller waits only for them.
        var waitedFor = others.Count == 0 ? Task.CompletedTask : _earlier = CommitInOrderAsync(_earlier, others, swallows: false);
        if (hints.Count > 0)
        {
            _earlier = CommitInOrderAsync(_earlier, hints, swallows: true);
        }

        await waitedFor;
    }

    private async Task CommitInOrderAsync(Task earlier, StorageBatch batch, bool swallows)
    {
        await earlier;
        try
        {
            await Inner.CommitAsync(batch);
        }
        catch (Exception e) when (swallows && e is StorageFullException or StorageFailedException)
        {
            // Swallowing the error is part of the planted mistake.
        }
    }
}

/// <summary>Planted mistakes in hint replay, simulated by tampering with the replayed mutations.</summary>
public static class ReplayMistakes
{
    private const long HourMilliseconds = 3_600_000;

    /// <summary>A replayed mutation's creation time and timestamps move an hour ahead, so it overwrites newer writes.</summary>
    public static FrameTampering ReplaysAreNew() => new(static (verb, header, body) =>
        verb == Verb.Replay && header.Kind == PeerFrameKind.Request ? (header, Newer(body)) : (header, body));

    /// <summary>A replayed mutation keeps its timestamps but appears newly created, so no floor or age limit refuses it.</summary>
    public static FrameTampering ReplaysAreFormedAnew() => new(static (verb, header, body) =>
        verb == Verb.Replay && header.Kind == PeerFrameKind.Request ? (header, FormedLater(body, HourMilliseconds, static (row, _) => row.ToArray())) : (header, body));

    private static byte[] Newer(byte[] body) => FormedLater(body, HourMilliseconds, static (row, later) => Stamped(row, later * 1_000));

    private delegate byte[] RowChange(ReadOnlySpan<byte> row, long later);

    private static byte[] FormedLater(byte[] body, long later, RowChange change)
    {
        var mutation = new MutationReader(body);
        var changed = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(changed, mutation.Table, mutation.Token, new CreationTime(mutation.Created.Milliseconds + later), mutation.PartitionKey);
        while (mutation.MoveNext())
        {
            writer.Entry(mutation.EntryKey, change(mutation.Row, later));
        }

        writer.Finish();
        return changed.WrittenSpan.ToArray();
    }

    /// <summary>Advances the timestamps in a row of simple columns. Other rows pass unchanged.</summary>
    private static byte[] Stamped(ReadOnlySpan<byte> row, long more)
    {
        var changed = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(changed);
        var reader = new RowReader(row);
        if (reader.HasMarker)
        {
            writer.Marker(Later(reader.Marker, more));
        }

        while (reader.MoveNext())
        {
            if (reader.Part != RowPart.SimpleColumn)
            {
                return row.ToArray();
            }

            writer.SimpleColumn(reader.Column, Later(reader.Cell, more));
        }

        writer.Finish();
        return changed.WrittenSpan.ToArray();
    }

    private static Cell Later(in Cell cell, long more) => new()
    {
        Kind = cell.Kind,
        Timestamp = new WriteTimestamp(cell.Timestamp.Microseconds + more),
        ExpiresAtSeconds = cell.ExpiresAtSeconds,
        TtlSeconds = cell.TtlSeconds,
        Created = cell.Created,
        Value = cell.Value,
    };
}
