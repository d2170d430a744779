using System.Collections.Immutable;

namespace Coterie.Cql.Syntax;

/// <summary>Parses a literal in braces: a set, a map, or a value of a user-defined type.</summary>
internal sealed class BracesParser(Cursor cursor, TermParser terms)
{
    public Term Parse()
    {
        cursor.Take();
        if (cursor.TryTakeSymbol("}"))
        {
            return new SetTerm([]);
        }

        if (cursor.Current.Kind is LexemeKind.Identifier or LexemeKind.QuotedIdentifier && cursor.Peek(1).IsSymbol(":")
            && cursor.Current.Text is not ("true" or "false" or "null" or "nan" or "infinity"))
        {
            return ParseFields();
        }

        var first = terms.ParseValue();
        return cursor.TryTakeSymbol(":") ? ParseMap(first) : ParseSet(first);
    }

    private FieldsTerm ParseFields()
    {
        var fields = ImmutableArray.CreateBuilder<(string, Term)>();
        do
        {
            var name = cursor.TakeName("name of a field");
            cursor.ExpectSymbol(":");
            fields.Add((name, terms.ParseValue()));
        }
        while (cursor.TryTakeSymbol(","));
        cursor.ExpectSymbol("}");
        return new FieldsTerm(fields.DrainToImmutable());
    }

    private SetTerm ParseSet(Term first)
    {
        var items = ImmutableArray.CreateBuilder<Term>();
        items.Add(first);
        while (cursor.TryTakeSymbol(","))
        {
            items.Add(terms.ParseValue());
        }

        cursor.ExpectSymbol("}");
        return new SetTerm(items.DrainToImmutable());
    }

    private MapTerm ParseMap(Term firstKey)
    {
        var entries = ImmutableArray.CreateBuilder<(Term, Term)>();
        entries.Add((firstKey, terms.ParseValue()));
        while (cursor.TryTakeSymbol(","))
        {
            var key = terms.ParseValue();
            cursor.ExpectSymbol(":");
            entries.Add((key, terms.ParseValue()));
        }

        cursor.ExpectSymbol("}");
        return new MapTerm(entries.DrainToImmutable());
    }
}
