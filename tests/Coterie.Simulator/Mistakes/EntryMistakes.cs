using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes about the index entries of DynamoDB items.</summary>
public static class EntryMistakes
{
    /// <summary>An index entry is written shortly after its item.</summary>
    public static Coordinators WrittenLate(SimulatedNode node, Coordinators own) => new LateEntries(node, own).All;

    /// <summary>A reader removes every index entry that its item does not match, even if the item's write is still in flight.</summary>
    public static Coordinators RemovedEarly(SimulatedNode node, Coordinators own) => new HastyReader(node, own).All;

    /// <summary>No index entry is ever removed.</summary>
    public static Coordinators NeverRemoved(SimulatedNode node, Coordinators own) => new KeptEntries(node, own).All;

    private sealed class KeptEntries(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        public override ValueTask<WriteOutcome> WriteAsync(WriteRequest request) =>
            request.Table.Options.Items is ItemEntries && IsRemoval(request.Mutation.Span)
                ? new(new WriteOutcome(default(RequestOutcome) with { Result = RequestResult.Success }, null))
                : base.WriteAsync(request);

        private static bool IsRemoval(ReadOnlySpan<byte> mutation)
        {
            var entries = new MutationReader(mutation);
            return entries.MoveNext() && !new RowReader(entries.Row).HasMarker;
        }
    }

    private sealed class LateEntries(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(50);

        public override ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
        {
            if (request.Table.Options.Items is not ItemEntries)
            {
                return base.WriteAsync(request);
            }

            _ = WriteLaterAsync(request);
            return new(new WriteOutcome(default(RequestOutcome) with { Result = RequestResult.Success }, null));
        }

        private async Task WriteLaterAsync(WriteRequest request)
        {
            await Task.Delay(Moment, Time);
            await base.WriteAsync(request);
        }
    }

    private sealed class HastyReader(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        public override async ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
        {
            var read = await base.ReadAsync(request);
            var found =
                from table in Catalog.Tables
                from index in table.Indexes
                where index.Entries.StorageId == request.Table.StorageId
                from partition in read.Partitions
                from row in partition.Rows
                select (Table: table, Entry: index.Read(new RowKey(index.Entries, partition.PartitionKey, row.EntryKey), row.Row));
            await Task.WhenAll(found.Where(static one => one.Entry is not null).Select(one => SweepAsync(request, one.Table, one.Entry!)));
            return read;
        }

        private async Task SweepAsync(ReadRequest request, DynamoTable table, IndexEntry entry)
        {
            var item = await base.ReadAsync(request with { Table = table.Schema, Command = ItemRow.ReadOf([entry.Key], request.Command.NowSeconds), AnyReplica = false });
            if (item.Outcome.IsSuccess && !entry.IsValidFor(ItemRow.In(item.Partitions, entry.Key).Stored))
            {
                var removal = ItemMutation.OfEntry(entry.Row, isRemoved: true, new WriteTimestamp(Time.Microseconds()), Now);
                await WriteAsync(new WriteRequest(request.Keyspace, request.Table, entry.Row.Token, removal, request.Requirement, request.Timeout, WantReport: false));
            }
        }
    }
}
