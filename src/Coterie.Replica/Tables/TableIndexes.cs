using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Replica.Tables;

/// <summary>A table's indexes for which replicas store entries. Queries on its other indexes scan all rows.</summary>
internal sealed record TableIndexes(TableSchema Table, ImmutableArray<IndexedColumn> Columns)
{
    /// <summary>Returns the table's stored indexes; null if it has none.</summary>
    public static TableIndexes? Of(TableSchema table)
    {
        if (table.Indexes.IsEmpty)
        {
            return null;
        }

        ImmutableArray<IndexedColumn> kept = [.. table.Indexes.Values.Select(index => new IndexedColumn(table, index)).Where(static index => index.IsKept)];
        return kept.IsEmpty ? null : new TableIndexes(table, kept);
    }

    /// <summary>Returns a copy with only the given index; null if it is not among these.</summary>
    public TableIndexes? Only(StorageId index) => Columns.Any(column => column.Id == index) ? this with { Columns = [.. Columns.Where(column => column.Id == index)] } : null;
}
