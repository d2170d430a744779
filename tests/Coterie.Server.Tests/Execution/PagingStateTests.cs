using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Protocol;
using Coterie.Server.Cql.Execution;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

/// <summary>A paging state is valid for the table that it was issued for, in any statement that can continue from its position.</summary>
public sealed class PagingStateTests
{
    private static readonly PreparedId Statement = PreparedId.Of("k", "SELECT * FROM t");
    private static readonly Guid Table = Guid.Parse("5a1c395e-b41f-11e5-9f22-ba0be0483c18");
    private readonly PagingState _paging = new(new ClusterId(Guid.Empty));

    [Fact]
    public void A_paging_state_of_another_table_is_refused()
    {
        var position = new PagePosition(3, 5, null);
        var state = _paging.Write(position, Statement, new(), Table);
        Assert.Equal(position, _paging.Read(state, Statement, new(), Table));
        Assert.Equal(ErrorCode.Invalid, Assert.Throws<ClientErrorException>(() => _paging.Read(state, Statement, new(), Guid.Empty)).Code);
    }

    [Theory]
    [InlineData(0, "020000000300000005000000000000000000000000000000EFF5DA0B02E1D10997E47D7473E86355")]
    [InlineData(7, "0300000003000000050000000000000000000000000000000000000759F5365F235987A2004C82DCFFF4EE15")]
    public void A_state_from_below_format_level_9_is_valid_for_one_statement(int taken, string hex)
    {
        var position = new PagePosition(3, 5, null) { Taken = taken };
        var state = Convert.FromHexString(hex);
        Assert.Equal(position, _paging.Read(state, Statement, new(), Table));
        Assert.Throws<ClientErrorException>(() => _paging.Read(state, PreparedId.Of("k", "another"), new(), Table));
    }

    /// <summary>The first page ends after c = 1. A null expectation means that the state is refused.</summary>
    [Theory]
    [InlineData("WHERE p = 1 AND c >= 0", new[] { 2, 3 })]
    [InlineData("WHERE p = 1 AND c > 2", new[] { 3 })]
    [InlineData("WHERE p = 1 AND c < 1", new int[0])]
    [InlineData("WHERE p = 1 AND c = 0", new int[0])]
    [InlineData("WHERE p = 1 AND c IN (0, 3)", new[] { 3 })]
    [InlineData("WHERE p = 1 ORDER BY c DESC", new[] { 0 })]
    [InlineData("WHERE p = 1 AND c > 2 ORDER BY c DESC", new int[0])]
    [InlineData("WHERE p = 1 LIMIT 1", new[] { 2 })]
    [InlineData("WHERE p IN (0, 1)", new[] { 2, 3 })]
    [InlineData("WHERE c = 3 ALLOW FILTERING", new[] { 3 })]
    [InlineData("WHERE p = 2", null)]
    [InlineData("WHERE token(p) > token(1)", null)]
    [InlineData("WHERE p = 1 GROUP BY p", null)]
    public async Task Another_statement_continues_from_it_within_its_own_restrictions(string restrictions, int[]? expected)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        await FillAsync(client);

        var next = await PageAsync(client, (await PageAsync(client, null)).Rows().PagingState, restrictions);

        Assert.Equal(expected, next.IsError && next.Error().Code == ErrorCode.Invalid ? null : Enumerable.Range(0, next.Rows().Rows.Count).Select(row => next.Rows().Int(row, "c")));
    }

    [Fact]
    public async Task Another_statement_continues_after_the_last_row_that_the_first_has_named()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        await FillAsync(client);

        var next = (await PageAsync(client, (await PageAsync(client, null, "WHERE p = 1 AND c IN (0, 1)")).Rows().PagingState, "WHERE p = 1")).Rows();

        Assert.Equal((2, 3), (next.Int(0, "c"), next.Int(1, "c")));
    }

    /// <summary>Matches Cassandra 5.0.9.</summary>
    [Theory]
    [InlineData("GROUP BY p, c", new[] { 2, 2, 0 })]
    [InlineData("GROUP BY p, c LIMIT 4", new[] { 2, 2 })]
    [InlineData("WHERE s = 'a'", new[] { 2, 2, 0 })]
    [InlineData("WHERE p = 1", new[] { 2, 2, 0 })]
    public async Task A_full_last_page_is_followed_by_an_empty_one(string restrictions, int[] expected)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        await client.RunAsync("CREATE INDEX ON k.w (s)", "UPDATE k.w SET s = 'a' WHERE p = 1");
        await FillAsync(client);
        var (sizes, state) = (new List<int>(), (byte[]?)null);
        do
        {
            var page = (await PageAsync(client, state, restrictions)).Rows();
            sizes.Add(page.Rows.Count);
            state = page.PagingState;
        }
        while (state is not null);

        Assert.Equal(expected, sizes);
    }

    [Fact]
    public async Task A_recreated_table_does_not_resume_from_the_old_tables_paging_state()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        await FillAsync(client);
        var state = (await PageAsync(client, null)).Rows().PagingState;
        Assert.NotNull(state);
        (await client.QueryAsync("TRUNCATE k.w")).ExpectVoid();
        Assert.Empty((await PageAsync(client, state)).Rows().Rows);

        Assert.False((await client.QueryAsync("DROP TABLE k.w")).IsError);
        await Schema.CreateAsync(client);
        await FillAsync(client);
        Assert.Equal(ErrorCode.Invalid, (await PageAsync(client, state)).Error().Code);
    }

    private static async Task FillAsync(TestClient client)
    {
        for (var c = 0; c < 4; c++)
        {
            (await client.QueryAsync($"INSERT INTO k.w (p, c) VALUES (1, {c})")).ExpectVoid();
        }
    }

    private static Task<Frame> PageAsync(TestClient client, byte[]? state, string restrictions = "WHERE p = 1") => client.AskAsync(Opcode.Query, Body(w =>
    {
        w.WriteBytes(Text($"SELECT c FROM k.w {restrictions}"));
        WriteParameters(w, ConsistencyLevel.Quorum, [], pageSize: 2, state);
    }));
}
