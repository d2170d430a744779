using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>Puts one table of a keyspace in the place of another. Pure.</summary>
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

        // The name was given to a table before, or it is that of a new one.
        var replaced = keyspace.Tables.GetValueOrDefault(replace.Name);
        if (replaced is null && SchemaNames.TableProblem(replace.Name, level) is { } problem)
        {
            return (keyspace, problem);
        }

        var changed = keyspace with { Tables = keyspace.Tables.Remove(replace.By).SetItem(replace.Name, Renamed(by, replace.Name, replaced)) };
        return (replaced is null ? changed : DropTransition.Keep(changed, replaced, epoch, replace.DroppedAt), null);
    }

    /// <summary>An index takes the name of the one in whose place it comes: DROP INDEX goes by it.</summary>
    private static TableSchema Renamed(TableSchema table, string name, TableSchema? replaced)
    {
        var indexes = ImmutableSortedDictionary.CreateBuilder<string, IndexSchema>(StringComparer.Ordinal);
        foreach (var index in table.Indexes.Values)
        {
            var same = replaced?.Indexes.Values.FirstOrDefault(one => one.Column == index.Column && one.Target == index.Target && one.Kind == index.Kind);
            var next = index with { Name = same?.Name ?? index.Name };
            indexes.Add(next.Name, next);
        }

        return table.WithName(name).WithIndexes(indexes.ToImmutable());
    }
}
