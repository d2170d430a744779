using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Cql.Syntax;

internal sealed record CreateKeyspaceStatement(string Name, bool IfNotExists, ImmutableArray<OptionSyntax> Options) : Statement;

internal sealed record AlterKeyspaceStatement(string Name, bool IfExists, ImmutableArray<OptionSyntax> Options) : Statement;

internal sealed record DropKeyspaceStatement(string Name, bool IfExists) : Statement;

internal sealed record CreateTableStatement(
    TableName Table,
    bool IfNotExists,
    ImmutableArray<ColumnSyntax> Columns,
    ImmutableArray<string> PartitionKey,
    ImmutableArray<string> Clustering,
    ImmutableArray<(string Column, bool Descending)> Order,
    ImmutableArray<OptionSyntax> Options) : Statement;

internal sealed record ColumnSyntax(string Name, TypeSyntax Type, bool IsStatic);

internal sealed record AlterTableStatement(TableName Table, bool IfExists, AlterationSyntax Alteration) : Statement;

internal abstract record AlterationSyntax;

internal sealed record AddColumnsSyntax(ImmutableArray<ColumnSyntax> Columns, bool IfNotExists) : AlterationSyntax;

/// <param name="Microseconds">The value of USING TIMESTAMP; null for the current time.</param>
internal sealed record DropColumnsSyntax(ImmutableArray<string> Names, bool IfExists, long? Microseconds) : AlterationSyntax;

internal sealed record RenameColumnsSyntax(ImmutableArray<(string From, string To)> Names) : AlterationSyntax;

internal sealed record SetOptionsSyntax(ImmutableArray<OptionSyntax> Options) : AlterationSyntax;

internal sealed record CreateTypeStatement(TableName Name, bool IfNotExists, ImmutableArray<(string Name, TypeSyntax Type)> Fields) : Statement;

internal sealed record AlterTypeStatement(TableName Name, bool IfExists, TypeAlterationSyntax Alteration) : Statement;

internal abstract record TypeAlterationSyntax;

internal sealed record AddFieldSyntax((string Name, TypeSyntax Type) Field, bool IfNotExists) : TypeAlterationSyntax;

internal sealed record RenameFieldsSyntax(ImmutableArray<(string From, string To)> Names, bool IfExists) : TypeAlterationSyntax;

internal sealed record DropTypeStatement(TableName Name, bool IfExists) : Statement;

internal sealed record DropTableStatement(TableName Table, bool IfExists) : Statement;

/// <param name="Name">Empty if the name is to be derived from the table and column names.</param>
/// <param name="Target">Null if the column is named without keys(), values(), entries() or full().</param>
internal sealed record CreateIndexStatement(
    TableName Table, string Name, bool IfNotExists, string Column, IndexTarget? Target, string? ClassName, bool IsCustom, OptionSyntax? Options) : Statement;

internal sealed record DropIndexStatement(TableName Index, bool IfExists) : Statement;

/// <summary>DROP of a kind of object that Coterie does not support, such as a function.</summary>
/// <param name="Kind">The kind of object, in lower case.</param>
internal sealed record DropNothingStatement(string Kind, TableName Name, bool IfExists) : Statement;

internal sealed record TruncateStatement(TableName Table) : Statement;

/// <summary>One option of WITH: a constant, or a map of constants.</summary>
/// <param name="Text">The value as CQL text, with strings in quotes.</param>
internal sealed record OptionSyntax(string Name, LiteralTerm? Value, ImmutableArray<(LiteralTerm Key, LiteralTerm Value)> Map, string Text)
{
    public bool IsMap => Value is null;
}
