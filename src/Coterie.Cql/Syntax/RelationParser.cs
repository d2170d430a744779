using System.Collections.Immutable;
using Coterie.Cql.Plans;

namespace Coterie.Cql.Syntax;

/// <summary>Parses a WHERE clause: relations joined by AND. An unsupported operator is rejected with an error that names it.</summary>
internal sealed class RelationParser(Cursor cursor, TermParser terms)
{
    private readonly ComparisonParser _comparisons = new(cursor, terms);

    public ImmutableArray<Relation> ParseWhere()
    {
        var relations = ImmutableArray.CreateBuilder<Relation>();
        do
        {
            relations.Add(ParseRelation());
        }
        while (cursor.TryTakeKeyword("and"));
        return relations.DrainToImmutable();
    }

    private Relation ParseRelation()
    {
        if (cursor.IsKeyword("token") && cursor.Peek(1).IsSymbol("("))
        {
            return ParseTokenRelation();
        }

        if (cursor.IsKeyword("expr") && cursor.Peek(1).IsSymbol("("))
        {
            throw new CqlInvalidException("expr() is not supported: no kind of index has expressions of its own");
        }

        if (!cursor.IsSymbol("("))
        {
            return ParseColumnRelation();
        }

        if (cursor.Peek(1).Kind is LexemeKind.Identifier or LexemeKind.QuotedIdentifier
            && (cursor.Peek(2).IsSymbol(",") || cursor.Peek(2).IsSymbol(")")))
        {
            return ParseTupleRelation();
        }

        cursor.Enter();
        cursor.ExpectSymbol("(");
        var relation = ParseRelation();
        cursor.ExpectSymbol(")");
        cursor.Leave();
        return relation;
    }

    private Relation ParseTokenRelation()
    {
        cursor.ExpectKeyword("token");
        var columns = ParseColumns();
        return cursor.IsKeyword("in")
            ? throw cursor.Unexpected("token() has no IN")
            : new Relation(RelationTarget.Token, columns, ParseOperator("token()"), [terms.ParseValue()], InList: false);
    }

    private Relation ParseTupleRelation()
    {
        var columns = ParseColumns();
        var comparison = ParseOperator($"({string.Join(", ", columns)})");
        var first = comparison == ComparisonOperator.In && cursor.IsSymbol("(") ? cursor.Peek(1) : cursor.Current;
        if (!first.IsSymbol("(") && !first.IsSymbol("?") && !first.IsSymbol(":") && !(comparison == ComparisonOperator.In && first.IsSymbol(")")))
        {
            throw cursor.Unexpected("tuple or bind marker expected");
        }

        return ParseRight(RelationTarget.Tuple, columns, comparison);
    }

    private Relation ParseColumnRelation()
    {
        var column = cursor.TakeName("name of a column");
        Term? key = null;
        if (cursor.TryTakeSymbol("["))
        {
            key = terms.ParseTerm();
            cursor.ExpectSymbol("]");
        }
        else if (_comparisons.TryParseContains() is { } contains)
        {
            return ParseRight(RelationTarget.Column, [column], contains);
        }

        return ParseRight(RelationTarget.Column, [column], ParseOperator(column)) with { Key = key };
    }

    private Relation ParseRight(RelationTarget target, ImmutableArray<string> columns, ComparisonOperator comparison)
    {
        var (values, inList) = _comparisons.ParseRight(comparison);

        // As in Cassandra, IN with a single value is treated as =. Indexes, ORDER BY and conditions may rely on this.
        return comparison == ComparisonOperator.In && inList && values.Length == 1
            ? new Relation(target, columns, ComparisonOperator.Equal, values, InList: false)
            : new Relation(target, columns, comparison, values, inList);
    }

    private ImmutableArray<string> ParseColumns()
    {
        cursor.ExpectSymbol("(");
        var columns = ImmutableArray.CreateBuilder<string>();
        do
        {
            columns.Add(cursor.TakeName("name of a column"));
        }
        while (cursor.TryTakeSymbol(","));
        cursor.ExpectSymbol(")");
        return columns.DrainToImmutable();
    }

    private ComparisonOperator ParseOperator(string restricted)
    {
        var current = cursor.Current;
        if (current.IsSymbol("!=") || (current.IsKeyword("is") && cursor.Peek(1).IsKeyword("not")))
        {
            throw new CqlInvalidException($"{current.Text.ToUpperInvariant()} is not supported: the restriction on {restricted} would need an index");
        }

        return _comparisons.ParseOperator();
    }
}
