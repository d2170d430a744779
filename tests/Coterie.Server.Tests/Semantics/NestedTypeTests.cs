using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Semantics;

public sealed class NestedTypeTests
{
    [Theory]
    [InlineData("tuple<#>", "(#)", 16)]
    [InlineData("list<#>", "[#]", 16)]
    [InlineData("set<#>", "{#}", 16)]
    [InlineData("map<int, #>", "{1: #}", 16)]
    [InlineData("vector<tuple<#>, 1>", "[(#)]", 10)]
    public async Task The_deepest_type_works_and_a_deeper_one_is_invalid(string type, string value, int deepest)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(
            Schema.Keyspace,
            "CREATE TYPE k.u (a int)",
            $"CREATE TABLE k.t (id int PRIMARY KEY, v frozen<{Nested(type, "int", deepest)}>)",
            $"INSERT INTO k.t (id, v) VALUES (1, {Nested(value, "1", deepest)})",
            "SELECT JSON * FROM k.t",
            $"CREATE TABLE k.holder (id int PRIMARY KEY, v frozen<{Nested(type, "u", deepest - 1)}>)");

        var deeper = $"frozen<{Nested(type, "int", deepest + 1)}>";
        string[] statements =
        [
            $"CREATE TABLE k.other (id int PRIMARY KEY, v {deeper})", $"ALTER TABLE k.t ADD w {deeper}",
            $"CREATE TYPE k.other (v {deeper})", $"ALTER TYPE k.u ADD v {deeper}", "ALTER TYPE k.u ADD v tuple<tuple<int>>",
        ];
        foreach (var statement in statements)
        {
            var (code, message) = (await client.QueryAsync(statement)).Error();
            Assert.True(code == ErrorCode.Invalid && message.Contains("nested deeper", StringComparison.Ordinal), message);
        }
    }

    private static string Nested(string shape, string inner, int depth) =>
        depth == 0 ? inner : shape.Replace("#", Nested(shape, inner, depth - 1), StringComparison.Ordinal);
}
