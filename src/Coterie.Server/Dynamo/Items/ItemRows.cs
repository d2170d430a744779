using System.Runtime.CompilerServices;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Consistency;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Server.Dynamo.Items;

/// <summary>Reads and writes the rows of items and of their index entries through the coordinators that CQL uses, at the levels that a table's mode asks for. A failure becomes DynamoDB's error.</summary>
internal sealed class ItemRows(ExecutionServices services)
{
    private readonly ConditionalWeakTable<KeyspaceSchema, ReplicaRequirement[]> _requirements = [];

    public FormationTime Now => new(services.Time.GetUtcNow().ToUnixTimeMilliseconds());

    public long NowSeconds => services.Time.GetUtcNow().ToUnixTimeSeconds();

    public async ValueTask<ItemRow> ReadAsync(DynamoTable table, ItemKey key, bool isConsistent) =>
        ItemRow.In((await ReadAsync(table, table.Schema, ItemRow.ReadOf([key], NowSeconds), isConsistent)).Partitions, key);

    /// <param name="rows">The table itself, or the entries of one of its indexes.</param>
    /// <param name="isConsistent">At the leader, at SERIAL or at QUORUM, by the table's mode. False: at any replica.</param>
    public ValueTask<ReadOutcome> ReadAsync(DynamoTable table, TableSchema rows, ReadCommand command, bool isConsistent) =>
        ReadAsync(table, rows, command, isConsistent ? ConsistencyLevel.Quorum : ConsistencyLevel.One);

    /// <summary>Of a leaderless table: what all replicas have, together.</summary>
    public async Task<ItemRow> ReadEverywhereAsync(DynamoTable table, ItemKey key) =>
        ItemRow.In((await ReadAsync(table, table.Schema, ItemRow.ReadOf([key], NowSeconds), ConsistencyLevel.All)).Partitions, key);

    /// <summary>Rows of one partition as a compare-and-set sees them: linearizable, and with the timestamps of deletions.</summary>
    public async Task<ItemRow[]> LookAsync(DynamoTable table, IReadOnlyList<ItemKey> keys)
    {
        ItemRow[] seen = [];
        await CompareAndSetAsync(table, keys, expectsNothing: false, rows =>
        {
            seen = rows;
            return default;
        });
        return seen;
    }

    /// <param name="decide">Gives the mutation, which is empty if nothing is to be written. It is called again if the rows have changed.</param>
    /// <param name="beforeWrite">Awaited between each decision to write and its write.</param>
    public async Task CompareAndSetAsync(DynamoTable table, IReadOnlyList<ItemKey> keys, bool expectsNothing, Func<ItemRow[], ReadOnlyMemory<byte>> decide, Func<Task>? beforeWrite = null)
    {
        var (read, quorum) = (ItemRow.ReadOf(keys, NowSeconds), Required(table, ConsistencyLevel.Quorum));
        var request = new ConditionalRequest(table.Keyspace, table.Schema, read, Decide, expectsNothing, services.Timeouts.WriteOf(keys.Count * DynamoLimits.ItemBytesMax / 10))
        {
            Agreement = quorum,
            Requirement = quorum,
            BeforeWrite = beforeWrite,
        };
        var written = await services.Coordinators.ConditionalWrites.WriteAsync(request);
        if (written.IsTooLarge)
        {
            throw DynamoException.Validation("The items of one partition are too large for one transaction");
        }

        Check(written.Outcome);

        ReadOnlyMemory<byte>? Decide(IReadOnlyList<PartitionRows> found) => decide([.. keys.Select(key => ItemRow.In(found, key))]) is { IsEmpty: false } mutation ? mutation : (ReadOnlyMemory<byte>?)null;
    }

    /// <summary>A blind write. An eventual table is always writable: where no majority can be had, one replica will do.</summary>
    /// <param name="row">Any that the mutation writes.</param>
    /// <returns>The timestamp above which it must be sent again; null if it has won.</returns>
    public async ValueTask<WriteTimestamp?> WriteAsync(DynamoTable table, RowKey row, ReadOnlyMemory<byte> mutation, bool isStampedByClock = false)
    {
        var request = new WriteRequest(table.Keyspace, row.Table, row.Token, mutation, Required(table, ConsistencyLevel.Quorum), services.Timeouts.Write, WantVote: false)
        {
            IsStampedByClock = isStampedByClock,
        };
        var written = await services.Coordinators.Writes.WriteAsync(request);
        if (table.Mode == TableMode.Eventual && written.Outcome.Result is RequestResult.Unavailable or RequestResult.Timeout)
        {
            written = await services.Coordinators.Writes.WriteAsync(request with { Requirement = Required(table, ConsistencyLevel.One) });
        }

        // Throttling promises that nothing was written, and without a leader some replicas may have it.
        Check((table.Mode == TableMode.Eventual && written.Outcome.Result == RequestResult.Overloaded ? written.WithoutPromise : written).Outcome);
        if (written.NewerStamp is not { } bound || !new StoredTimestamps(services.Coordinators.Reads, services.Time).IsFarAhead(bound))
        {
            return written.NewerStamp;
        }

        var newest = await new StoredTimestamps(services.Coordinators.Reads, services.Time).NewestUnderAsync(request, bound);
        Check(newest is null ? written.Outcome with { Result = RequestResult.Timeout } : written.Outcome);
        return newest == bound || newest!.Value.CompareTo(NewestTimestamp.OfMutation(mutation.Span)) > 0 ? newest : null;
    }

    public Task AddEntriesAsync(DynamoTable table, IEnumerable<RowKey> entries) => Task.WhenAll(entries.Select(entry => WriteEntryAsync(table, entry, isRemoved: false)));

    /// <summary>An entry that cannot be removed now does no harm: readers pass over it, and have it swept.</summary>
    /// <param name="entries">All are dead.</param>
    public async Task RemoveEntriesAsync(DynamoTable table, IEnumerable<RowKey> entries)
    {
        try
        {
            await Task.WhenAll(entries.Select(entry => WriteEntryAsync(table, entry, isRemoved: true)));
        }
        catch (DynamoException e) when (e.IsTransient)
        {
        }
    }

    private async ValueTask<ReadOutcome> ReadAsync(DynamoTable table, TableSchema rows, ReadCommand command, ConsistencyLevel level)
    {
        var isOfPartition = command.PartitionKey is not null;
        var read = await services.Coordinators.Reads.ReadAsync(
            new ReadRequest(table.Keyspace, rows, command, Required(table, level), isOfPartition ? services.Timeouts.Read : services.Timeouts.Range, WantVote: false)
            {
                AnyReplica = level == ConsistencyLevel.One,
                IsSerial = level == ConsistencyLevel.Quorum && isOfPartition && table.Mode == TableMode.Agreed && rows == table.Schema,
            });
        Check(read.Outcome);
        return read;
    }

    private async Task WriteEntryAsync(DynamoTable table, RowKey entry, bool isRemoved) =>
        await WriteAsync(table, entry, ItemMutation.OfEntry(entry, isRemoved, new WriteTimestamp(services.Time.Microseconds()), Now));

    private ReplicaRequirement Required(DynamoTable table, ConsistencyLevel level) =>
        _requirements.GetOrAdd(table.Keyspace, static (keyspace, datacenter) => Requirements.Of(keyspace, datacenter), services.LocalDatacenter)[(int)level];

    /// <exception cref="DynamoException">It is no success.</exception>
    public static void Check(in RequestOutcome outcome)
    {
        if (!outcome.IsSuccess)
        {
            throw outcome.Result switch
            {
                RequestResult.Unavailable => DynamoException.Unavailable($"Fewer than {outcome.Required} replicas are up, or they have not elected a leader yet"),
                RequestResult.Overloaded => DynamoException.Throttled("The cluster is overloaded"),
                RequestResult.Failure => DynamoException.Internal("Replicas refused the request; its table may have just been deleted"),
                _ => DynamoException.Internal("Too few replicas answered in time. A write may still be applied"),
            };
        }
    }
}
