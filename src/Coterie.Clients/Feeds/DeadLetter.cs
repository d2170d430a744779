using System.Diagnostics.CodeAnalysis;
using Coterie.Clients.Mapping;

namespace Coterie.Clients.Feeds;

/// <summary>A record that a processor has set aside. It is a copy, and stays until it is replayed or discarded.</summary>
/// <typeparam name="T">The type of the row.</typeparam>
public sealed class DeadLetter<[DynamicallyAccessedMembers(TypeShape.Members)] T>
{
    private readonly DeadLetterTable _table;
    private readonly DeadLetterTable.Row _row;

    internal DeadLetter(DeadLetterTable table, DeadLetterTable.Row row) => (_table, _row) = (table, row);

    /// <summary>The record's shard.</summary>
    public int Shard => _row.Shard;

    /// <summary>The record's number.</summary>
    public long Number => _row.Number;

    /// <summary>The last attempt's exception, with its stack trace.</summary>
    public string Error => _row.Error;

    /// <summary>When the record was set aside.</summary>
    public DateTimeOffset FailedAt => _row.FailedAt;

    /// <summary>Returns the record, with the columns that the table had at the time.</summary>
    /// <exception cref="ConversionException">The record does not fit the row type.</exception>
    public FeedRecord<T> ReadRecord() =>
        new(Shard, Number, _row.Id, _row.Operation, _row.WrittenAt, new RawRow(_row.Metadata, _row.Data).As<T>(new ResultLayouts()));

    /// <summary>
    /// Passes the record to a handler, and removes the dead letter if that succeeds. The record arrives out of order, because later records
    /// have been handled already.
    /// </summary>
    public async Task ReplayAsync(Func<FeedRecord<T>, CancellationToken, Task> handle, CancellationToken cancellationToken = default)
    {
        await handle(ReadRecord(), cancellationToken).ConfigureAwait(Connections.Scheduling.IsOwn);
        await DiscardAsync(cancellationToken).ConfigureAwait(Connections.Scheduling.IsOwn);
    }

    /// <summary>Removes the dead letter without handling its record.</summary>
    public Task DiscardAsync(CancellationToken cancellationToken = default) => _table.RemoveAsync(_row, cancellationToken);
}
