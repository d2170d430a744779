using System.Collections.Immutable;
using Coterie.Cql.Plans;

namespace Coterie.Cql.Syntax;

/// <param name="Selectors">Empty for <c>*</c>.</param>
internal sealed record SelectStatement(
    TableName Table,
    bool Json,
    bool Distinct,
    ImmutableArray<Selector> Selectors,
    ImmutableArray<Relation> Where,
    ImmutableArray<Term> GroupBy,
    ImmutableArray<(string Column, bool Descending)> OrderBy,
    Term? PartitionLimit,
    Term? Limit,
    bool AllowFiltering,
    int MarkerCount) : Statement;

/// <param name="Alias">Null if the result column is named after the term's text.</param>
internal sealed record Selector(Term Value, string? Alias);

/// <summary>One restriction of WHERE.</summary>
/// <param name="Columns">One column, or several in a tuple or in token().</param>
/// <param name="Values">
/// A single term. For <see cref="ComparisonOperator.In"/>, all terms in the parentheses (<paramref name="InList"/> is true), or else the
/// list's bind marker.
/// </param>
internal sealed record Relation(
    RelationTarget Target, ImmutableArray<string> Columns, ComparisonOperator Operator, ImmutableArray<Term> Values, bool InList)
{
    /// <summary>The key in <c>m[key] = value</c>; null if the whole column is restricted.</summary>
    public Term? Key { get; init; }
}

internal enum RelationTarget : byte
{
    Column,
    Tuple,
    Token,
}
