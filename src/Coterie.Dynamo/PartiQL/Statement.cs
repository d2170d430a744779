using System.Collections.Immutable;
using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>A parsed PartiQL statement with its parameters filled in, validated as far as is possible without its table.</summary>
internal abstract record Statement(string Table, Condition? Where);

/// <param name="Columns">The SELECT list, or null for <c>*</c>.</param>
internal sealed record SelectStatement(string Table, string? Index, SelectList? Columns, Condition? Where, ImmutableArray<OrderTerm> Order) : Statement(Table, Where);

internal readonly record struct OrderTerm(string Attribute, bool IsDescending);

/// <summary>An INSERT (a put), an UPDATE, a DELETE or an EXISTS (a check).</summary>
internal sealed record WriteStatement(ActionKind Kind, string Table, Condition? Where) : Statement(Table, Where)
{
    /// <summary>The item of an INSERT.</summary>
    public Item? Item { get; init; }

    public Update? Update { get; init; }

    public ReturnValues Returns { get; init; }
}
