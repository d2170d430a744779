using System.Globalization;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>Creates and drops the indexes of tables. Pure.</summary>
internal static class IndexChanges
{
    /// <returns>The table with the index added under the storage id that the change gives, or an error message. If IF NOT EXISTS finds the index, the unchanged
    /// table and no error.</returns>
    public static (TableSchema Changed, string? Problem) Create(KeyspaceSchema keyspace, TableSchema table, CreateIndex create)
    {
        var index = create.Index;
        if (index.Name.Length > 0 && Find(keyspace, index.Name) is not null)
        {
            return (table, create.IfNotExists ? null : $"Index '{Quoted.Of(index.Name)}' already exists");
        }

        if (table.Indexes.Values.FirstOrDefault(index.IsLike) is { } same)
        {
            return (table, create.IfNotExists ? null : $"Index {Quoted.Of(index.Name)} is a duplicate of existing index {same.Name}");
        }

        if (table.Column(index.Column) is not { } column)
        {
            return (table, table.UndefinedColumn(index.Column));
        }

        index = index.Name.Length > 0 ? index : index with { Name = NameOf(keyspace, table, column) };
        var problem = SchemaNames.IndexProblem(index.Name) ?? ProblemOf(table, column, index)
            ?? (table.Indexes.Count >= Limits.IndexesMax ? $"Table '{table.Name}' has {Limits.IndexesMax} indexes already, the most allowed" : null);
        return problem is null ? (table.WithIndexes(table.Indexes.Add(index.Name, index)), null) : (table, problem);
    }

    /// <summary>The table that has the named index; null if there is none.</summary>
    public static TableSchema? Find(KeyspaceSchema keyspace, string index) => keyspace.Tables.Values.FirstOrDefault(table => table.Indexes.ContainsKey(index));

    /// <summary>Generates a unique default name for an index.</summary>
    public static string NameOf(KeyspaceSchema keyspace, TableSchema table, ColumnSchema column)
    {
        var letters = string.Concat(column.Name.Where(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'));
        var name = $"{table.Name}_{letters}_idx";
        for (var i = 0; ; i++)
        {
            var next = i == 0 ? name : string.Create(CultureInfo.InvariantCulture, $"{name}_{i}");
            if (Find(keyspace, next) is null)
            {
                return next;
            }
        }
    }

    private static string? ProblemOf(TableSchema table, ColumnSchema column, IndexSchema index)
    {
        if (table.IsCounter)
        {
            return "Secondary indexes on counter tables aren't supported";
        }

        if (column.Kind == ColumnKind.PartitionKey && (table.PartitionKey.Length == 1 || index.Kind == IndexKind.Attached && table.PartitionKey.Length == 1))
        {
            return $"Cannot create secondary index on the only partition key column {column.Name}";
        }

        if (column.Type.Equals(NativeType.Duration) || column.Type is VectorType || (column.Type is FieldsType && column.Type.IsMultiCell))
        {
            return $"Secondary indexes are not supported on columns of type {column.Type.CqlName} ({column.Name})";
        }

        return (index.Target, column.Type) switch
        {
            (IndexTarget.Keys or IndexTarget.Entries, not MapType) => $"Cannot create an index on {index.TargetText(column)}: the column is not a map",
            (IndexTarget.Full, not CollectionType { Frozen: true }) => $"full() indexes can only be created on frozen collections ({column.Name})",
            (not IndexTarget.Full, CollectionType { Frozen: true }) => $"Frozen collections are immutable and must be fully indexed by using the 'full({column.Name})' modifier",
            _ => null,
        };
    }
}
