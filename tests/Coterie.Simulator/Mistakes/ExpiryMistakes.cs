using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes about removing expired items. For tables without indexes whose clients never delete.</summary>
public static class ExpiryMistakes
{
    /// <summary>An item that the expiry scan found is removed without checking that it is still expired.</summary>
    public static Coordinators NoCondition(SimulatedNode node, Coordinators own) => new TrustedSearch(node, own).All;

    /// <summary>In an eventual table, a removal uses the current time instead of the timestamp of the expired version.</summary>
    public static Coordinators StampedByClock(SimulatedNode node, Coordinators own) => new FreshRemovals(node, own).All;

    /// <summary>In a regional table, the node's own rewrites get a fresh timestamp, as a client's write does.</summary>
    public static Coordinators RewritesGetFreshTimestamps(SimulatedNode node, Coordinators own) => new FreshRewrites(node, own).All;

    private sealed class FreshRewrites(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) =>
            base.WriteAsync(request with { KeepsTimestamps = false });
    }

    private sealed class TrustedSearch(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        private IReadOnlyList<PartitionRows> _due = [];

        public override async ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
        {
            var read = await base.ReadAsync(request);
            _due = request.Command.Filters.Count > 0 ? read.Partitions : _due;
            return read;
        }

        public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) => base.WriteAsync(
            _due.FirstOrDefault(rows => rows.Token == request.Read.Token) is { } found && request.Decide([found]) is { } mutation
                && ItemsOf(Catalog.Find(request.Table.StorageId)!, RowsOf(mutation)) is [{ Stored.IsNothing: true }]
                ? request with { Decide = _ => mutation }
                : request);
    }

    private sealed class FreshRemovals(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        public override ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => base.WriteAsync(
            Catalog.Find(request.Table.StorageId) is { } table && ItemsOf(table, RowsOf(request.Mutation)) is [{ Stored.IsNothing: true } row]
                ? request with { Mutation = MutationOf(table, row, StoredItem.Nothing, Time.Microseconds()) }
                : request);
    }
}
