using Coterie.Coordinator.Writes;
using Coterie.Model.Ids;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Server.Dynamo.Items;

namespace Coterie.Server.Dynamo.Transactions;

/// <summary>A partition of a leader-based table of CQL.</summary>
internal sealed record HeldPartition(KeyspaceSchema Keyspace, TableSchema Table, ReadOnlyMemory<byte> Key);

/// <summary>Takes, looks at and releases the hold of a logged batch on a partition, each with one compare-and-set.</summary>
internal sealed class PartitionHolds(ExecutionServices services)
{
    private FormationTime Now => new(services.Time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <returns>Who holds it afterwards: the same batch, or another.</returns>
    public async Task<PartitionHold> TakeAsync(HeldPartition partition, PartitionHold hold) =>
        await ChangeAsync(partition, hold.Mutation.Length, expectsNothing: true, found => found is null ? hold.Take(Now) : default) ?? hold;

    /// <summary>Null: it is free.</summary>
    public Task<PartitionHold?> LookAsync(HeldPartition partition) => ChangeAsync(partition, 0, expectsNothing: false, static _ => default);

    /// <summary>Does nothing unless this attempt holds it.</summary>
    public Task ReleaseAsync(HeldPartition partition, Guid attempt, bool hasCommitted) =>
        ChangeAsync(partition, 0, expectsNothing: false, found => found?.Attempt == attempt ? found.Release(hasCommitted, Now) : default);

    /// <summary>The same for what a record names. A table that has been dropped or truncated takes its part of the batch along.</summary>
    public Task ReleaseAsync(StorageId table, IEnumerable<ReadOnlyMemory<byte>> keys, Guid attempt, bool hasCommitted) => Task.WhenAll(
        from keyspace in services.Metadata.Current.Keyspaces.Values
        from schema in keyspace.Tables.Values
        where schema.StorageId == table
        from key in keys
        select ReleaseAsync(new HeldPartition(keyspace, schema, key), attempt, hasCommitted));

    /// <returns>The hold that was there.</returns>
    private async Task<PartitionHold?> ChangeAsync(HeldPartition partition, int bytes, bool expectsNothing, Func<PartitionHold?, ReadOnlyMemory<byte>> decide)
    {
        PartitionHold? found = null;
        var read = PartitionHold.ReadOf(partition.Table.StorageId, partition.Key, services.Time.GetUtcNow().ToUnixTimeSeconds());
        var request = new ConditionalRequest(partition.Keyspace, partition.Table, read, rows => decide(found = PartitionHold.In(rows)), expectsNothing, services.Timeouts.WriteOf(bytes));
        ItemRows.Check((await services.Coordinators.ConditionalWrites.WriteAsync(request)).Outcome);
        return found;
    }
}
