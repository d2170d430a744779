using Coterie.Dynamo.Tables;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Server.Dynamo.Items;

/// <summary>Iterates over the results of a read command in batches.</summary>
/// <param name="schema">The table itself, or the entries of one of its indexes.</param>
internal sealed class RowCursor(ItemRows rows, DynamoTable table, TableSchema schema, ReadCommand command, bool isConsistent)
{
    /// <summary>Whether to read with <see cref="ItemRows.ReadAllWritesAsync"/>.</summary>
    public bool SeesAllWrites { get; init; }

    /// <summary>The point after which the next batch starts. Null at the start.</summary>
    public ResumePoint? After { get; private set; } = command.ResumeAfter;

    public bool IsAtEnd { get; private set; }

    /// <summary>Reads the next batch. It may include deleted rows, which do not count against the limit.</summary>
    public async Task<List<(RowKey Key, ReadOnlyMemory<byte> Row)>> NextAsync(int limit)
    {
        var next = command.With(After, limit);
        var read = await (SeesAllWrites ? rows.ReadAllWritesAsync(table, next) : rows.ReadAsync(table, schema, next, isConsistent));
        IsAtEnd = read.StoppedAfter is null && (read.Exhausted || read.Partitions.Count == 0);
        After = read.StoppedAfter ?? (read.Partitions is [.., var last] ? new ResumePoint(last.Token, last.PartitionKey, last.Rows is [.., var row] ? row.EntryKey : default) : null);
        return [.. read.Partitions.SelectMany(partition => partition.Rows.Select(row => (new RowKey(schema, partition.PartitionKey, row.EntryKey), row.Row)))];
    }

    /// <summary>Reads the next batch as items. Only for a cursor over the table itself, not an index.</summary>
    public async Task<List<ItemRow>> NextItemsAsync(int limit) => (await NextAsync(limit)).ConvertAll(found => ItemRow.Of(table, found.Key, found.Row));
}
