using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>A mistake in writing a stream's records, or in turning it on and off.</summary>
public enum StreamMistake
{
    None,

    /// <summary>Changes of an item that are written together have only the last one's record.</summary>
    KeepsLastOfCombinedChanges,

    /// <summary>A put replaces a write intent, as it does in a table without a stream.</summary>
    PutReplacesIntent,

    /// <summary>The leader accepts a write that was built before the stream was turned on or off.</summary>
    AcceptsOutdatedWrites,

    /// <summary>Shards get their ends although writes still wait for their numbers.</summary>
    EndsBeforePendingRows,
}

/// <summary>Plants a <see cref="StreamMistake"/>. It also delays some writes after they are built, since faults seldom strike just then.</summary>
public sealed class MistakenStreams(SimulatedNode node, Coordinators inner, StreamMistake mistake) : WrappedCoordinators(node, inner)
{
    private const int LateEvery = 10;

    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(150);

    private int _writes;

    public override ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => mistake == StreamMistake.EndsBeforePendingRows && request.Table == request.Table.PartOf?.Pending
        ? WithoutRowsAsync(request)
        : base.ReadAsync(request);

    public override async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
    {
        if (++_writes % LateEvery == 0)
        {
            await Task.Delay(Delay, Time);
        }

        return await base.WriteAsync(request with { Decide = rows => Decide(request, rows) });
    }

    private async ValueTask<ReadOutcome> WithoutRowsAsync(ReadRequest request) => await base.ReadAsync(request) with { Partitions = [] };

    private ReadOnlyMemory<byte>? Decide(ConditionalRequest request, IReadOnlyList<PartitionRows> rows)
    {
        var decided = request.Decide(rows);
        if (Catalog.Find(request.Table.StorageId) is not { Definition.OpenStream: { } stream } table)
        {
            return decided;
        }

        if (mistake == StreamMistake.PutReplacesIntent && decided is null && rows is [var found] && ItemsOf(table, found) is [{ Stored.Intent: not null } held])
        {
            var withoutIntent = RowsOf(MutationOf(table, held, held.Stored with { Intent = null }));
            return request.Decide([withoutIntent]) is { } put && ItemsOf(table, RowsOf(put)) is [{ Stored: { Intent: null, Item: not null } }] ? put : request.Decide(rows);
        }

        return (mistake, decided) switch
        {
            (StreamMistake.KeepsLastOfCombinedChanges, { } mutation) when RowsOf(mutation).Rows.Count == 1 && AttachedRecords.Of(mutation) is [_, .., var last] =>
                AttachedRecords.Attach(mutation.Span, new MutationReader(mutation.Span).Mark!.Value, [last.ToArray()]),

            // With the right mark and no records, the write passes the leader's check and still stays out of the stream.
            (StreamMistake.AcceptsOutdatedWrites, { } mutation) when new MutationReader(mutation.Span).Mark?.Feed != stream.Feed.Id =>
                AttachedRecords.Attach(mutation.Span, new FeedMark(stream.Feed.Id, default), []),
            _ => decided,
        };
    }
}
