using Coterie.Cli.Migrate.Schema;
using Coterie.Model.Schema;

namespace Coterie.Cli.Tests.Migrate;

public sealed class SchemaStatementsTests
{
    private static readonly TableDefinition Orders = new(
        "shop",
        "Orders",
        Guid.Empty,
        [
            new("total", "decimal", ColumnRole.Regular, -1, false),
            new("customer", "text", ColumnRole.Static, -1, false),
            new("line", "int", ColumnRole.Clustering, 1, false),
            new("day", "date", ColumnRole.Clustering, 0, true),
            new("region", "text", ColumnRole.PartitionKey, 1, false),
            new("id", "uuid", ColumnRole.PartitionKey, 0, false),
        ],
        [("comment", "'it''s'"), ("compaction", "{'class': 'X'}"), ("gc_grace_seconds", "5")]);

    [Fact]
    public void A_table_has_its_key_order_and_options() => Assert.Equal(
        """CREATE TABLE IF NOT EXISTS "shop"."Orders" ("id" uuid, "region" text, "day" date, "line" int, "customer" text static, "total" decimal, """ +
        """PRIMARY KEY (("id", "region"), "day", "line")) WITH CLUSTERING ORDER BY ("day" DESC, "line" ASC) AND comment = 'it''s' AND compaction = {'class': 'X'} AND gc_grace_seconds = 5""",
        SchemaStatements.Create(Orders));

    [Fact]
    public void A_table_without_options_or_clustering_has_no_WITH()
    {
        var table = new TableDefinition("k", "t", Guid.Empty, [new("id", "int", ColumnRole.PartitionKey, 0, false)], []);

        Assert.Equal("""CREATE TABLE IF NOT EXISTS "k"."t" ("id" int, PRIMARY KEY (("id")))""", SchemaStatements.Create(table));
    }

    [Fact]
    public void Quotes_in_names_and_texts_are_doubled()
    {
        Assert.Equal("\"a\"\"b\"", CqlText.QuotedName("a\"b"));
        Assert.Equal("{'it''s': 'x'}", CqlText.Map([new("it's", "x")]));
    }

    [Fact]
    public void A_custom_index_has_its_class_and_options() => Assert.Equal(
        """CREATE CUSTOM INDEX IF NOT EXISTS "i" ON "k"."t" (keys(m)) USING 'StorageAttachedIndex' WITH OPTIONS = {'case_sensitive': 'false'}""",
        SchemaStatements.Create(new IndexDefinition("k", "t", "i", "keys(m)", "StorageAttachedIndex", new Dictionary<string, string> { ["case_sensitive"] = "false" })));

    [Fact]
    public void A_type_comes_after_those_that_it_uses()
    {
        var person = new TypeDefinition("k", "a", [("home", "frozen<map<text, frozen<\"The Address\">>>")]);
        var address = new TypeDefinition("k", "The Address", [("place", "frozen<z>")]);
        var place = new TypeDefinition("k", "z", [("x", "int")]);

        Assert.Equal([place, address, person], SchemaStatements.InOrder([person, address, place]));
    }
}
