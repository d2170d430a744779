namespace Coterie.Cql.Syntax;

/// <summary>One lexical token of a statement.</summary>
/// <param name="Text">The lexeme's value: unescaped, and without quotes.</param>
/// <param name="Offset">The lexeme's start offset in the statement.</param>
internal readonly record struct Lexeme(LexemeKind Kind, string Text, int Offset)
{
    public bool IsSymbol(string symbol) => Kind == LexemeKind.Symbol && string.Equals(Text, symbol, StringComparison.Ordinal);

    public bool IsKeyword(string keyword) => Kind == LexemeKind.Identifier && string.Equals(Text, keyword, StringComparison.Ordinal);

    /// <summary>The lexeme as error messages show it.</summary>
    public string Description => Kind switch
    {
        LexemeKind.End => "end of statement",
        LexemeKind.String => "string literal",
        _ => $"'{Quoted.Of(Text)}'",
    };
}
