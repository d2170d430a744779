using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>Replaces one table of a keyspace with another. Pure.</summary>
internal static class TableReplacement
{
    public static (KeyspaceSchema Changed, string? Problem) Apply(KeyspaceSchema keyspace, ReplaceTable replace, FormatLevel level, Epoch epoch)
    {
        if (!keyspace.Tables.TryGetValue(replace.By, out var by))
        {
            return (keyspace, $"Table '{replace.Keyspace}.{replace.By}' does not exist");
        }

        if (replace.By == replace.Name)
        {
            return (keyspace, null);
        }

        // The target name either belongs to an existing table, or is new and must be validated.
        var replaced = keyspace.Tables.GetValueOrDefault(replace.Name);
        if (replaced is null && SchemaNames.TableProblem(replace.Name, level) is { } problem)
        {
            return (keyspace, problem);
        }

        var changed = keyspace with { Tables = keyspace.Tables.Remove(replace.By).SetItem(replace.Name, Renamed(by, replace.Name, replaced)) };
        return (replaced is null ? changed : DropTransition.Keep(changed, replaced, epoch, replace.DroppedAt), null);
    }

    /// <summary>Renames the table. Each index takes the name of the index that it replaces, so DROP INDEX still finds it.</summary>
    private static TableSchema Renamed(TableSchema table, string name, TableSchema? replaced)
    {
        var indexes = ImmutableSortedDictionary.CreateBuilder<string, IndexSchema>(StringComparer.Ordinal);
        foreach (var index in table.Indexes.Values)
        {
            var same = replaced?.Indexes.Values.FirstOrDefault(index.IsLike);
            var next = index with { Name = same?.Name ?? index.Name };
            indexes.Add(next.Name, next);
        }

        return table.WithName(name).WithIndexes(indexes.ToImmutable());
    }
}
