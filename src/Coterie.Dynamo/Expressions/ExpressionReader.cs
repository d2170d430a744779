using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Coterie.Dynamo.Expressions;

/// <summary>Tokenizes an expression and handles what all expression kinds share: paths, placeholders and limits.</summary>
internal sealed class ExpressionReader
{
    private readonly string _parameter;
    private readonly string _text;
    private readonly Placeholders _placeholders;
    private int _previous;
    private int _end;
    private int _operators;

    /// <param name="parameter">The name of the request parameter that contains the expression.</param>
    public ExpressionReader(string parameter, string text, Placeholders placeholders)
    {
        (_parameter, _text, _placeholders) = (parameter, text, placeholders);
        if (Encoding.UTF8.GetByteCount(text) is > DynamoLimits.ExpressionBytesMax and var size)
        {
            throw Invalid($"Expression size has exceeded the maximum allowed size; expression size: {size}");
        }

        Advance();
        if (IsAtEnd)
        {
            throw Invalid("The expression can not be empty;");
        }
    }

    /// <summary>The current token; empty at the end of the expression.</summary>
    public string Token { get; private set; } = "";

    public bool IsAtEnd => Token.Length == 0;

    /// <summary>True if the current token is the name in a function call.</summary>
    public bool IsCall => IsName && _text.AsSpan(_end).TrimStart() is ['(', ..];

    /// <summary>The token after the ")" that matches the current "(" token. Empty if there is none.</summary>
    public ReadOnlySpan<char> AfterParentheses
    {
        get
        {
            var end = _end;
            for (var depth = 1; depth > 0 && end < _text.Length; end++)
            {
                depth += _text[end] == '(' ? 1 : _text[end] == ')' ? -1 : 0;
            }

            return NextToken(ref end);
        }
    }

    private bool IsName => Token is [var first, ..] && char.IsAsciiLetter(first);

    public DynamoException Invalid(string reason) => DynamoException.Validation($"Invalid {_parameter}: {reason}");

    /// <summary>Shows the current token, and the text from the token before it to the one after it.</summary>
    public DynamoException SyntaxError()
    {
        var end = _end;
        NextToken(ref end);
        return Invalid($"Syntax error; token: \"{(IsAtEnd ? "<EOF>" : Quoted.Of(Token))}\", near: \"{Quoted.Of(_text.AsSpan(_previous..end))}\"");
    }

    /// <summary>Consumes the given symbol or case-insensitive keyword if it is the current token.</summary>
    public bool TryTake(string token)
    {
        var isNext = Token.Equals(token, StringComparison.OrdinalIgnoreCase);
        if (isNext)
        {
            Advance();
        }

        return isNext;
    }

    /// <summary>Like <see cref="TryTake"/>, but also counts the token against the operator limit.</summary>
    public bool TryTakeOperator(string token) =>
        TryTake(token) && (++_operators <= DynamoLimits.OperatorsMax ? true : throw Invalid($"The expression contains too many operators; operator count: {_operators}"));

    public void Expect(string token)
    {
        if (!TryTake(token))
        {
            throw SyntaxError();
        }
    }

    /// <summary>Returns the parsed value if the whole expression has been consumed; otherwise throws a syntax error.</summary>
    public T AtEnd<T>(T read) => IsAtEnd ? read : throw SyntaxError();

    /// <summary>Parses a comma-separated list of one or more elements.</summary>
    public ImmutableArray<T> List<T>(Func<T> read)
    {
        var all = ImmutableArray.CreateBuilder<T>();
        do
        {
            all.Add(read());
        }
        while (TryTake(","));
        return all.DrainToImmutable();
    }

    /// <summary>Parses a function call and returns its arguments.</summary>
    public ImmutableArray<Operand> Call(int count, Func<Operand> readArgument)
    {
        var name = Token;
        TryTakeOperator(name);
        Expect("(");
        var arguments = List(readArgument);
        Expect(")");
        return arguments.Length == count ? arguments
            : throw Invalid($"Incorrect number of operands for operator or function; operator or function: {name}, number of operands: {arguments.Length}");
    }

    public AttributePath RequirePath(Operand operand, string function) =>
        operand as AttributePath ?? throw Invalid($"Operator or function requires a document path; operator or function: {function}");

    public DynamoException UnknownFunction() => Invalid(Token is "attribute_exists" or "attribute_not_exists" or "attribute_type" or "begins_with" or "contains" or "size" or "if_not_exists" or "list_append"
        ? $"The function is not allowed to be used this way in an expression; function: {Token}"
        : $"Invalid function name; function: {Quoted.Of(Token)}");

    public Operand PathOrConstant() => Token is [':', ..] ? Constant() : Path();

    public Constant Constant() => Token is [':', _, ..]
        ? new Constant(_placeholders.Value(Token) is { } value ? Taken(value) : throw Invalid($"An expression attribute value used in expression is not defined; attribute value: {Quoted.Of(Token)}"))
        : throw SyntaxError();

    public AttributePath Path()
    {
        List<PathStep> steps = [Name()];
        while (Token is "." or "[")
        {
            steps.Add(TryTake(".") ? Name() : Index());
        }

        return steps.Count <= Limits.ItemDepthMax ? new AttributePath([.. steps]) : throw Invalid($"The document path has too many nesting levels; nesting levels: {steps.Count}");
    }

    private PathStep Name() => Taken(new PathStep(
        Token is ['#', _, ..] ? _placeholders.Name(Token) ?? throw Invalid($"An expression attribute name used in the document path is not defined; attribute name: {Quoted.Of(Token)}")
        : !IsName ? throw SyntaxError()
        : ReservedWords.Contains(Token) ? throw Invalid($"Attribute name is a reserved keyword; reserved keyword: {Token}")
        : Token));

    private PathStep Index()
    {
        Expect("[");
        var index = int.TryParse(Token, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? Taken(number) : throw SyntaxError();
        Expect("]");
        return new PathStep(null, index);
    }

    private T Taken<T>(T value)
    {
        Advance();
        return value;
    }

    private void Advance() => (_previous, Token) = (_end - Token.Length, NextToken(ref _end).ToString());

    /// <param name="end">On entry, the end offset of the previous token; on return, that of the returned token.</param>
    private ReadOnlySpan<char> NextToken(scoped ref int end)
    {
        var rest = _text.AsSpan(end).TrimStart(" \t\r\n");
        var length = Math.Min(rest.Length, rest is ['<', '=' or '>', ..] or ['>', '=', ..] ? 2 : 1);
        if (rest is [var first, ..] && (first is '#' or ':' || Placeholders.IsLetter(first)))
        {
            while (length < rest.Length && Placeholders.IsLetter(rest[length]))
            {
                length++;
            }
        }

        end = _text.Length - rest.Length + length;
        return rest[..length];
    }
}
