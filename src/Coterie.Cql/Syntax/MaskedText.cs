using System.Text;

namespace Coterie.Cql.Syntax;

/// <summary>Removes the values from a statement's text, for a log that more people read than may read the rows.</summary>
public static class MaskedText
{
    /// <summary>Returns a statement with <c>?</c> for each constant, and without comments.</summary>
    /// <param name="statement">A statement that has been parsed without an error.</param>
    /// <param name="lengthMax">Once the result is longer than this, the rest of the statement is left out.</param>
    public static string Of(string statement, int lengthMax)
    {
        var (lexer, masked, end) = (new Lexer(statement), new StringBuilder(), 0);
        for (; masked.Length <= lengthMax && lexer.Next() is { Kind: not LexemeKind.End } lexeme; end = lexer.Position)
        {
            masked.Append(lexeme.Offset > end && end > 0 ? " " : "");
            masked.Append(IsConstant(lexeme) ? "?" : statement.AsSpan(lexeme.Offset..lexer.Position));
        }

        return masked.ToString();
    }

    private static bool IsConstant(Lexeme lexeme) => lexeme.Kind switch
    {
        LexemeKind.Identifier => lexeme.Text is "true" or "false" or "nan" or "infinity",
        LexemeKind.QuotedIdentifier or LexemeKind.Symbol => false,
        _ => true,
    };
}
