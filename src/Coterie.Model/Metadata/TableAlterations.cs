using System.Collections.Immutable;
using Coterie.Model.Deletes;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>Applies a clause of ALTER TABLE to a table. Pure and total, as <see cref="MetadataTransition"/> is.</summary>
internal static class TableAlterations
{
    /// <returns>The altered table (the same instance if nothing changed), or an error message.</returns>
    public static (TableSchema Table, string? Problem) Apply(TableSchema table, TableAlteration alteration) => alteration switch
    {
        AddColumns add => Add(table, add),
        DropColumns drop => Drop(table, drop),
        RenameColumns rename => Rename(table, rename),
        SetTableOptions { Values.Feed.Shards: > 0 and var shards } when table.Options.Feed is { } feed && feed.Shards != shards =>
            (table, $"The feed of table {table.Keyspace}.{table.Name} has {feed.Shards} shards, and that cannot be changed"),
        SetTableOptions { Values.SweepExpired: ExpirySweep.Early }
            when table is { SweepsEarly: false, IsAddWins: false } && table.Options.GcGrace > DeletionRules.GraceMin =>
            (table, "Cannot change to sweep_expired = 'early': existing tombstones would lose their grace period. "
                + "Create a new table, or give that period up by setting gc_grace_seconds = 0 first"),
        SetTableOptions set => (Set(table, TableOption.Merge(table.Options, set)), null),
        _ => (table, $"Unknown alteration {alteration.GetType().Name}"),
    };

    private static TableSchema Set(TableSchema table, TableOptions options) =>
        options with { Extra = table.Options.Extra } == table.Options && options.Extra.SequenceEqual(table.Options.Extra) ? table : table.WithOptions(options);

    private static (TableSchema, string?) Add(TableSchema table, AddColumns add)
    {
        var columns = table.Columns.ToBuilder();
        var names = table.Columns.Select(static column => column.Name).ToHashSet(StringComparer.Ordinal);
        var next = NextId(table);
        foreach (var column in add.Columns)
        {
            if (!names.Add(column.Name))
            {
                if (add.IfNotExists)
                {
                    continue;
                }

                return (table, $"Column with name '{Quoted.Of(column.Name)}' already exists");
            }

            if (column.Type.Equals(NativeType.Counter) && !table.IsCounter)
            {
                return (table, $"Cannot have a counter column (\"{Quoted.Of(column.Name)}\") in a non counter table");
            }

            var kind = column.IsStatic ? ColumnKind.Static : ColumnKind.Regular;
            if (table.Dropped.GetValueOrDefault(column.Name) is { } before && ReAddProblem(column, kind, before) is { } problem)
            {
                return (table, problem);
            }

            if (next > ushort.MaxValue)
            {
                return (table, $"Table '{table.Name}' has had {ushort.MaxValue + 1} columns, the most allowed over its lifetime");
            }

            columns.Add(new ColumnSchema(column.Name, kind, column.Type, 0, false, new ColumnId((ushort)next++)));
        }

        return columns.Count == table.Columns.Length ? (table, null) : (table.WithColumns(columns.ToImmutable(), table.Dropped), null);
    }

    /// <summary>Checks that a re-added column is compatible with the dropped one, since clients may still hold old values.</summary>
    private static string? ReAddProblem(AddedColumn column, ColumnKind kind, DroppedColumn before) =>
        before.Type.Equals(NativeType.Counter) ? $"Cannot re-add previously dropped counter column {Quoted.Of(column.Name)}"
        : kind != before.Kind ? $"Cannot re-add previously dropped column '{Quoted.Of(column.Name)}' of kind {kind}, incompatible with previous kind {before.Kind}"
        : !ReadableTypes.Reads(column.Type, before.Type)
            ? $"Cannot add a column '{Quoted.Of(column.Name)}' of type {column.Type.CqlName}, "
                + $"incompatible with previously dropped column of type {before.Type.CqlName}"
        : null;

    private static (TableSchema, string?) Drop(TableSchema table, DropColumns drop)
    {
        var (columns, dropped) = (table.Columns, table.Dropped);
        foreach (var name in drop.Names.Distinct(StringComparer.Ordinal))
        {
            if (columns.FirstOrDefault(column => column.Name == name) is not { } column)
            {
                if (drop.IfExists)
                {
                    continue;
                }

                return (table, $"Column {Quoted.Of(name)} was not found in table '{table.Keyspace}.{table.Name}'");
            }

            if (column.IsKey)
            {
                return (table, $"Cannot drop PRIMARY KEY column {Quoted.Of(name)}");
            }

            if (table.Indexes.Values.FirstOrDefault(index => index.Column == name) is { } index)
            {
                return (table, $"Cannot drop column {Quoted.Of(name)} because it has dependent secondary indexes ({index.Name})");
            }

            columns = columns.Remove(column);
            dropped = dropped.SetItem(name, new DroppedColumn(name, column.Kind, column.Type, column.Id, drop.DroppedAt ?? DateTimeOffset.UnixEpoch));
        }

        return columns.Length == table.Columns.Length ? (table, null) : (table.WithColumns(columns, dropped), null);
    }

    private static (TableSchema, string?) Rename(TableSchema table, RenameColumns rename)
    {
        var columns = table.Columns;
        foreach (var (from, to) in rename.Names)
        {
            if (columns.FirstOrDefault(column => column.Name == from) is not { } column)
            {
                return (table, table.UndefinedColumn(from));
            }

            if (!column.IsKey)
            {
                return (table, $"Cannot rename non PRIMARY KEY column {Quoted.Of(from)}");
            }

            if (columns.Any(other => other.Name == to))
            {
                return (table, $"Cannot rename column {Quoted.Of(from)} to {Quoted.Of(to)} in table '{table.Keyspace}.{table.Name}'; another column with that name already exists");
            }

            if (table.Indexes.Values.Any(index => index.Column == from))
            {
                return (table, $"Can't rename column {Quoted.Of(from)} because it has dependent secondary indexes");
            }

            columns = columns.Replace(column, column with { Name = to });
        }

        return (table.WithColumns(columns, table.Dropped), null);
    }

    /// <summary>One more than the highest column id ever used. The record of dropped columns keeps the highest id that each name has had.</summary>
    private static int NextId(TableSchema table) => table.Columns.Where(static column => !column.IsKey).Select(static column => column.Id.Value)
        .Concat(table.Dropped.Values.Select(static column => column.Id.Value)).Select(static id => id + 1).DefaultIfEmpty(0).Max();
}
