using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>Forwards reads and writes to a node's coordinators. A planted mistake overrides the methods it breaks.</summary>
public abstract class WrappedCoordinators(SimulatedNode node, Coordinators inner) : IReadCoordinator, IWriteCoordinator, IConditionalWriteCoordinator
{
    private DynamoCatalog? _catalog;

    public Coordinators All => new(this, this, this);

    protected DynamoCatalog Catalog => _catalog is { } known && ReferenceEquals(known.Metadata, node.LastMetadata) ? known : _catalog = new DynamoCatalog(node.LastMetadata);

    protected TimeProvider Time => node.Machine.Process!.Time;

    protected CreationTime Now => new(Time.GetUtcNow().ToUnixTimeMilliseconds());

    public virtual ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => inner.Reads.ReadAsync(request);

    public virtual ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => inner.Writes.WriteAsync(request);

    public virtual ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) => inner.ConditionalWrites.WriteAsync(request);

    /// <summary>Returns the rows of a mutation in the form that a read would return them.</summary>
    protected static PartitionRows RowsOf(ReadOnlyMemory<byte> mutation)
    {
        var reader = new MutationReader(mutation.Span);
        List<RowEntry> rows = [];
        while (reader.MoveNext())
        {
            rows.Add(new RowEntry(reader.EntryKey.ToArray(), reader.Row.ToArray()));
        }

        return new PartitionRows { Token = reader.Token, PartitionKey = reader.PartitionKey.ToArray(), Rows = rows };
    }

    protected static List<ItemRow> ItemsOf(DynamoTable table, PartitionRows rows) =>
        [.. rows.Rows.Select(row => ItemRow.Of(table, new RowKey(table.Schema, rows.PartitionKey, row.EntryKey), row.Row))];

    /// <summary>Builds a mutation that writes one item. Supports only tables without indexes.</summary>
    /// <param name="timestamp">The write timestamp. A leader replaces it with its own.</param>
    protected ReadOnlyMemory<byte> MutationOf(DynamoTable table, ItemRow row, StoredItem next, long timestamp = 0)
    {
        var mutation = new ItemMutation(table, new WriteTimestamp(timestamp), Now);
        mutation.Add(row, next);
        return mutation.Finish();
    }
}
