using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Cql.Syntax;

/// <summary>Parses values and expressions.</summary>
/// <param name="takesNames">True in the selection of a SELECT, where column names are valid terms.</param>
internal sealed class TermParser(Cursor cursor, bool takesNames = false)
{
    private readonly TypeParser _types = new(cursor);

    /// <summary>Parses a term or an arithmetic expression.</summary>
    public Term ParseValue() => ParseRest(ParseOperand());

    /// <summary>Parses the rest of an expression whose first operand has already been read.</summary>
    public Term ParseRest(Term first) => cursor.Checked(ParseSum(ParseProduct(first)));

    private Term ParseSum(Term left)
    {
        while (cursor.IsSymbol("+") || cursor.IsSymbol("-"))
        {
            var symbol = cursor.Take().Text[0];
            left = new OperationTerm(symbol, left, ParseProduct(ParseOperand()));
        }

        return left;
    }

    private Term ParseProduct(Term left)
    {
        while (cursor.IsSymbol("*") || cursor.IsSymbol("/") || cursor.IsSymbol("%"))
        {
            var symbol = cursor.Take().Text[0];
            left = new OperationTerm(symbol, left, ParseOperand());
        }

        return left;
    }

    public Term ParseTerm() => cursor.Checked(ParseOperand());

    private Term ParseOperand()
    {
        cursor.Enter();
        var term = ParseTermInside();
        while (takesNames && (cursor.IsSymbol("[") || cursor.IsSymbol(".")))
        {
            term = ParsePart(term);
        }

        cursor.Leave();
        return term;
    }

    /// <summary>Parses an integer or a bind marker, for LIMIT, TTL and TIMESTAMP.</summary>
    public Term ParseIntegerOrMarker(string what)
    {
        var current = cursor.Current;
        return current.Kind == LexemeKind.Integer || (current.IsSymbol("-") && cursor.Peek(1).Kind == LexemeKind.Integer) || current.IsSymbol("?") || current.IsSymbol(":")
            ? ParseTerm()
            : throw cursor.Unexpected($"integer or bind marker for {what} expected");
    }

    public ImmutableArray<Term> ParseList(string end)
    {
        var items = ImmutableArray.CreateBuilder<Term>();
        if (cursor.TryTakeSymbol(end))
        {
            return [];
        }

        do
        {
            items.Add(ParseValue());
        }
        while (cursor.TryTakeSymbol(","));
        cursor.ExpectSymbol(end);
        return items.DrainToImmutable();
    }

    /// <summary>Parses a field, element or slice access on the preceding term.</summary>
    private Term ParsePart(Term of)
    {
        if (cursor.TryTakeSymbol("."))
        {
            return new FieldOfTerm(of, cursor.TakeName("name of a field"));
        }

        cursor.ExpectSymbol("[");
        var from = cursor.IsSymbol("..") ? null : ParseValue();
        if (from is not null && cursor.TryTakeSymbol("]"))
        {
            return new ElementTerm(of, from);
        }

        cursor.ExpectSymbol("..");
        var to = cursor.IsSymbol("]") ? null : ParseValue();
        cursor.ExpectSymbol("]");
        return new SliceTerm(of, from, to);
    }

    private Term ParseTermInside()
    {
        var current = cursor.Current;
        switch (current.Kind)
        {
            case LexemeKind.Integer:
                return new LiteralTerm(LiteralKind.Integer, cursor.Take().Text);
            case LexemeKind.Float:
                return new LiteralTerm(LiteralKind.Float, cursor.Take().Text);
            case LexemeKind.String:
                return new LiteralTerm(LiteralKind.String, cursor.Take().Text);
            case LexemeKind.Uuid:
                return new LiteralTerm(LiteralKind.Uuid, cursor.Take().Text);
            case LexemeKind.Hex:
                return new LiteralTerm(LiteralKind.Hex, cursor.Take().Text);
            case LexemeKind.Duration:
                return new LiteralTerm(LiteralKind.Duration, cursor.Take().Text);
            case LexemeKind.Identifier:
                return ParseWord();
            case LexemeKind.QuotedIdentifier when cursor.Peek(1).IsSymbol("("):
                return ParseFunction(cursor.Take().Text);
            case LexemeKind.QuotedIdentifier when takesNames:
                return new NameTerm(cursor.Take().Text);
            case LexemeKind.Symbol:
                return ParseSymbol(current);
            default:
                throw cursor.Unexpected("value expected");
        }
    }

    private Term ParseWord()
    {
        var word = cursor.Current.Text;
        var isCall = cursor.Peek(1).IsSymbol("(");
        if (!isCall && cursor.Peek(1).IsSymbol(".") && (!takesNames || cursor.Peek(3).IsSymbol("(")))
        {
            return ParseQualifiedFunction();
        }

        switch (word)
        {
            case "null":
                cursor.Take();
                return NullTerm.Instance;
            case "true" or "false":
                return new LiteralTerm(LiteralKind.Boolean, cursor.Take().Text);
            case "nan":
                cursor.Take();
                return new LiteralTerm(LiteralKind.Float, "NaN");
            case "infinity":
                cursor.Take();
                return new LiteralTerm(LiteralKind.Float, "Infinity");
            case "cast" when isCall:
                return ParseCast();
        }

        if (isCall)
        {
            return ParseFunction(cursor.Take().Text);
        }

        if (takesNames)
        {
            return new NameTerm(cursor.TakeName("column or function"));
        }

        return IsDuration() ? new LiteralTerm(LiteralKind.Duration, TakeWritten()) : throw cursor.Unexpected("value expected");
    }

    /// <summary>Whether the current word, which could be a name elsewhere, is an ISO 8601 duration.</summary>
    private bool IsDuration() => cursor.Current.Text[0] == 'p' && DurationText.TryParse(cursor.Written, out _, out _, out _);

    private string TakeWritten()
    {
        var written = cursor.Written;
        cursor.Take();
        return written;
    }

    private Term ParseQualifiedFunction()
    {
        var keyspace = cursor.Take().Text;
        cursor.ExpectSymbol(".");
        var name = cursor.TakeName("name of a function");
        return string.Equals(keyspace, "system", StringComparison.Ordinal) || !cursor.IsSymbol("(")
            ? ParseFunction(name)
            : throw new CqlInvalidException($"user-defined functions ({keyspace}.{name}) are not supported");
    }

    private Term ParseFunction(string name)
    {
        cursor.ExpectSymbol("(");
        if (name == "count" && (cursor.IsSymbol("*") || IsConstant(cursor.Current)) && cursor.Peek(1).IsSymbol(")"))
        {
            cursor.Take();
            cursor.ExpectSymbol(")");
            return new CountOfRowsTerm();
        }

        return new FunctionTerm(name, takesNames && name is "writetime" or "maxwritetime" or "ttl" ? [ParseColumn()] : ParseList(")"));
    }

    /// <summary>Parses the argument of writetime, maxwritetime or ttl: a column, or a part of one.</summary>
    private Term ParseColumn()
    {
        Term column = new NameTerm(cursor.TakeName("name of a column"));
        while (!cursor.TryTakeSymbol(")"))
        {
            column = ParsePart(column);
        }

        return column;
    }

    private static bool IsConstant(Lexeme word) => word.Text is "true" or "false"
        || word.Kind is LexemeKind.Integer or LexemeKind.Float or LexemeKind.String or LexemeKind.Uuid or LexemeKind.Hex or LexemeKind.Duration;

    private CastTerm ParseCast()
    {
        cursor.Take();
        cursor.ExpectSymbol("(");
        var of = ParseValue();
        cursor.ExpectKeyword("as");
        var type = _types.Parse();
        cursor.ExpectSymbol(")");
        return new CastTerm(of, type);
    }

    private Term ParseSymbol(Lexeme symbol)
    {
        switch (symbol.Text)
        {
            case "?":
                cursor.Take();
                return new MarkerTerm(cursor.MarkerCount++, null);
            case ":":
                return ParseNamedMarker();
            case "-":
                return ParseNegative();
            case "[":
                cursor.Take();
                return new ListTerm(ParseList("]"));
            case "{":
                return new BracesParser(cursor, this).Parse();
            case "(":
                return ParseParentheses();
            default:
                throw cursor.Unexpected("value expected");
        }
    }

    private MarkerTerm ParseNamedMarker()
    {
        cursor.Take();
        if (cursor.Current.Kind is not (LexemeKind.Identifier or LexemeKind.QuotedIdentifier))
        {
            throw cursor.Unexpected("name of a bind marker expected");
        }

        return new MarkerTerm(cursor.MarkerCount++, cursor.Take().Text);
    }

    /// <summary>A minus sign before a number or a duration is part of the literal; before anything else it is an operator.</summary>
    private Term ParseNegative()
    {
        cursor.Take();
        var current = cursor.Current;
        LiteralKind? kind = current.Kind switch
        {
            LexemeKind.Integer => LiteralKind.Integer,
            LexemeKind.Float => LiteralKind.Float,
            LexemeKind.Duration => LiteralKind.Duration,
            LexemeKind.Identifier when current.Text is "nan" or "infinity" => LiteralKind.Float,
            LexemeKind.Identifier when !takesNames && IsDuration() => LiteralKind.Duration,
            _ => null,
        };
        if (kind is null)
        {
            return new NegationTerm(ParseTerm());
        }

        var text = kind == LiteralKind.Duration ? TakeWritten() : cursor.Take().Text;
        return new LiteralTerm(kind.Value, text switch { "nan" => "NaN", "infinity" => "-Infinity", _ => "-" + text });
    }

    /// <summary>Parses a tuple, a term in parentheses, or a type hint such as <c>(int) 5</c>.</summary>
    private Term ParseParentheses()
    {
        cursor.Take();
        if (cursor.Current.Kind is LexemeKind.Identifier or LexemeKind.QuotedIdentifier && IsTypeHint())
        {
            var type = _types.Parse();
            cursor.ExpectSymbol(")");
            return new TypeHintTerm(type, ParseTerm());
        }

        var items = ParseList(")");
        return items.IsEmpty ? throw cursor.Error("empty tuple") : new TupleTerm(items);
    }

    private bool IsTypeHint() =>
        cursor.Peek(1).IsSymbol("<")
        || (cursor.Peek(1).IsSymbol(")") && cursor.Current.Text is not ("true" or "false" or "null" or "nan" or "infinity") && !IsDuration()
            && (!takesNames || BeginsTerm(cursor.Peek(2)) || IsSignedNumber(cursor.Peek(2), cursor.Peek(3))));

    /// <summary>Distinguishes the type hint <c>(int) -3</c> from the subtraction <c>(n) - 3</c>.</summary>
    private bool IsSignedNumber(Lexeme sign, Lexeme number) =>
        sign.IsSymbol("-") && number is { Kind: LexemeKind.Integer or LexemeKind.Float } or { Kind: LexemeKind.Identifier, Text: "nan" or "infinity" }
        && number.Offset == sign.Offset + 1 && CqlTypeParser.FindNative(cursor.Current.Text) is not null;

    /// <summary>Whether a term starts here. If so, the preceding name in parentheses is a type hint rather than a column.</summary>
    private static bool BeginsTerm(Lexeme next) => next.Kind switch
    {
        LexemeKind.End => false,
        LexemeKind.Symbol => next.Text is "(" or "[" or "{" or "?" or ":",
        LexemeKind.Identifier => next.Text is not ("from" or "as"),
        _ => true,
    };
}
