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
        if (alter.Alteration is AddColumnsSyntax add && scope.Metadata.Table(keyspace, alter.Table.Name) is { } table)
        {
            CounterRules.CheckAdded(table, add.Columns.Select(column => (column.Name, types.BindOfColumn(column))));
        }

        return new SchemaPlan
        {
            Change = new AlterTable(keyspace, alter.Table.Name, alter.IfExists, Bind(alter.Alteration, types)),
            ChangeType = "UPDATED",
            Keyspace = keyspace,
            Table = alter.Table.Name,
            Markers = [],
            PartitionKeyMarkers = [],
        };
    }

    private static TableAlteration Bind(AlterationSyntax alteration, TypeBinder types) => alteration switch
    {
        AddColumnsSyntax add => new AddColumns(
            [.. add.Columns.Select(column => new AddedColumn(column.Name, types.BindOfColumn(column), column.IsStatic))], add.IfNotExists),
        DropColumnsSyntax drop => new DropColumns(drop.Names, drop.IfExists, drop.Microseconds is { } microseconds ? TimeOf(microseconds) : null),
        RenameColumnsSyntax rename => new RenameColumns(rename.Names),
        SetOptionsSyntax set => Bind(set.Options),
        _ => throw new CqlInvalidException("The alteration is not supported"),
    };

    private static DateTimeOffset TimeOf(long microseconds) =>
        microseconds >= 0 && microseconds / 1_000 <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond)
            : throw new CqlInvalidException($"{microseconds} microseconds is not a valid time for dropping a column");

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
