using System.Collections.Immutable;
using Coterie.Cql.Plans;

namespace Coterie.Cql.Syntax;

internal abstract record Statement
{
    /// <summary>Whether a change of the schema ends with IGNORING ABSENT NODES.</summary>
    public bool IgnoresAbsentNodes { get; init; }
}

/// <summary>A table's name, with its keyspace if that was given.</summary>
internal sealed record TableName(string? Keyspace, string Name);

internal sealed record UseStatement(string Keyspace) : Statement;

/// <summary>INSERT, UPDATE or DELETE: the statements that a batch may contain.</summary>
internal abstract record ModificationStatement(TableName Table, UsingClause Using) : Statement
{
    /// <summary>The index of the statement's first bind marker in the whole text; non-zero only inside a batch.</summary>
    public int FirstMarker { get; init; }

    public int MarkerCount { get; init; }

    /// <summary>The IF clause; null if the write is unconditional.</summary>
    public Condition? Condition { get; init; }
}

internal enum ConditionKind : byte
{
    /// <summary>IF NOT EXISTS</summary>
    NotExists,

    /// <summary>IF EXISTS</summary>
    Exists,

    /// <summary>IF column = … AND …</summary>
    Columns,
}

/// <param name="Columns">Empty unless the kind is <see cref="ConditionKind.Columns"/>.</param>
internal sealed record Condition(ConditionKind Kind, ImmutableArray<ColumnComparison> Columns);

/// <summary>One comparison in an IF clause.</summary>
/// <param name="Key">The element's key or the field's name; null for the whole column.</param>
/// <param name="Values">A single term. For IN, all the terms in parentheses (InList is true), or else the list's marker.</param>
internal sealed record ColumnComparison(string Column, Term? Key, ComparisonOperator Operator, ImmutableArray<Term> Values, bool InList);

internal sealed record UsingClause(Term? Timestamp, Term? TimeToLive)
{
    public static UsingClause None { get; } = new(null, null);
}

internal sealed record InsertStatement(TableName Table, ImmutableArray<(string Column, Term Value)> Values, UsingClause Using)
    : ModificationStatement(Table, Using);

/// <summary>INSERT … JSON: the column values are given as a JSON object.</summary>
/// <param name="LeavesOthers">DEFAULT UNSET: omitted columns are left unchanged instead of being set to null.</param>
internal sealed record InsertJsonStatement(TableName Table, Term Json, bool LeavesOthers, UsingClause Using) : ModificationStatement(Table, Using);

internal sealed record UpdateStatement(TableName Table, UsingClause Using, ImmutableArray<Assignment> Assignments, ImmutableArray<Relation> Where)
    : ModificationStatement(Table, Using);

internal enum AssignmentKind : byte
{
    /// <summary>c = value</summary>
    Set,

    /// <summary>c = c + value</summary>
    Append,

    /// <summary>c = value + c</summary>
    Prepend,

    /// <summary>c = c - value</summary>
    Remove,

    /// <summary>c[key] = value</summary>
    SetElement,

    /// <summary>c.field = value</summary>
    SetField,
}

/// <param name="Key">The element's key or the field's name; null for the whole column.</param>
internal sealed record Assignment(AssignmentKind Kind, string Column, Term? Key, Term Value);

/// <summary>The name of a field of a user-defined type, used in place of an element's key.</summary>
internal sealed record FieldName(string Name) : Term;

/// <param name="Selections">The columns or elements to delete; empty to delete whole rows.</param>
internal sealed record DeleteStatement(TableName Table, ImmutableArray<DeleteSelection> Selections, UsingClause Using, ImmutableArray<Relation> Where)
    : ModificationStatement(Table, Using);

/// <param name="Key">The element's key or the field's name; null for the whole column.</param>
internal sealed record DeleteSelection(string Column, Term? Key);

internal sealed record BatchStatement(BatchKind Kind, Term? Timestamp, ImmutableArray<ModificationStatement> Statements, int MarkerCount) : Statement;
