using Coterie.Model;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

public sealed class LargeStatementTests
{
    private static readonly string Many = string.Join(", ", Enumerable.Range(0, 12_000));

    [Fact]
    public async Task IN_accepts_more_than_ten_thousand_values_in_any_position()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.KeyspaceOf(1), "CREATE TABLE k.t (p int, c int, v int, l list<int>, PRIMARY KEY (p, c))", $"UPDATE k.t SET v = 5, l = [1, 2] WHERE p = -1 AND c IN ({Many})");

        Assert.Equal(Enumerable.Range(0, 12_000).Reverse(), await client.IntsAsync($"SELECT c FROM k.t WHERE p = -1 AND c IN ({Many}, -7) ORDER BY c DESC"));
        Assert.Equal(12_000, (await client.IntsAsync($"SELECT c FROM k.t WHERE v IN ({Many}) ALLOW FILTERING")).Count);
        await client.RunAsync($"UPDATE k.t SET l = l - [1] WHERE p = -1 AND c IN ({Many})");
        Assert.Empty(await client.IntsAsync("SELECT c FROM k.t WHERE l CONTAINS 1 ALLOW FILTERING"));
        await client.RunAsync($"DELETE FROM k.t WHERE p = -1 AND c IN ({Many})", $"UPDATE k.t SET v = 1 WHERE p IN ({Many}) AND c = 0");
        Assert.Equal(Enumerable.Range(0, 12_000), await client.IntsAsync($"SELECT p FROM k.t WHERE p IN (-1, {Many})"));
    }

    [Fact]
    public async Task IN_is_refused_if_its_expansion_is_too_large()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.KeyspaceOf(1), "CREATE TABLE k.t (p int, c int, d text, v text, PRIMARY KEY (p, c, d))");
        var text = new string('x', 60_000);
        string[] statements =
        [
            $"SELECT * FROM k.t WHERE p = 1 AND c IN ({string.Join(", ", Enumerable.Range(0, Limits.InValuesMax + 1))})",
            $"SELECT * FROM k.t WHERE p = 1 AND c IN ({Many}) AND d = '{text}'",
            $"SELECT * FROM k.t WHERE p = 1 AND c IN ({Many}) AND d > '{text}'",
            $"UPDATE k.t SET v = '{text}' WHERE p IN ({Many}) AND c = 1 AND d = ''",
        ];
        foreach (var statement in statements)
        {
            Assert.Equal(ErrorCode.Invalid, (await client.QueryAsync(statement)).Error().Code);
        }
    }

    [Theory]
    [InlineData(70_000)]
    [InlineData(300_000)]
    public async Task A_read_may_name_a_key_that_is_too_long_to_exist(int length)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.KeyspaceOf(1), "CREATE TABLE k.t (p int, c text, v int, PRIMARY KEY (p, c))", "UPDATE k.t SET v = 1 WHERE p = 1 AND c = 'x'", "UPDATE k.t SET v = 2 WHERE p = 1 AND c = 'y'");
        var key = $"'{new string('x', length)}'";

        Assert.Empty(await client.IntsAsync($"SELECT v FROM k.t WHERE p = 1 AND c = {key}"));
        Assert.Equal([2], await client.IntsAsync($"SELECT v FROM k.t WHERE p = 1 AND c IN ({key}, 'y')"));
        Assert.Equal([2], await client.IntsAsync($"SELECT v FROM k.t WHERE p = 1 AND c > {key}"));
        Assert.Equal([1], await client.IntsAsync($"SELECT v FROM k.t WHERE c <= {key} ALLOW FILTERING"));
        Assert.Equal(ErrorCode.Invalid, (await client.QueryAsync($"UPDATE k.t SET v = 3 WHERE p = 1 AND c = {key}")).Error().Code);
    }

    [Theory]
    [InlineData(2, 40_000, 1)]
    [InlineData(2, 2_000, 0)]
    [InlineData(1, 40_000, 0)]
    public async Task A_large_batch_over_several_partitions_is_applied_with_a_warning(int secondKey, int length, int warnings)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        var text = new string('x', length);

        (await client.RunAsync($"BEGIN BATCH UPDATE k.t SET v = '{text}' WHERE id = 1; UPDATE k.t SET v = '{text}' WHERE id = {secondKey}; APPLY BATCH")).Reader(out var sent, out _);

        Assert.Equal(warnings, sent.Count(static warning => warning.StartsWith("Batch for [k.t] is of size", StringComparison.Ordinal)));
        Assert.Equal(secondKey, (await client.IntsAsync("SELECT id FROM k.t")).Count);
    }
}
