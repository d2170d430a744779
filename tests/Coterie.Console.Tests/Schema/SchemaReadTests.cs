using Coterie.Model.Schema;
using Coterie.WebConsole.Schema;

namespace Coterie.WebConsole.Tests.Schema;

public sealed class SchemaReadTests
{
    private static readonly string[] PlainOptions = ["", "0", "864000", "BLOCKING", "99p", "{}"];

    [Fact]
    public void A_keyspace_shows_its_replication_and_whether_it_is_leader_based()
    {
        var index = SchemaRead.Index(
            [
                ["system", "eventual", "true", "{'class': 'org.apache.cassandra.locator.LocalStrategy'}"],
                ["shop", "global", "true", "{'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'dc1': '3', 'dc2': '2'}"],
                ["App", "eventual", "false", "{'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '1'}"],
            ],
            [["shop", "b"], ["system", "local"], ["shop", "a"]],
            false);

        Assert.Equal(["App", "shop", "system"], index.Keyspaces.Select(static one => one.Name));
        var (app, shop, system) = (index.Keyspaces[0], index.Keyspaces[1], index.Keyspaces[2]);
        Assert.Equal(("leader-based", "leaderless"), (shop.Consistency, app.Consistency));
        Assert.Equal((true, false, true), (shop.DurableWrites, app.DurableWrites, system.IsSystem));
        Assert.Equal(["a", "b"], shop.Tables);
        var shown = SchemaView.Of(index, "", 9, static _ => 9).Keyspaces.Select(static one => one.Copies);
        Assert.Equal(["1 copy", "copies: 3 in dc1, 2 in dc2", "each node has its own"], shown);
    }

    [Fact]
    public void The_keyspaces_of_users_come_first_even_when_only_some_are_shown()
    {
        string[] names = ["coterie_bench", "coterie_check", "coterie_lab_repair", "coterie_labels", "coterie_trial_1", "system", "zoo"];
        var index = SchemaRead.Index([.. names.Select(static name => new[]
        {
            name, "eventual", "true",
            name == "system" ? "{'class': 'LocalStrategy'}" : "{'class': 'SimpleStrategy', 'replication_factor': '1'}",
        })], [], false);

        Assert.Equal(["coterie_labels", "zoo", "coterie_bench", "coterie_check", "coterie_lab_repair", "coterie_trial_1", "system"], Shown(9));
        Assert.Equal(["coterie_labels", "zoo"], Shown(2));

        IEnumerable<string> Shown(int count) => SchemaView.Of(index, "", count, static _ => 9).Keyspaces.Select(static one => one.Keyspace.Name);
    }

    [Fact]
    public void A_table_has_its_columns_in_key_order_and_its_options_as_literals()
    {
        var table = SchemaRead.Table(
            "shop",
            "Cart",
            ["it's a cart", "60", "864000", "NONE", "5ms", "{'timestamps': 0x736572766572}"],
            [
                ["v", "regular", "-1", "frozen<list<text>>", "none"],
                ["at", "clustering", "0", "timestamp", "desc"],
                ["b", "partition_key", "1", "text", "none"],
                ["select", "static", "-1", "map<text, int>", "none"],
                ["n", "clustering", "1", "int", "asc"],
                ["a", "partition_key", "0", "int", "none"],
            ]);

        Assert.Equal(["a", "b", "at", "n", "select", "v"], table.Columns.Select(static column => column.Name));
        Assert.Equal(
            "comment='it''s a cart' default_time_to_live=60 gc_grace_seconds=864000 read_repair='NONE' speculative_retry='5ms' "
            + "timestamps='server'",
            string.Join(' ', table.Options.Select(static option => $"{option.Key}={option.Value}")));
    }

    [Fact]
    public void A_table_needs_only_its_own_types_and_each_after_those_that_it_holds()
    {
        string[][] columns = [["unused", "partition_key", "0", "int", "none"], ["v", "regular", "-1", "map<text, frozen<address>>", "none"]];
        string[][] types =
        [
            ["address", "['frozen<\"it''s, \"\"Zip\"\"\">', 'frozen<list<frozen<city>>>']"],
            ["city", "['frozen<\"it''s, \"\"Zip\"\"\">']"],
            ["it's, \"Zip\"", "['int']"],
            ["unused", "['frozen<city>']"],
        ];
        Assert.Equal(["it's, \"Zip\"", "city", "address"], SchemaRead.TypesOf(SchemaRead.Table("k", "t", PlainOptions, columns), types));
    }

    [Fact]
    public void A_DynamoDB_table_has_its_DynamoDB_name()
    {
        string[] options = [.. PlainOptions[..^1], "{'dynamodb_table': 0x612e62, 'timestamps': 0x736572766572}"];
        var table = SchemaRead.Table("dynamodb", "a_b_0", options, [["id", "partition_key", "0", "text", "none"]]);
        Assert.Equal("a.b", table.DynamoDbName);
    }

    [Theory]
    [InlineData("plain_1", "plain_1")]
    [InlineData("_x", "\"_x\"")]
    [InlineData("1x", "\"1x\"")]
    [InlineData("Table", "\"Table\"")]
    [InlineData("table", "\"table\"")]
    [InlineData("a\"b", "\"a\"\"b\"")]
    [InlineData("", "\"\"")]
    public void A_name_is_quoted_where_it_must_be(string name, string written) => Assert.Equal(written, CqlText.Name(name));

    [Theory]
    [InlineData("{}", "")]
    [InlineData("{'a': 'b'}", "a=b")]
    [InlineData("{'it''s': 'x, y: {z}', 'n': 3}", "it's=x, y: {z}|n=3")]
    [InlineData("{'odd'", "")]
    [InlineData("null", "")]
    [InlineData("", "")]
    public void A_map_is_parsed_and_malformed_text_gives_an_empty_map(string text, string pairs) =>
        Assert.Equal(pairs, string.Join('|', SchemaText.Map(text).Select(static one => $"{one.Key}={one.Value}")));

    [Fact]
    public void Ten_thousand_tables_are_shown_a_few_at_a_time_and_a_filter_finds_one()
    {
        var rows = Enumerable.Range(0, 10_000).Select(static i => (IReadOnlyList<string>)[$"k{i / 100:000}", $"t{i}"]).ToList();
        var keyspaces = Enumerable.Range(0, 100).Select(static i => (IReadOnlyList<string>)[$"k{i:000}", "eventual", "true", "{'class': 'SimpleStrategy', 'replication_factor': '3'}"]).ToList();
        var index = SchemaRead.Index(keyspaces, rows, false);

        var view = SchemaView.Of(index, "", SchemaLimits.ShownStep, static _ => SchemaLimits.ShownStep);
        Assert.Equal((50, 50, 10_000), (view.Keyspaces.Count, view.More, view.Found));
        Assert.All(view.Keyspaces, static one => Assert.Equal((50, 50), (one.Tables.Count, one.More)));

        view = SchemaView.Of(index, " K042.T42", 50, static _ => 50);
        Assert.Equal(("k042", 100, 0), (Assert.Single(view.Keyspaces).Keyspace.Name, view.Found, view.More));
        Assert.Equal(["t4242"], Assert.Single(SchemaView.Of(index, "t4242", 50, static _ => 50).Keyspaces).Tables);
        Assert.Empty(SchemaView.Of(index, "<script>", 50, static _ => 50).Keyspaces);
    }
}
