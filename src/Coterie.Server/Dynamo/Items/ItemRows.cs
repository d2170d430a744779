using System.Runtime.CompilerServices;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Consistency;
using Coterie.Model.Deletes;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Items;

/// <summary>
/// Reads and writes the rows of items and index entries through the same coordinators as CQL, at the consistency levels that the table's
/// mode requires. Failures are converted to DynamoDB errors.
/// </summary>
internal sealed class ItemRows(ExecutionServices services)
{
    /// <summary>A client's write to a regional table leaves room for this many amendments of the version that it replaces.</summary>
    private const int AmendmentsMax = 7;

    private readonly ConditionalWeakTable<KeyspaceSchema, ReplicaRequirement[]> _requirements = [];

    public CreationTime Now => new(services.Time.GetUtcNow().ToUnixTimeMilliseconds());

    public long NowSeconds => services.Time.GetUtcNow().ToUnixTimeSeconds();

    public async ValueTask<ItemRow> ReadAsync(DynamoTable table, ItemKey key, bool isConsistent) =>
        ItemRow.In((await ReadAsync(table, table.Schema, ItemRow.ReadOf([key], NowSeconds), isConsistent)).Partitions, key);

    /// <param name="rows">The table itself, or the entries of one of its indexes.</param>
    /// <param name="isConsistent">True to read at the leader, a serial level or a quorum, by the table's mode. False for any replica.</param>
    public ValueTask<ReadOutcome> ReadAsync(DynamoTable table, TableSchema rows, ReadCommand command, bool isConsistent) =>
        ReadAsync(table, rows, command, isConsistent ? ConsistencyLevel.Quorum : ConsistencyLevel.One);

    /// <summary>Reads every acknowledged write of a range, which in a regional table needs a quorum of each data centre.</summary>
    public ValueTask<ReadOutcome> ReadAllWritesAsync(DynamoTable table, ReadCommand command) =>
        ReadAsync(table, table.Schema, command, table.Mode == TableMode.Regional ? ConsistencyLevel.EachQuorum : ConsistencyLevel.Quorum);

    /// <summary>Reads an item of a leaderless table from all replicas and merges the results.</summary>
    public async Task<ItemRow> ReadEverywhereAsync(DynamoTable table, ItemKey key) =>
        ItemRow.In((await ReadAsync(table, table.Schema, ItemRow.ReadOf([key], NowSeconds), ConsistencyLevel.All)).Partitions, key);

    /// <summary>Reads rows of one partition through a compare-and-set, which is linearizable and also returns the timestamps of deleted rows.</summary>
    public async Task<ItemRow[]> ReadLinearizableAsync(DynamoTable table, IReadOnlyList<ItemKey> keys)
    {
        ItemRow[] seen = [];
        await CompareAndSetAsync(table, keys, expectsNothing: false, rows =>
        {
            seen = rows;
            return default;
        });
        return seen;
    }

    /// <param name="decide">Returns the mutation, or an empty one to write nothing. Called again if the rows change.</param>
    /// <param name="beforeWrite">Awaited between each decision to write and its write.</param>
    /// <param name="keepsTimestamps">Whether the mutation has its final timestamps. Only for a leaderless table.</param>
    public async Task CompareAndSetAsync(
        DynamoTable table, IReadOnlyList<ItemKey> keys, bool expectsNothing, Func<ItemRow[], ReadOnlyMemory<byte>> decide,
        Func<Task>? beforeWrite = null, bool keepsTimestamps = false)
    {
        var (read, quorum) = (ItemRow.ReadOf(keys, NowSeconds), Required(table, ConsistencyLevel.Quorum));
        var request = new ConditionalRequest(table.Keyspace, table.Schema, read, Decide, expectsNothing, services.Timeouts.WriteOf(keys.Count * DynamoLimits.ItemBytesMax / 10))
        {
            SerialRequirement = quorum,
            Requirement = quorum,
            BeforeWrite = beforeWrite,
            KeepsTimestamps = keepsTimestamps,
            TimestampGap = table.Mode == TableMode.Regional ? AmendmentsMax : 0,
        };
        var written = await services.Coordinators.ConditionalWrites.WriteAsync(request);
        if (written.IsTooLarge)
        {
            throw DynamoException.Validation("The items of one partition are too large for one transaction");
        }

        Check(table, written.Outcome);

        ReadOnlyMemory<byte>? Decide(IReadOnlyList<PartitionRows> found) =>
            decide([.. keys.Select(key => ItemRow.In(found, key))]) is { IsEmpty: false } mutation
            ? mutation : (ReadOnlyMemory<byte>?)null;
    }

    /// <summary>Performs a blind write. An eventual table is always writable: without a quorum it falls back to one replica.</summary>
    /// <param name="row">Any row that the mutation writes, used for routing.</param>
    /// <returns>A newer timestamp above which the write must be sent again, or null if the write has won.</returns>
    public async ValueTask<WriteTimestamp?> WriteAsync(DynamoTable table, RowKey row, ReadOnlyMemory<byte> mutation, bool isStampedByClock = false)
    {
        var request = new WriteRequest(table.Keyspace, row.Table, row.Token, mutation, Required(table, ConsistencyLevel.Quorum), services.Timeouts.Write, WantReport: false)
        {
            IsStampedByClock = isStampedByClock,
        };
        var written = await services.Coordinators.Writes.WriteAsync(request);
        if (table.Mode == TableMode.Eventual && written.Outcome.Result is RequestResult.Unavailable or RequestResult.Timeout)
        {
            var atOne = await services.Coordinators.Writes.WriteAsync(request with { Requirement = Required(table, ConsistencyLevel.One) });
            written = written.Outcome.Result == RequestResult.Timeout ? atOne.AsPossiblyApplied : atOne;
        }

        // A throttling error guarantees that nothing was written, but in a leaderless table some replicas may have the write.
        Check((table.Mode == TableMode.Eventual && written.Outcome.Result == RequestResult.Overloaded ? written.AsPossiblyApplied : written).Outcome);
        if (written.NewerStamp is not { } bound)
        {
            return null;
        }

        var stored = new StoredTimestamps(services.Coordinators.Reads, services.Time);
        if (!stored.IsFarAhead(bound))
        {
            return bound;
        }

        var newest = await stored.ToExceedAsync(request, bound, NewestTimestamp.OfMutation(mutation.Span));
        Check(newest is null ? written.Outcome with { Result = RequestResult.Timeout } : written.Outcome);
        return newest;
    }

    public Task AddEntriesAsync(DynamoTable table, IEnumerable<RowKey> entries) => Task.WhenAll(entries.Select(entry => WriteEntryAsync(table, entry, isRemoved: false)));

    /// <summary>Removes index entries. A transient failure is harmless: readers skip dead entries and have them swept.</summary>
    /// <param name="entries">The entries, which must all be dead.</param>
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
            new ReadRequest(table.Keyspace, rows, command, Required(table, level), isOfPartition ? services.Timeouts.Read : services.Timeouts.Range, WantReport: false)
            {
                AnyReplica = level == ConsistencyLevel.One,
                IsSerial = level == ConsistencyLevel.Quorum && isOfPartition && table.UsesPaxos && rows == table.Schema,
            });
        Check(table, read.Outcome);
        return read;
    }

    private async Task WriteEntryAsync(DynamoTable table, RowKey entry, bool isRemoved) =>
        await WriteAsync(table, entry, ItemMutation.OfEntry(entry, isRemoved, new WriteTimestamp(services.Time.Microseconds()), Now));

    /// <summary>A regional table has the local form of each level.</summary>
    private ReplicaRequirement Required(DynamoTable table, ConsistencyLevel level)
    {
        var all = _requirements.GetOrAdd(
            table.Keyspace, static (keyspace, here) => Requirements.Of(keyspace, here), services.LocalDatacenter);
        return (table.Mode, level) switch
        {
            (TableMode.Regional, ConsistencyLevel.Quorum) => all[(int)ConsistencyLevel.LocalQuorum],
            (TableMode.Regional, ConsistencyLevel.One) => all[(int)ConsistencyLevel.LocalOne],
            _ => all[(int)level],
        };
    }

    /// <summary>Checks an outcome, and explains why a regional table is unavailable in a data centre that has no copies of it.</summary>
    private void Check(DynamoTable table, in RequestOutcome outcome)
    {
        var here = services.LocalDatacenter;
        if (outcome.Result == RequestResult.Unavailable && table.Mode == TableMode.Regional
            && table.Keyspace.Replication.FactorsSeenFrom(here).GetValueOrDefault(here) == 0)
        {
            var isComing = table.Keyspace.RequestedReplication.FactorsSeenFrom(here).GetValueOrDefault(here) > 0;
            throw DynamoException.Unavailable(
                $"The table is regional, and its keyspace {table.Keyspace.Name} has no copies in the data centre {here}"
                + (isComing ? " until its rows have arrived" : ". ALTER KEYSPACE can add them"));
        }

        Check(outcome);
    }

    /// <exception cref="DynamoException">The outcome is a failure.</exception>
    public static void Check(in RequestOutcome outcome)
    {
        if (!outcome.IsSuccess)
        {
            throw ErrorOf(outcome);
        }
    }

    public static DynamoException ErrorOf(in RequestOutcome failure) => failure.Result switch
    {
        RequestResult.Unavailable when failure.IsRangeLost => DynamoException.Unavailable(RangeLoss.Advice),
        _ when failure.IsRangeLost => DynamoException.Internal(RangeLoss.Advice),
        _ when failure.LacksLeader => DynamoException.Unavailable("The replicas have not elected a leader yet"),
        RequestResult.Unavailable => DynamoException.Unavailable($"Fewer than {failure.Required} replicas are up"),
        RequestResult.Overloaded => DynamoException.Throttled("The cluster is overloaded"),
        _ when failure.IsFloorAhead => DynamoException.Internal(FloorReset.Advice),
        RequestResult.Failure => DynamoException.Internal("Replicas refused the request; its table may have just been deleted, or had its stream turned on or off"),
        _ => DynamoException.Timeout(),
    };
}
