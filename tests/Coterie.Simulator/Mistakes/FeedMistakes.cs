using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>A mistake in a feed's sequencers.</summary>
public enum SequencerMistake
{
    None,

    /// <summary>A batch replaces the head, whatever that is.</summary>
    AppendsWithoutComparing,

    /// <summary>A sequencer reads only the head's numbers, and so does not finish its predecessor's batch.</summary>
    LeavesLastBatchUnfinished,

    /// <summary>Pending rows are deleted although their batch may not have been published.</summary>
    IgnoresFailedPublication,

    /// <summary>A sequencer goes on although the last batch's pending rows may still be there.</summary>
    IgnoresFailedDeletion,

    /// <summary>Pending rows are read from one replica, which may have missed their deletion.</summary>
    ReadsPendingRowsAtOne,

    /// <summary>In a leader-based keyspace, only the last offered row of a partition is read, and not the earlier ones.</summary>
    SkipsEarlierRows,
}

/// <summary>Plants a <see cref="SequencerMistake"/>. It also loses some of the sequencer's writes, since faults seldom strike just then.</summary>
public sealed class MistakenSequencer(SimulatedNode node, Coordinators inner, SequencerMistake mistake) : WrappedCoordinators(node, inner)
{
    private const int LostEvery = 23;

    private int _writes;

    public override ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => base.ReadAsync((mistake, IsPending(request.Table)) switch
    {
        (SequencerMistake.LeavesLastBatchUnfinished, false) => request with { Command = OfRow(request.Command, FeedLogKeys.PositionRow) },
        (SequencerMistake.ReadsPendingRowsAtOne, true) => request with { Requirement = new ReplicaRequirement(RequirementScope.Anywhere, 1) },
        (SequencerMistake.SkipsEarlierRows, true) => request with { Command = OfRow(request.Command, request.Command.Slices[0].End[..^1]) },
        _ => request,
    });

    public override async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
    {
        if (request.Table.PartOf is null)
        {
            return await base.WriteAsync(request);
        }

        var written = ++_writes % LostEvery == 0 ? new WriteOutcome(new(RequestResult.Timeout, 2, 0, 0, false), null) : await base.WriteAsync(request);
        return mistake == (IsPending(request.Table) ? SequencerMistake.IgnoresFailedDeletion : SequencerMistake.IgnoresFailedPublication)
            ? written with { Outcome = written.Outcome with { Result = RequestResult.Success } }
            : written;
    }

    public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) =>
        base.WriteAsync(mistake == SequencerMistake.AppendsWithoutComparing ? request with { Decide = rows => request.Decide(rows) ?? Guess(request) } : request);

    private static bool IsPending(TableSchema table) => table == table.PartOf!.Pending;

    /// <summary>Gets the mutation from the request, by showing it one position after another until it accepts one.</summary>
    private static ReadOnlyMemory<byte>? Guess(ConditionalRequest request) => Enumerable.Range(0, 10_000).Select(last =>
    {
        var encoded = new ArrayBufferWriter<byte>();
        var row = new RowWriter(encoded);
        row.SimpleColumn(default, new Cell { Kind = CellKind.Plain, Timestamp = new(1), Value = Model.Wire.ByteWriting.ToBytes(FeedBatch.None with { Last = last }) });
        row.Finish();
        return request.Decide([new PartitionRows { Token = default, PartitionKey = default, Rows = [new(FeedLogKeys.PositionRow, encoded.WrittenMemory)] }]);
    }).FirstOrDefault(static mutation => mutation is not null);

    private static ReadCommand OfRow(ReadCommand command, ReadOnlyMemory<byte> row) => new()
    {
        Table = command.Table,
        NowSeconds = command.NowSeconds,
        PartitionKey = command.PartitionKey,
        Token = command.Token,
        Slices = [RowSlice.Of(row)],
        Limit = command.Limit,
    };
}

/// <summary>Planted mistake: a pending row has a timestamp from a clock, which is above that of its deletion.</summary>
public sealed class PendingRowsFromClock(IStorageEngine inner) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var changed = new StorageBatch();
        foreach (var item in batch)
        {
            if (item is { Area: StorageArea.Data, Operation: BatchOperation.Merge } && FeedMistakes.IsPendingKey(item.Key)
                && new RowReader(item.Value) is var source && source.MoveNext())
            {
                var encoded = new ArrayBufferWriter<byte>();
                var row = new RowWriter(encoded);
                row.SimpleColumn(default, source.Cell with { Timestamp = new WriteTimestamp(new MutationReader(source.Cell.Value).Created.Milliseconds * 1000) });
                row.Finish();
                changed.Merge(item.Area, item.Key, encoded.WrittenSpan);
            }
            else
            {
                Append(changed, item);
            }
        }

        return Inner.CommitAsync(changed);
    }
}

/// <summary>Planted mistake: a replica does not scan for pending rows, so it offers only those that it could note.</summary>
public sealed class PendingRowsUnscanned(IStorageEngine inner) : WrappedEngine(inner), IStorageEngine
{
    public IStorageCursor ScanOnce(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        Scan(area, lower, area == StorageArea.Data && lower.Length <= DataKey.TokenStartBytes ? lower : upper, reverse: false);
}

public static class FeedMistakes
{
    /// <summary>Planted mistake: a hint loses its mark.</summary>
    public static FrameTampering HintsAreUnmarked() => new(static (verb, header, body) =>
        verb == Verb.Replay && header.Kind == PeerFrameKind.Request ? (header, MutationWriter.Unmarked(body).ToArray()) : (header, body));

    /// <summary>Among the feed workload's tables, only that of the pending rows has entry keys of this length and kind.</summary>
    internal static bool IsPendingKey(ReadOnlySpan<byte> key) =>
        key[DataKey.PartitionLengthOf(key)..] is { Length: PendingRow.EntryKeyBytes } and [(byte)EntryKind.Row, ..];
}
