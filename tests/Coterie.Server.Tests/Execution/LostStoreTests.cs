using Coterie.Model.Consistency;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

/// <summary>One of three nodes has lost its data directory.</summary>
public sealed class LostStoreTests
{
    [Fact]
    public async Task A_node_that_lost_its_store_keeps_its_id_and_accepts_writes_but_refuses_replica_reads()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        var identity = cluster.Nodes[2].Id;
        await using var first = await cluster.ConnectAsync(0);
        await MakeTableAsync(first);
        (await first.QueryAsync("INSERT INTO k.t (id, v) VALUES (1, 'x')", ConsistencyLevel.All)).ExpectVoid();

        await cluster.LoseStoreAsync(2);
        Assert.Equal(identity, cluster.Nodes[2].Id);
        await using var third = await cluster.ConnectAsync(2);
        (await third.QueryAsync("INSERT INTO k.t (id, v) VALUES (2, 'y')", ConsistencyLevel.All)).ExpectVoid();
        Assert.Equal("x", (await third.QueryAsync("SELECT v FROM k.t WHERE id = 1", ConsistencyLevel.Quorum)).Rows().Text(0, "v"));
        Assert.Equal(2, (await third.QueryAsync("SELECT id FROM k.t", ConsistencyLevel.Quorum)).Rows().Rows.Count);
        Assert.Equal("x", (await third.QueryAsync("SELECT v FROM k.t WHERE id = 1", ConsistencyLevel.One)).Rows().Text(0, "v"));
        Assert.True((await third.QueryAsync("SELECT v FROM k.t WHERE id = 1", ConsistencyLevel.All)).IsError);
        Assert.True(cluster.Nodes[2].Counters.Replica.ReadsIncomplete.Value > 0);
    }

    [Fact]
    public async Task A_voter_that_lost_its_store_abstains_because_it_may_have_forgotten_promises()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var first = await cluster.ConnectAsync(0);
        await MakeTableAsync(first);
        await cluster.Nodes[1].StopAsync();
        await cluster.LoseStoreAsync(2);

        // One of three voters has lost its state and another is down, so there is no quorum.
        Assert.True((await first.QueryAsync("CREATE TABLE k.u (id int PRIMARY KEY)")).IsError);
    }

    [Fact]
    public async Task A_voter_that_lost_its_store_votes_again_once_the_others_have_committed_the_loss()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var first = await cluster.ConnectAsync(0);
        await MakeTableAsync(first);
        await cluster.LoseStoreAsync(2);
        await using var third = await cluster.ConnectAsync(2);
        var deadline = DateTime.UtcNow.AddSeconds(30);
        while (!cluster.Nodes[2].HasRecoveredVotes)
        {
            Assert.True(DateTime.UtcNow < deadline, "its loss has not been decided");
            await Task.Yield();
        }

        await cluster.Nodes[1].StopAsync();
        Assert.False((await first.QueryAsync("CREATE TABLE k.w (id int PRIMARY KEY)")).IsError);
    }

    [Fact]
    public async Task A_node_that_lost_its_store_is_incomplete_until_its_Raft_groups_have_recovered()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var first = await cluster.ConnectAsync(0);
        await MakeTableAsync(first, " AND consistency = 'global'");
        (await first.QueryAsync("INSERT INTO k.t (id, v) VALUES (1, 'x')", ConsistencyLevel.Quorum)).ExpectVoid();
        Assert.Equal(0, cluster.Nodes[2].Incomplete);

        // Recovery needs every other member to report what it knows of the node's promises, and one is down.
        await cluster.Nodes[1].StopAsync();
        await cluster.LoseStoreAsync(2);

        Assert.Equal(1, cluster.Nodes[2].Incomplete);
        Assert.Null(cluster.Nodes[1].Incomplete);
    }

    private static async Task MakeTableAsync(TestClient client, string options = "")
    {
        await client.QueryAsync($"CREATE KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 3}}{options}");
        await client.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY, v text)");
    }
}
