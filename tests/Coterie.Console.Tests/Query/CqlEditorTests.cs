using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Tests.Query;

/// <summary>Tests the CQL editor's syntax highlighting and autocompletion.</summary>
public sealed class CqlEditorTests
{
    private static readonly SchemaNames Schema = new(new Dictionary<string, IReadOnlyList<string>>
    {
        ["shop.cart"] = ["id", "items"],
        ["shop.orders"] = ["id", "price"],
    });

    [Theory]
    [InlineData("SELECT a FROM b WHERE c = 'it''s' -- done", "Keyword:SELECT Keyword:FROM Keyword:WHERE Text:'it' Text:'s' Comment:-- done")]
    [InlineData("insert into t (k) values (12.5)", "Keyword:insert Keyword:into Keyword:values Number:12.5")]
    [InlineData("/* SELECT */ \"FROM\" $$ x 'y' $$", "Comment:/* SELECT */ Text:$$ x 'y' $$")]
    [InlineData("'never closed SELECT", "Text:'never closed SELECT")]
    public void A_statement_is_tokenized(string text, string expected)
    {
        var tokens = CqlTokens.Of(text).ToList();
        Assert.Equal(expected, string.Join(' ', tokens.Where(static token => token.Kind != CqlTokenKind.Plain).Select(static token => $"{token.Kind}:{token.Text}")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("$ $$")]
    [InlineData("a-b/c--d\n'\"\u00e9\ud83d\ude00\0")]
    [InlineData("/* /* */ */ 'a\n'' \"")]
    public void Tokens_concatenate_to_the_original_text(string text) => Assert.Equal(text, string.Concat(CqlTokens.Of(text).Select(static token => token.Text)));

    [Theory]
    [InlineData("SEL", "SELECT")]
    [InlineData("SELECT * FROM sho", "shop.cart shop.orders")]
    [InlineData("SELECT * FROM shop.c", "shop.cart")]
    [InlineData("SELECT * FROM shop.cart WHERE it", "items")]
    [InlineData("SELECT * FROM shop.cart WHERE pr", "PRIMARY")]
    [InlineData("SELECT * FROM shop.cart WHERE v = 'se", "")]
    [InlineData("SELECT", "")]
    [InlineData("S", "")]
    public void A_prefix_is_completed(string text, string expected) =>
        Assert.Equal(expected, string.Join(' ', Completion.At(text, text.Length, Schema, asked: false).Select(static one => one.Text)));

    [Fact]
    public void Explicit_completion_needs_no_prefix_and_is_capped() =>
        Assert.Equal(Completion.SuggestionsMax, Completion.At("SELECT ", 7, Schema, asked: true).Count);
}
