using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Requests;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Tokenizes a PartiQL statement and handles what all its clauses share: names, paths, lists and limits.</summary>
internal sealed partial class StatementReader
{
    private readonly string _text;
    private int _end;
    private int _operators;
    private int _depth;

    public StatementReader(string text)
    {
        _text = text;
        Take();
    }

    /// <summary>The current token as it is written, with its quotes; empty at the end of the statement.</summary>
    public string Token { get; private set; } = "";

    public bool IsWord => Token is [var first, ..] && (char.IsAsciiLetter(first) || first is '_' or '$');

    /// <summary>True if the current token is a word, or a name in double quotes.</summary>
    public bool IsName => IsWord || Token is ['"', .., '"'];

    /// <summary>True if the current token is the name in a function call.</summary>
    public bool IsCall => IsWord && NextToken().ValueSpan is "(";

    public static DynamoException Malformed(string reason) => DynamoException.Validation($"Statement wasn't well formed, can't be processed: {reason}");

    /// <summary>Returns the text of a string or a quoted name, in which a doubled quote stands for one.</summary>
    public static string Unquoted(string token) => token[1..^1].Replace(new string(token[0], 2), token[..1], StringComparison.Ordinal);

    public DynamoException Expected(string what) =>
        Malformed($"Expected {what}, but found {(Token.Length == 0 ? "the end of the statement" : $"{Quoted.Of(Token)} at character {_end - Token.Length + 1}")}");

    public DynamoException UnknownFunction() => DynamoException.Validation($"Unrecognized function, or the function is not allowed here: {Quoted.Of(Token)}");

    /// <summary>True if the current token is the given symbol or case-insensitive keyword.</summary>
    public bool Is(string token) => Token.Equals(token, StringComparison.OrdinalIgnoreCase);

    /// <summary>Consumes the current token, and returns it.</summary>
    public string Take()
    {
        var (taken, next) = (Token, NextToken());
        (Token, _end) = (next.Value, next.Index + next.Length);
        return taken;
    }

    public bool TryTake(string token) => Is(token) && Take() is not null;

    /// <summary>Like <see cref="TryTake"/>, but also counts the token against the operator limit.</summary>
    public bool TryTakeOperator(string token) => TryTake(token)
        && (++_operators <= DynamoLimits.OperatorsMax ? true : throw DynamoException.Validation($"The statement has more than {DynamoLimits.OperatorsMax} operators and functions"));

    public void Expect(string token)
    {
        if (!TryTake(token))
        {
            throw Expected(token);
        }
    }

    /// <summary>Consumes the token, then parses what follows it.</summary>
    public T After<T>(string token, Func<T> read)
    {
        Expect(token);
        return read();
    }

    /// <summary>Parses something in parentheses.</summary>
    public T Enclosed<T>(Func<T> read)
    {
        Expect("(");
        var inner = ++_depth <= DynamoLimits.OperatorsMax ? read() : throw DynamoException.Validation($"The statement has more than {DynamoLimits.OperatorsMax} levels of parentheses");
        _depth--;
        Expect(")");
        return inner;
    }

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

    /// <summary>Parses a comma-separated list, which may be empty, and the bracket that closes it.</summary>
    public ImmutableArray<T> ListUntil<T>(string closing, Func<T> read)
    {
        var all = Is(closing) ? [] : List(read);
        Expect(closing);
        return all;
    }

    /// <summary>Parses the name of a table, an index, an attribute or a map member. Names are case-sensitive, with or without quotes.</summary>
    public string Name() =>
        !IsName ? throw Expected("a name")
        : IsWord ? Take()
        : Unquoted(Take()) is { Length: > 0 } name ? name
        : throw DynamoException.Validation("Path component cannot be an empty string");

    public AttributePath Path()
    {
        List<PathStep> steps = [new(Name())];
        while (Token is "." or "[")
        {
            steps.Add(Take() == "." ? new PathStep(Name()) : Subscript());
        }

        return steps.Count <= Limits.ItemDepthMax ? new AttributePath([.. steps])
            : throw DynamoException.Validation($"The document path has too many nesting levels; nesting levels: {steps.Count}");
    }

    /// <summary>Matches white space and comments, then one token. A character that begins no token is a token by itself, which no clause accepts.</summary>
    [GeneratedRegex(
        """
        \G (?> \s+ | --[^\r\n]* | /\*.*?\*/ )*
        (?<token> [A-Za-z_$][A-Za-z0-9_$]* | (?: [0-9]+\.?[0-9]* | \.[0-9]+ ) (?: [eE][+-]?[0-9]+ )?
            | '(?>(?: [^']+ | '' )*)' | "(?>(?: [^"]+ | "" )*)" | << | >> | <> | [<>!]= | \p{Cs}{2} | .? )
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex TokenPattern();

    private Group NextToken() => TokenPattern().Match(_text, _end).Groups["token"];

    /// <summary>Parses the rest of <c>[2]</c> or <c>['member']</c>.</summary>
    private PathStep Subscript()
    {
        var step = Token is ['\'', .., '\''] ? new PathStep(ItemParser.Name(Unquoted(Token)))
            : int.TryParse(Token, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? new PathStep(null, index)
            : throw Expected("a list index or a member name");
        Take();
        Expect("]");
        return step;
    }
}
