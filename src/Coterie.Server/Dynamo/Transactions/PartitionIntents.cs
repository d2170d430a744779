using Coterie.Coordinator.Writes;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Transactions;

/// <summary>A partition of a leader-based CQL table.</summary>
internal sealed record HeldPartition(KeyspaceSchema Keyspace, TableSchema Table, ReadOnlyMemory<byte> Key);

/// <summary>Takes, reads and releases a logged batch's write intent on a partition, each with one compare-and-set.</summary>
internal sealed class PartitionIntents(ExecutionServices services)
{
    private CreationTime Now => new(services.Time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <returns>The partition's intent afterwards: this batch's, or another's that was already there.</returns>
    public async Task<PartitionIntent> TakeAsync(HeldPartition partition, PartitionIntent intent) =>
        await ChangeAsync(partition, intent.Mutation.Length, expectsNothing: true, found => found is null ? intent.Take(Now) : default) ?? intent;

    /// <summary>Reads the partition's write intent. Null if it has none.</summary>
    public Task<PartitionIntent?> ReadAsync(HeldPartition partition) => ChangeAsync(partition, 0, expectsNothing: false, static _ => default);

    /// <summary>Releases the intent, applying it if the batch committed. Does nothing if it belongs to another attempt.</summary>
    public Task ReleaseAsync(HeldPartition partition, Guid attempt, bool hasCommitted) =>
        ChangeAsync(partition, 0, expectsNothing: false, found => found?.Attempt == attempt ? found.Release(hasCommitted, Now) : default);

    /// <summary>Releases the intents that a transaction record lists for one table. Does nothing if the table was dropped or truncated.</summary>
    public Task ReleaseAsync(StorageId table, IEnumerable<ReadOnlyMemory<byte>> keys, Guid attempt, bool hasCommitted) => Task.WhenAll(
        from keyspace in services.Metadata.Current.Keyspaces.Values
        from schema in keyspace.Tables.Values
        where schema.StorageId == table
        from key in keys
        select ReleaseAsync(new HeldPartition(keyspace, schema, key), attempt, hasCommitted));

    /// <returns>The write intent that was found, or null.</returns>
    private async Task<PartitionIntent?> ChangeAsync(HeldPartition partition, int bytes, bool expectsNothing, Func<PartitionIntent?, ReadOnlyMemory<byte>> decide)
    {
        PartitionIntent? found = null;
        var read = PartitionIntent.ReadOf(partition.Table.StorageId, partition.Key, services.Time.GetUtcNow().ToUnixTimeSeconds());
        var request = new ConditionalRequest(partition.Keyspace, partition.Table, read, rows => decide(found = PartitionIntent.In(rows)), expectsNothing, services.Timeouts.WriteOf(bytes));
        ItemRows.Check((await services.Coordinators.ConditionalWrites.WriteAsync(request)).Outcome);
        return found;
    }
}
