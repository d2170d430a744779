using System.Collections.Immutable;

namespace Coterie.Cql.Syntax;

/// <summary>Parses the IF clause of a conditional write.</summary>
internal sealed class ConditionParser(Cursor cursor, TermParser terms)
{
    private readonly ComparisonParser _comparisons = new(cursor, terms);

    /// <summary>Parses an INSERT's IF NOT EXISTS; null if there is no IF.</summary>
    public Condition? TryParseOfInsert()
    {
        if (!cursor.TryTakeKeyword("if"))
        {
            return null;
        }

        if (!cursor.TryTakeKeyword("not"))
        {
            throw cursor.Unexpected("NOT EXISTS expected: INSERT can have no other condition");
        }

        cursor.ExpectKeyword("exists");
        return new Condition(ConditionKind.NotExists, []);
    }

    /// <summary>Parses the condition of UPDATE or DELETE: IF EXISTS, or column comparisons. Null if there is no IF.</summary>
    public Condition? TryParse()
    {
        if (!cursor.TryTakeKeyword("if"))
        {
            return null;
        }

        if (cursor.IsKeyword("not"))
        {
            throw cursor.Unexpected("EXISTS or the name of a column expected: only INSERT can have IF NOT EXISTS");
        }

        if (cursor.TryTakeKeyword("exists"))
        {
            return new Condition(ConditionKind.Exists, []);
        }

        var columns = ImmutableArray.CreateBuilder<ColumnComparison>();
        do
        {
            columns.Add(ParseComparison());
        }
        while (cursor.TryTakeKeyword("and"));
        return new Condition(ConditionKind.Columns, columns.DrainToImmutable());
    }

    private ColumnComparison ParseComparison()
    {
        var column = cursor.TakeName("name of a column");
        Term? key = cursor.TryTakeSymbol(".") ? new FieldName(cursor.TakeName("name of a field")) : null;
        if (cursor.TryTakeSymbol("["))
        {
            key = terms.ParseValue();
            cursor.ExpectSymbol("]");
        }

        var comparison = key is null ? _comparisons.TryParseContains() ?? _comparisons.ParseOperator() : _comparisons.ParseOperator();
        if (comparison == Plans.ComparisonOperator.Like)
        {
            throw cursor.Error("LIKE cannot be a condition");
        }

        var (values, inList) = _comparisons.ParseRight(comparison);
        return new ColumnComparison(column, key, comparison, values, inList);
    }
}
