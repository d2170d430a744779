using System.Collections.Immutable;
using Coterie.Cql.Plans;

namespace Coterie.Cql.Syntax;

/// <summary>Parses an operator and its right-hand side, for both WHERE and IF.</summary>
internal sealed class ComparisonParser(Cursor cursor, TermParser terms)
{
    /// <summary>Parses CONTAINS or CONTAINS KEY, which apply only to a whole column. Null if neither follows.</summary>
    public ComparisonOperator? TryParseContains() =>
        !cursor.TryTakeKeyword("contains") ? null : cursor.TryTakeKeyword("key") ? ComparisonOperator.ContainsKey : ComparisonOperator.Contains;

    public ComparisonOperator ParseOperator()
    {
        var current = cursor.Current;
        ComparisonOperator? found = current.Kind is not (LexemeKind.Symbol or LexemeKind.Identifier) ? null : current.Text switch
        {
            "=" => ComparisonOperator.Equal,
            "!=" => ComparisonOperator.NotEqual,
            "<" => ComparisonOperator.Less,
            "<=" => ComparisonOperator.LessOrEqual,
            ">" => ComparisonOperator.Greater,
            ">=" => ComparisonOperator.GreaterOrEqual,
            "in" => ComparisonOperator.In,
            "like" => ComparisonOperator.Like,
            _ => null,
        };
        if (found is null)
        {
            throw cursor.Unexpected("operator expected");
        }

        cursor.Take();
        return found.Value;
    }

    /// <returns>A single term; for <c>IN (…)</c> all its terms, with InList true; for <c>IN ?</c> the list's bind marker.</returns>
    public (ImmutableArray<Term> Values, bool InList) ParseRight(ComparisonOperator comparison)
    {
        if (comparison != ComparisonOperator.In)
        {
            return ([terms.ParseValue()], false);
        }

        if (cursor.TryTakeSymbol("("))
        {
            return (terms.ParseList(")"), true);
        }

        return cursor.IsSymbol("?") || cursor.IsSymbol(":")
            ? ([terms.ParseTerm()], false)
            : throw cursor.Unexpected("list in parentheses or bind marker expected after IN");
    }
}
