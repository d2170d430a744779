using System.Collections.Immutable;

namespace Coterie.Cql.Syntax;

internal sealed class SelectParser(Cursor cursor, TermParser terms, RelationParser relations)
{
    private readonly TermParser _selected = new(cursor, takesNames: true);

    public SelectStatement Parse()
    {
        cursor.ExpectKeyword("select");
        var json = TryTakeWord("json");
        var distinct = TryTakeWord("distinct");

        var selectors = ParseSelectors();
        cursor.ExpectKeyword("from");
        var table = cursor.TakeTableName();
        ImmutableArray<Relation> where = cursor.TryTakeKeyword("where") ? relations.ParseWhere() : [];
        var groupBy = ParseGroupBy();
        var orderBy = ParseOrderBy();
        var partitionLimit = ParsePartitionLimit();
        var limit = cursor.TryTakeKeyword("limit") ? terms.ParseIntegerOrMarker("LIMIT") : null;
        var allowFiltering = cursor.TryTakeKeyword("allow");
        if (allowFiltering)
        {
            cursor.ExpectKeyword("filtering");
        }

        return new SelectStatement(table, json, distinct, selectors, where, groupBy, orderBy, partitionLimit, limit, allowFiltering, cursor.MarkerCount);
    }

    private ImmutableArray<Term> ParseGroupBy()
    {
        if (!cursor.TryTakeKeyword("group"))
        {
            return [];
        }

        cursor.ExpectKeyword("by");
        var grouped = ImmutableArray.CreateBuilder<Term>();
        do
        {
            grouped.Add(_selected.ParseTerm());
        }
        while (cursor.TryTakeSymbol(","));
        return grouped.DrainToImmutable();
    }

    private Term? ParsePartitionLimit()
    {
        if (!cursor.TryTakeKeyword("per"))
        {
            return null;
        }

        cursor.ExpectKeyword("partition");
        cursor.ExpectKeyword("limit");
        return terms.ParseIntegerOrMarker("PER PARTITION LIMIT");
    }

    /// <summary>Takes a keyword such as JSON or DISTINCT, unless it is used here as a column name.</summary>
    private bool TryTakeWord(string word)
    {
        var isThere = cursor.IsKeyword(word) && !IsEndOfSelector(cursor.Peek(1));
        if (isThere)
        {
            cursor.Take();
        }

        return isThere;
    }

    private static bool IsEndOfSelector(Lexeme next) =>
        next.IsSymbol(",") || next.IsSymbol("(") || next.IsKeyword("from") || next.IsKeyword("as") || next.Kind == LexemeKind.End;

    private ImmutableArray<Selector> ParseSelectors()
    {
        if (cursor.TryTakeSymbol("*"))
        {
            return [];
        }

        var selectors = ImmutableArray.CreateBuilder<Selector>();
        do
        {
            selectors.Add(new Selector(_selected.ParseValue(), cursor.TryTakeKeyword("as") ? cursor.TakeName("alias") : null));
        }
        while (selectors.Count <= Limits.SelectorsMax && cursor.TryTakeSymbol(","));
        return selectors.Count <= Limits.SelectorsMax ? selectors.DrainToImmutable() : throw new CqlInvalidException($"A SELECT can have at most {Limits.SelectorsMax} result columns");
    }

    private ImmutableArray<(string Column, bool Descending)> ParseOrderBy()
    {
        if (!cursor.TryTakeKeyword("order"))
        {
            return [];
        }

        cursor.ExpectKeyword("by");
        var columns = ImmutableArray.CreateBuilder<(string, bool)>();
        do
        {
            var column = cursor.TakeName("name of a column");
            if (cursor.IsKeyword("ann"))
            {
                throw new CqlInvalidException("ORDER BY ... ANN OF is not supported");
            }

            var descending = cursor.TryTakeKeyword("desc");
            if (!descending)
            {
                cursor.TryTakeKeyword("asc");
            }

            columns.Add((column, descending));
        }
        while (cursor.TryTakeSymbol(","));
        return columns.DrainToImmutable();
    }
}
