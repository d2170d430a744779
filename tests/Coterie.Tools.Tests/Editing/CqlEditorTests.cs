using Coterie.Tools.Editing;

namespace Coterie.Tools.Tests.Editing;

/// <summary>Tests the CQL editor's syntax highlighting and autocompletion.</summary>
public sealed class CqlEditorTests
{
    private static readonly SchemaNames Schema = SchemaNames.Of(
        [
            ["shop", "cart", "id"], ["shop", "cart", "items"], ["shop", "orders", "id"], ["shop", "orders", "price"],
            ["Mixed", "Case", "Name"], ["Mixed", "Case", "order"], ["system", "local", "key"],
        ],
        ["empty"]);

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
    public void Tokens_concatenate_to_the_original_text(string text) =>
        Assert.Equal(text, string.Concat(CqlTokens.Of(text).Select(static token => token.Text)));

    [Theory]
    [InlineData("SEL", "SELECT")]
    [InlineData("SELECT * FROM sho", "shop.cart shop.orders")]
    [InlineData("SELECT * FROM shop.c", "shop.cart")]
    [InlineData("SELECT * FROM shop.cart WHERE it", "items")]
    [InlineData("SELECT * FROM shop.cart WHERE pr", "")]
    [InlineData("SELECT * FROM shop.cart WHERE v = 'se", "")]
    [InlineData("SELECT", "")]
    [InlineData("S", "")]
    public void A_prefix_is_completed(string text, string expected) =>
        Assert.Equal(expected, string.Join(' ', Completion.At(text, text.Length, Schema, asked: false).Select(static one => one.Text)));

    /// <summary>The bar marks the caret. The keyspace in use is shop.</summary>
    [Theory]
    [InlineData("d|", "DELETE DESCRIBE DROP")]
    [InlineData("select * f|", "FROM")]
    [InlineData("SELECT * FROM |", "cart orders \"Mixed\".\"Case\" shop.cart shop.orders")]
    [InlineData("SELECT * FROM s|", "shop.cart shop.orders")]
    [InlineData("SELECT * FROM sy|", "system.local")]
    [InlineData("SELECT * FROM mix|", "\"Mixed\".\"Case\"")]
    [InlineData("SELECT * FROM \"Mixed\".\"C|", "\"Mixed\".\"Case\"")]
    [InlineData("SELECT * FROM \"Mixed\".\"Case\" WHERE |", "\"Name\" \"order\"")]
    [InlineData("SELECT p| FROM orders", "price")]
    [InlineData("SELECT id, i|", "id items")]
    [InlineData("SELECT * FROM Cart\n-- orders\nWHERE |", "id items")]
    [InlineData("SELECT * FROM cart WHERE id = 'orders' AND |", "id items")]
    [InlineData("SELECT * FROM cart; SELECT * FROM orders WHERE |; SELECT * FROM cart", "id price")]
    [InlineData("SELECT * FROM cart WHERE id i|", "IN")]
    [InlineData("SELECT * FROM cart ALLOW |", "FILTERING")]
    [InlineData("INSERT |", "INTO")]
    [InlineData("INSERT INTO orders (id, |", "id price")]
    [InlineData("INSERT INTO orders (id) VALUES (1) IF |", "NOT")]
    [InlineData("UPDATE o|", "orders")]
    [InlineData("UPDATE orders SET price = 1 WHERE id = 1 IF |", "id price EXISTS")]
    [InlineData("BEGIN BATCH DELETE FROM c|", "cart")]
    [InlineData("USE e|", "empty")]
    [InlineData("DROP TABLE IF EXISTS c|", "cart")]
    [InlineData("CREATE TABLE e|", "empty.")]
    [InlineData("CREATE TABLE t (id int PRIMARY KEY) WITH con|", "CONFLICTS")]
    [InlineData("ALTER TABLE t WITH comment = 'a' AND re|", "READ_REPAIR")]
    [InlineData("CREATE KEYSPACE k WITH re|", "REPLICATION")]
    [InlineData("CREATE TABLE t (id timeu|", "TIMEUUID")]
    [InlineData("desc ca|", "cart")]
    [InlineData("SELECT 'it''s ca|", "")]
    [InlineData("SELECT $$ ca|", "")]
    [InlineData("/* a */ sel|", "SELECT")]
    [InlineData("-- sel|", "")]
    public void The_words_before_the_caret_decide_what_is_suggested(string text, string expected) => Assert.Equal(
        expected, string.Join(' ', new Completion(Schema, "shop").All(text.Replace("|", "", StringComparison.Ordinal), text.IndexOf('|'))
            .Select(static one => one.Text)));

    [Fact]
    public void Explicit_completion_needs_no_prefix_and_is_capped() =>
        Assert.Equal(Completion.SuggestionsMax, Completion.At("", 0, Schema, asked: true).Count);
}
