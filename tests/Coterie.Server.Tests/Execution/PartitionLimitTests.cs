using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

public sealed class PartitionLimitTests
{
    private const int Partitions = 5;
    private const int Rows = 9;

    /// <summary>Pages may end within a partition, at its end, or exactly at its limit.</summary>
    [Theory]
    [InlineData("", 4, 1)]
    [InlineData("", 4, 3)]
    [InlineData(" WHERE v = 1 ALLOW FILTERING", 3, 1)]
    [InlineData(" WHERE p IN (0, 1, 2, 3, 4)", 4, 1)]
    public async Task PER_PARTITION_LIMIT_holds_for_any_page_size(string where, int limit, int nodes)
    {
        await using var cluster = await TestCluster.StartAsync(nodes);
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        await client.QueryAsync("CREATE TABLE k.t (p int, c int, v int, PRIMARY KEY (p, c))");
        for (var row = 0; row < Partitions * Rows; row++)
        {
            (await client.QueryAsync("INSERT INTO k.t (p, c, v) VALUES (?, ?, ?)", Int(row / Rows), Int(row % Rows), Int(row % 2))).ExpectVoid();
        }

        var (restricted, filtering) = where.Split(" ALLOW") is [var before, ..] && before != where ? (before, " ALLOW FILTERING") : (where, "");
        var statement = $"SELECT p, c FROM k.t{restricted} PER PARTITION LIMIT {limit}{filtering}";
        var all = await ReadAsync(client, statement, 1_000);
        Assert.Equal(Partitions * limit, all.Count);
        Assert.Equal(all.Count, all.Distinct().Count());
        for (var size = 1; size <= Partitions * limit; size++)
        {
            Assert.Equal(all, await ReadAsync(client, statement, size));
        }
    }

    [Theory]
    [InlineData("SELECT DISTINCT p, p FROM k.t GROUP BY p")]
    [InlineData("SELECT DISTINCT p, p FROM k.t WHERE p IN (0, 1, 2, 3, 4) GROUP BY p")]
    [InlineData("SELECT p, p FROM k.t GROUP BY p")]
    public async Task Each_partition_is_one_group_whatever_the_size_of_a_page(string statement)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        await client.QueryAsync("CREATE TABLE k.t (p int, c int, v int, PRIMARY KEY (p, c))");
        for (var row = 0; row < Partitions * 2; row++)
        {
            (await client.QueryAsync("INSERT INTO k.t (p, c) VALUES (?, ?)", Int(row / 2), Int(row % 2))).ExpectVoid();
        }

        for (var size = 1; size <= Partitions; size++)
        {
            var all = await ReadAsync(client, statement, size);
            Assert.Equal(Partitions, all.Count);
            Assert.Equal(Partitions, all.Distinct().Count());
        }
    }

    private static async Task<List<string>> ReadAsync(TestClient client, string statement, int pageSize)
    {
        var (rows, state) = (new List<string>(), (byte[]?)null);
        do
        {
            var answer = await client.AskAsync(Opcode.Query, Body(w =>
            {
                w.WriteBytes(Text(statement));
                WriteParameters(w, ConsistencyLevel.Quorum, [], pageSize: pageSize, state);
            }));
            var page = answer.Rows();
            Assert.True(page.Rows.Count <= pageSize);
            rows.AddRange(page.Rows.Select(static row => $"{Convert.ToHexString(row[0]!)} {Convert.ToHexString(row[1]!)}"));
            state = page.PagingState;
        }
        while (state is not null);
        return rows;
    }
}
