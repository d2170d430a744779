using System.Buffers;
using Coterie.Coordinator;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a sequencer numbers a write that only a minority has, and does not send it again.</summary>
/// <remarks>Plant it with <see cref="SimulatedClusterOptions.FeedCoordinators"/>.</remarks>
public sealed class RecordsBeforeRows(SimulatedNode node, Coordinators inner) : WrappedCoordinators(node, inner)
{
    public static Coordinators Plant(SimulatedNode node, Coordinators own) => new RecordsBeforeRows(node, own).All;

    public override ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => request.Table.PartOf is null
        ? new(new WriteOutcome(new(RequestResult.Success, 0, 0, 0, DataPresent: false), null))
        : base.WriteAsync(request);
}

/// <summary>Planted mistake: a sequencer sends a write again with a new creation time, so no replica refuses it as too old.</summary>
public sealed class ResendsAsNew(SimulatedNode node, Coordinators inner) : WrappedCoordinators(node, inner)
{
    public static Coordinators Plant(SimulatedNode node, Coordinators own) => new ResendsAsNew(node, own).All;

    public override ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
    {
        if (request.Table.PartOf is not null)
        {
            return base.WriteAsync(request);
        }

        var (rows, renewed) = (RowsOf(request.Mutation), new ArrayBufferWriter<byte>());
        var writer = new MutationWriter(renewed, request.Table.StorageId, rows.Token, Now, rows.PartitionKey.Span);
        foreach (var row in rows.Rows)
        {
            writer.Entry(row.EntryKey.Span, row.Row.Span);
        }

        writer.Finish();
        return base.WriteAsync(request with { Mutation = renewed.WrittenMemory });
    }
}

/// <summary>Planted mistake: the pending writes of a range that a node gives up are lost. So are the clients' logged batches.</summary>
public sealed class PendingWritesDropped(IStorageEngine inner) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(batch, static item => item.Area != StorageArea.Hints || !HintKey.TryReadBatch(item.Key, out _));
}
