using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Binds ALTER TABLE to a metadata change. The change is checked against the table later, when the metadata log applies it.</summary>
internal static class AlterTableBinder
{
    public static SchemaPlan Bind(AlterTableStatement alter, Scope scope)
    {
        var keyspace = scope.KeyspaceOf(alter.Table);
        scope.RefuseSystem(keyspace);
        var types = scope.TypesOf(keyspace);
        var table = scope.Metadata.Table(keyspace, alter.Table.Name);
        if (alter.Alteration is AddColumnsSyntax add && table is not null)
        {
            CounterRules.CheckAdded(table, add.Columns.Select(column => (column.Name, types.BindOfColumn(column))));
        }

        return new SchemaPlan
        {
            Change = new AlterTable(keyspace, alter.Table.Name, alter.IfExists, Bind(alter.Alteration, types, table)),
            ChangeType = "UPDATED",
            Keyspace = keyspace,
            Table = alter.Table.Name,
            Markers = [],
            PartitionKeyMarkers = [],
        };
    }

    private static TableAlteration Bind(AlterationSyntax alteration, TypeBinder types, TableSchema? table) => alteration switch
    {
        AddColumnsSyntax add => new AddColumns(
            [.. add.Columns.Select(column => new AddedColumn(column.Name, types.BindOfColumn(column), column.IsStatic))], add.IfNotExists),
        DropColumnsSyntax drop => new DropColumns(drop.Names, drop.IfExists, drop.Microseconds is { } microseconds ? TimeOf(microseconds) : null),
        RenameColumnsSyntax rename => new RenameColumns(rename.Names),
        SetOptionsSyntax set => Bind([.. set.Options.Where(option => !RepeatsFixed(option, table))]),
        _ => throw new CqlInvalidException("The alteration is not supported"),
    };

    private static DateTimeOffset TimeOf(long microseconds) =>
        microseconds >= 0 && microseconds / 1_000 <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond)
            : throw new CqlInvalidException($"{microseconds} microseconds is not a valid time for dropping a column");

    /// <summary>Whether the option cannot be altered, but already has this value. Tools that repeat all options send such ones.</summary>
    private static bool RepeatsFixed(OptionSyntax option, TableSchema? table)
    {
        return table is not null && TableOption.Named(option.Name) is { WhyFixed: not null }
            && ValueIn(TableOptionsBinder.Bind([option], out _)) == ValueIn(table.Options);

        string? ValueIn(TableOptions options) => TableOption.ExtensionsOf(options).FirstOrDefault(one => one.Key == option.Name).Value;
    }

    private static SetTableOptions Bind(ImmutableArray<OptionSyntax> options)
    {
        var values = TableOptionsBinder.Bind(options, out var id);
        if (id is not null)
        {
            throw new CqlConfigurationException("Cannot alter table id.");
        }

        var given = options.Aggregate(GivenOptions.None, static (all, option) => all | TableOption.Named(option.Name) switch
        {
            { WhyFixed: { } reason } => throw new CqlConfigurationException($"Cannot alter the option '{option.Name}': {reason}"),
            var known => known?.Flag ?? GivenOptions.None,
        });
        return new SetTableOptions(values, given);
    }
}
