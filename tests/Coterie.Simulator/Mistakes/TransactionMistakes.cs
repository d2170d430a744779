using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes about transactions' write intents and records. They work only on leader-based tables without indexes.</summary>
public static class TransactionMistakes
{
    /// <summary>A transaction assumes that its write intents are still in place, without rereading the items.</summary>
    public static Coordinators NoSecondLook(SimulatedNode node, Coordinators own) => new RememberedIntents(node, own).All;

    /// <summary>A consistent read ignores a write intent and returns the old item at once.</summary>
    public static Coordinators IgnoredHolds(SimulatedNode node, Coordinators own) => new HiddenIntents(node, own).All;

    /// <summary>The record of a transaction without an idempotency token is removed at commit, before the transaction's items are written.</summary>
    public static Coordinators RecordRemovedEarly(SimulatedNode node, Coordinators own) =>
        new RemovedRecords(node, own, static record => record is { State: TransactionState.Committed, Request.IsEmpty: true }).All;

    /// <summary>A transaction's record is removed once its items are written, even if it must be kept for the idempotency token.</summary>
    public static Coordinators ForgottenTokens(SimulatedNode node, Coordinators own) => new RemovedRecords(node, own, static record => record.State == TransactionState.Finished).All;

    /// <summary>Caches rows after writing an intent to them. The next conditional request for those rows uses the cache, unless it writes.</summary>
    private sealed class RememberedIntents(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        private readonly Dictionary<string, PartitionRows> _held = [];

        public override async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
        {
            var name = $"{request.Read.Table} {request.Read.Token} {string.Join(' ', request.Read.Slices.Select(static slice => Convert.ToHexString(slice.Start.Span)))}";
            if (_held.Remove(name, out var held) && request.Decide([held]) is null)
            {
                return new ConditionalOutcome(default(RequestOutcome) with { Result = RequestResult.Success }, IsApplied: false, [held]);
            }

            ReadOnlyMemory<byte>? decided = null;
            var outcome = await base.WriteAsync(request with { Decide = rows => decided = request.Decide(rows) });
            if (outcome.IsApplied && RowsOf(decided!.Value) is var written && ItemsOf(Catalog.Find(request.Table.StorageId)!, written).Exists(static row => row.Stored.Intent is not null))
            {
                _held[name] = written;
            }

            return outcome;
        }
    }

    private sealed class HiddenIntents(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        public override async ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
        {
            var read = await base.ReadAsync(request);
            return Catalog.Find(request.Table.StorageId) is { } table && read.Partitions is [var rows] && ItemsOf(table, rows) is [{ Stored.Intent: not null } row]
                ? read with { Partitions = [RowsOf(MutationOf(table, row, new StoredItem(row.Stored.Item)))] }
                : read;
        }
    }

    private sealed class RemovedRecords(SimulatedNode node, Coordinators own, Func<TransactionRecord, bool> isRemoved) : WrappedCoordinators(node, own)
    {
        public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) =>
            base.WriteAsync(request.Table.IsCompanion() ? request with { Decide = rows => Changed(Catalog.Find(request.Table.StorageId)!, request.Decide(rows)) } : request);

        private ReadOnlyMemory<byte>? Changed(DynamoTable records, ReadOnlyMemory<byte>? decided) =>
            decided is { } mutation && ItemsOf(records, RowsOf(mutation)) is [var row] && TransactionRecord.Of(row.Stored.Item) is { } record && isRemoved(record)
                ? MutationOf(records, row, StoredItem.Nothing)
                : decided;
    }
}
