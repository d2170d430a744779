using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Semantics;

/// <summary>A value that was stored before its type got a field equals the same value with that field null, wherever values are compared.</summary>
public sealed class AlteredTypeTests
{
    [Theory]
    [InlineData("eventual", "frozen<u>", "#")]
    [InlineData("global", "frozen<u>", "#")]
    [InlineData("eventual", "frozen<tuple<u, decimal>>", "(#, 1.0)")]
    [InlineData("eventual", "frozen<map<u, list<u>>>", "{#: [#]}")]
    [InlineData("eventual", "frozen<holder>", "{v: [#, #]}")]
    public async Task An_element_stays_one_element_while_its_type_gains_fields(string consistency, string type, string shape)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(
            Schema.KeyspaceOf(1, consistency),
            "CREATE TYPE k.u (a int, b int)",
            "CREATE TYPE k.holder (v vector<u, 2>)",
            $"CREATE TABLE k.t (id int PRIMARY KEY, s set<{type}>, m map<{type}, int>)",
            "CREATE INDEX ON k.t (s)",
            "CREATE INDEX ON k.t (ENTRIES(m))");
        var (random, model) = (new Random(1), new Dictionary<string, int>());
        List<string> values = ["{a: 1}", "{b: 1}", "{a: null}"];
        for (var i = 1; i < 60; i++)
        {
            if (i % 15 == 0)
            {
                await client.RunAsync($"ALTER TYPE k.u ADD f{i} int", $"ALTER TYPE k.holder ADD f{i} int");
                values.Add($"{{a: 1, f{i}: 1}}");
            }

            var key = shape.Replace("#", values[random.Next(values.Count)], StringComparison.Ordinal);
            var isThere = model.TryGetValue(key, out var old);
            int[] found = isThere ? [1] : [];
            Assert.Equal(found, await client.IntsAsync($"SELECT id FROM k.t WHERE s CONTAINS {key}"));
            Assert.Equal(found, await client.IntsAsync($"SELECT id FROM k.t WHERE m[{key}] = {old}"));

            var condition = isThere && i % 2 == 0 ? $"IF m[{key}] = {old} AND s = {{{string.Join(", ", model.Keys)}}}" : "";
            var removes = model.Count > 1 && random.Next(3) == 0;
            var change = removes ? $"s = s - {{{key}}}, m[{key}] = null" : $"s = s + {{{key}}}, m[{key}] = {i}";
            await client.RunAsync($"UPDATE k.t SET {change} WHERE id = 1 {condition}");
            model[key] = i;
            if (removes)
            {
                model.Remove(key);
            }

            Assert.Equal([model.Count], await client.IntsAsync("SELECT collection_count(s) FROM k.t"));
            Assert.Equal([model.Values.Sum()], await client.IntsAsync("SELECT collection_sum(map_values(m)) FROM k.t"));
        }
    }

    [Fact]
    public async Task A_dropped_column_is_described_with_its_timestamp_and_without_its_type()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.Keyspace, "CREATE TYPE k.u (a int)", "CREATE TABLE k.t (id int PRIMARY KEY, old frozen<u>)", "ALTER TABLE k.t DROP old USING TIMESTAMP 500", "DROP TYPE k.u");

        var described = (await client.RunAsync("DESCRIBE TABLE k.t WITH INTERNALS")).Rows()[0, "create_statement"]!;

        Assert.Matches("(?s)old blob.*DROP old USING TIMESTAMP 500;$", System.Text.Encoding.UTF8.GetString(described));
    }

    [Theory]
    [InlineData("eventual")]
    [InlineData("global")]
    public async Task Generated_statements_find_values_from_before_and_after_each_new_field(string consistency)
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(
            Schema.KeyspaceOf(2, consistency),
            "CREATE TYPE k.u (a int)",
            "CREATE TABLE k.t (p int, c frozen<u>, id int, f frozen<u>, l list<frozen<u>>, n list<frozen<tuple<u, int>>>, PRIMARY KEY (p, c))",
            "CREATE INDEX ON k.t (f)",
            "CREATE INDEX ON k.t (l)");
        var random = new Random(1);
        var model = new SortedDictionary<int, (int Field, List<int> List)>();
        for (var i = 0; i < Tier.Count(80, 1_000); i++)
        {
            var (id, value) = (random.Next(3), random.Next(3));
            var (row, udt, (field, list)) = ($"WHERE p = 1 AND c = {{a: {id}}}", $"{{a: {value}}}", model.GetValueOrDefault(id, (-1, [])));
            var choice = field < 0 ? 0 : random.Next(8);
            var statement = choice switch
            {
                <= 2 => $"UPDATE k.t SET id = {id}, f = {udt}, l = l + [{udt}], n = n + [({udt}, 0)] {row}",
                <= 4 => $"UPDATE k.t SET l = l - [{udt}], n = n - [({udt}, 0)] {row}",
                5 => $"UPDATE k.t SET f = {udt} {row} IF f IN ({{a: {field}}}) AND l = [{string.Join(", ", list.Select(static one => $"{{a: {one}}}"))}]",
                _ => $"ALTER TYPE k.u ADD f{i} int",
            };
            await client.RunAsync(statement);
            model[id] = (choice is <= 2 or 5 ? value : field, choice <= 2 ? [.. list, value] : choice <= 4 ? list.FindAll(one => one != value) : list);

            Assert.Equal(model.Keys.Where(key => model[key].Field == value), await client.IntsAsync($"SELECT id FROM k.t WHERE f = {udt}"));
            Assert.Equal(model.Keys.Where(key => model[key].List.Contains(value)), await client.IntsAsync($"SELECT id FROM k.t WHERE l CONTAINS {udt}"));
            Assert.Equal(model.Keys.Where(key => model[key].List.Contains(value)), await client.IntsAsync($"SELECT id FROM k.t WHERE n CONTAINS ({udt}, 0) ALLOW FILTERING"));
            Assert.Equal(model.Keys.Where(key => key == value || key == id), await client.IntsAsync($"SELECT id FROM k.t WHERE p = 1 AND c IN ({udt}, {{a: {id}}})"));
        }
    }
}
