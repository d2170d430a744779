using System.Text;
using Coterie.Cluster.Membership;
using Coterie.Coordinator;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata.Ring;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

public sealed class ThreeNodesTests
{
    [Fact]
    public async Task A_table_made_through_one_node_is_written_through_another_and_read_through_a_third()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var first = await cluster.ConnectAsync(0);
        await using var second = await cluster.ConnectAsync(1);
        await using var third = await cluster.ConnectAsync(2);
        await first.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await first.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY, v text)");

        for (var i = 0; i < 50; i++)
        {
            (await second.QueryAsync("INSERT INTO k.t (id, v) VALUES (?, ?)", Int(i), Text($"v{i}"))).ExpectVoid();
            Assert.Equal($"v{i}", (await third.QueryAsync("SELECT v FROM k.t WHERE id = ?", Int(i))).Rows().Text(0, "v"));
        }

        var all = (await third.QueryAsync("SELECT id FROM k.t", ConsistencyLevel.All)).Rows();
        Assert.Equal(Enumerable.Range(0, 50), Enumerable.Range(0, all.Rows.Count).Select(i => all.Int(i, "id")).Order());
    }

    [Fact]
    public async Task A_replication_factor_that_needs_a_leaving_node_gets_a_warning()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3, options => options with { Ring = options.Ring with { GatherFor = TimeSpan.FromHours(1) } });
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
        Assert.True((await cluster.Nodes[0].MetadataChanger!.ChangeAsync(new RemoveNode(cluster.Nodes[2].Id, IsGone: false), CancellationToken.None)).Outcome.Changed);

        (await client.QueryAsync("ALTER KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")).Reader(out var warnings, out _);
        Assert.Equal(["Keyspace 'k' is to keep 3 replicas in the cluster, which will have 2 nodes when 127.0.0.3:9042 is gone"], warnings);
        (await client.QueryAsync("ALTER KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")).Reader(out warnings, out _);
        Assert.Equal(["The replication factor of keyspace 'k' is lowered from 3 to 1; the other copies will be deleted"], warnings);
    }

    [Theory]
    [InlineData("'class': 'NetworkTopologyStrategy'", null)]
    [InlineData("'class': 'NetworkTopologyStrategy', 'datacenter1': 2", "lowered from 3 to 2 in datacenter1")]
    [InlineData("'class': 'SimpleStrategy', 'replication_factor': 1", "lowered from 3 to 1")]
    public async Task A_factor_that_is_lowered_gets_a_warning(string replication, string? warning)
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var client = await cluster.ConnectAsync();

        (await client.RunAsync("CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}", $"ALTER KEYSPACE k WITH replication = {{{replication}}}")).Reader(out var warnings, out _);

        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, sent => Assert.Contains(warning!, sent, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_error_response_is_counted_once_and_a_failed_condition_is_not_an_error()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        var errors = cluster.Nodes[0].Counters.Server.Errors;
        await client.RunAsync("UPDATE k.t SET v = 'a' WHERE id = 1 IF EXISTS");
        Assert.Equal(0, errors.Value);

        foreach (var statement in new[] { "SELECT * FROM k.t WHERE id = 1", "DELETE FROM k.t WHERE id = 1", "SELECT nothing" })
        {
            Assert.True((await client.QueryAsync(statement, ConsistencyLevel.Three)).IsError);
        }

        Assert.Equal(3, errors.Value);
    }

    [Fact]
    public async Task A_node_that_missed_a_schema_change_shows_as_disagreeing_and_catches_up_instead_of_refusing()
    {
        await using var cluster = await StartQuietAsync();
        await using var first = await cluster.ConnectAsync(0);
        await using var third = await cluster.ConnectAsync(2);
        await first.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        cluster.Network.Isolate(TestCluster.PeerAddress(2));
        var created = first.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY, v text)");
        while (cluster.Nodes[0].Metadata.Table("k", "t") is null)
        {
            await Task.Yield();
        }

        await using var second = await cluster.ConnectAsync(0);
        Assert.Equal(2, await VersionsAsync(second));

        cluster.Network.LetRepliesGo(TestCluster.PeerAddress(2));
        Assert.Equal("id", (await third.QueryAsync("SELECT id FROM k.t", ConsistencyLevel.One)).Rows().Columns[0].Name);

        cluster.Network.LetGo(TestCluster.PeerAddress(2));
        await created;
        while (await VersionsAsync(second) > 1)
        {
            await Task.Yield();
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData(" AND consistency = 'global'")]
    public async Task A_write_that_races_with_TRUNCATE_is_retried_on_the_emptied_table(string leaders)
    {
        await using var cluster = await StartQuietAsync();
        await using var first = await cluster.ConnectAsync(0);
        await using var third = await cluster.ConnectAsync(2);
        await first.QueryAsync($"CREATE KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 3}}{leaders}");
        await first.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY, v text)");
        await first.QueryAsync("INSERT INTO k.t (id, v) VALUES (0, 'old')", ConsistencyLevel.Quorum);
        var before = cluster.Nodes[0].Metadata.Epoch;
        while (cluster.Nodes.Any(node => node.Metadata.Epoch < before))
        {
            await Task.Yield();
        }

        cluster.Network.Isolate(TestCluster.PeerAddress(2));
        var truncated = first.QueryAsync("TRUNCATE k.t");
        while (cluster.Nodes[0].Metadata.Epoch == before || cluster.Nodes[1].Metadata.Epoch == before)
        {
            await Task.Yield();
        }

        // The third node has missed the TRUNCATE, so the others refuse its writes to the old table.
        Assert.Equal(before, cluster.Nodes[2].Metadata.Epoch);
        cluster.Network.LetRepliesGo(TestCluster.PeerAddress(2));
        (await third.QueryAsync("INSERT INTO k.t (id, v) VALUES (1, 'new')", ConsistencyLevel.Quorum)).ExpectVoid();
        Assert.Equal(before.Next, cluster.Nodes[2].Metadata.Epoch);
        cluster.Network.LetGo(TestCluster.PeerAddress(2));
        await truncated;
        var left = (await third.QueryAsync("SELECT v FROM k.t", ConsistencyLevel.Quorum)).Rows();
        Assert.Equal(["new"], left.Rows.Select(static row => Encoding.UTF8.GetString(row[0]!)));
    }

    /// <summary>The coordinator reads its own replica first, which may be missing a write that a majority has acknowledged.</summary>
    [Fact]
    public async Task A_conditional_write_is_not_refused_because_one_replica_is_stale()
    {
        await using var cluster = await StartQuietAsync();
        await using var first = await cluster.ConnectAsync(0);
        await using var third = await cluster.ConnectAsync(2);
        await first.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await first.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY, v int, l list<int>)");
        cluster.Network.Hold(TestCluster.PeerAddress(2));
        (await first.QueryAsync("INSERT INTO k.t (id, v, l) VALUES (1, 7, [10, 20])", ConsistencyLevel.Quorum)).ExpectVoid();
        var answer = await third.QueryAsync("UPDATE k.t SET l[0] = 98 WHERE id = 1 IF v != 5", ConsistencyLevel.Quorum);
        Assert.False(answer.IsError);
        cluster.Network.LetGo(TestCluster.PeerAddress(2));
    }

    [Theory]
    [InlineData("", 10, 5)]
    [InlineData(" LIMIT 4", 4, 3)]
    public async Task The_rows_of_an_IN_are_read_at_once_and_no_more_than_the_limit_needs(string limit, int rows, int meanwhile)
    {
        await using var cluster = await StartQuietAsync();
        await using var client = await cluster.ConnectAsync(0);
        var ids = await WriteTenRowsAsync(cluster, client);
        var reads = cluster.Nodes[0].Counters.Replica.Reads;
        var before = reads.Value;
        cluster.Network.Hold(TestCluster.PeerAddress(2));
        var answer = client.IntsAsync($"SELECT id FROM k.t WHERE id IN ({string.Join(", ", ids)}){limit}");
        while (reads.Value - before < meanwhile && !answer.IsCompleted)
        {
            await Task.Yield();
        }

        cluster.Network.LetGo(TestCluster.PeerAddress(2));
        Assert.Equal(ids[..rows], await answer);
        Assert.Equal(rows - 1, reads.Value - before);
    }

    /// <summary>With room for one read, any read ahead would be counted as refused.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(20_000)]
    public async Task The_rows_of_an_IN_are_not_read_at_once_after_a_missing_or_large_row(int length)
    {
        await using var cluster = await StartQuietAsync(CoordinatorOptions.Default with { ReadsInFlightMax = 1 });
        await using var client = await cluster.ConnectAsync(0);
        var ids = await WriteTenRowsAsync(cluster, client);
        await client.RunAsync(length == 0 ? "TRUNCATE k.t" : $"UPDATE k.t SET v = '{new string('x', length)}' WHERE id IN ({string.Join(", ", ids)})");
        cluster.Network.Hold(TestCluster.PeerAddress(2));
        var reads = cluster.Nodes[0].Counters.Replica.Reads;
        var before = reads.Value;
        var answer = client.QueryAsync($"SELECT count(v) FROM k.t WHERE id IN ({string.Join(", ", ids)})");
        while (reads.Value == before)
        {
            await Task.Yield();
        }

        cluster.Network.LetGo(TestCluster.PeerAddress(2));
        Assert.Single((await answer).Rows().Rows);
        Assert.Equal(0, cluster.Nodes[0].Counters.Coordinator.Reads(RequestResult.Overloaded));
    }

    [Fact]
    public async Task An_IN_whose_reads_overload_the_coordinator_reads_one_row_at_a_time()
    {
        await using var cluster = await StartQuietAsync(CoordinatorOptions.Default with { ReadsInFlightMax = 1 });
        await using var client = await cluster.ConnectAsync(0);
        var ids = await WriteTenRowsAsync(cluster, client);
        cluster.Network.Hold(TestCluster.PeerAddress(2));
        var answer = client.IntsAsync($"SELECT id FROM k.t WHERE id IN ({string.Join(", ", ids)})");
        while (cluster.Nodes[0].Counters.Coordinator.Reads(RequestResult.Overloaded) == 0)
        {
            Assert.False(answer.IsCompleted);
            await Task.Yield();
        }

        cluster.Network.LetGo(TestCluster.PeerAddress(2));
        Assert.Equal(ids, await answer);
    }

    [Fact]
    public async Task A_repeated_read_of_the_newest_events_finds_them_in_the_row_cache()
    {
        await using var cluster = await StartQuietAsync();
        await using var client = await cluster.ConnectAsync(0);
        const string Newest = "SELECT n FROM k.events WHERE id = 1 ORDER BY n DESC LIMIT 1";
        await client.RunAsync(Schema.KeyspaceOf(1), "CREATE TABLE k.events (id int, n int, PRIMARY KEY (id, n))");
        await client.RunAsync("INSERT INTO k.events (id, n) VALUES (1, 1)", Newest, "INSERT INTO k.events (id, n) VALUES (1, 2)");
        var before = Hits();
        Assert.Equal([2], await client.IntsAsync(Newest));

        // One hit is for the partition's header.
        Assert.Equal(2, Hits() - before);

        long Hits() => cluster.Nodes.Sum(static node => node.Rows.Lookups.Hits);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(37)]
    public async Task An_IN_keeps_its_order_when_some_rows_are_too_large_to_be_read_together(int limit)
    {
        await using var cluster = await StartQuietAsync();
        await using var client = await cluster.ConnectAsync(0);
        await client.RunAsync(Schema.KeyspaceOf(1), Schema.Table);
        var ids = Enumerable.Range(0, 100).Where(static id => id % 5 != 0).ToList();
        await client.RunAsync(
            $"UPDATE k.t SET v = 'tea' WHERE id IN ({string.Join(", ", ids)})",
            $"UPDATE k.t SET v = '{new string('x', 70_000)}' WHERE id IN (11, 31, 32, 77)");
        var all = string.Join(", ", Enumerable.Range(0, 100));
        Assert.Equal(ids.Take(limit), await client.IntsAsync($"SELECT id, v FROM k.t WHERE id IN ({all}) LIMIT {limit}"));
    }

    /// <summary>Fills a table with asynchronous read repair, whose rows are read with one message each.</summary>
    /// <returns>The keys. The second row is on node 2, and all others are on node 0.</returns>
    private static async Task<List<int>> WriteTenRowsAsync(TestCluster cluster, TestClient client)
    {
        await client.RunAsync(Schema.KeyspaceOf(1), Schema.Table, "ALTER TABLE k.t WITH read_repair = 'ASYNC'");
        var ids = new List<int>();
        for (var id = 0; ids.Count < 10; id++)
        {
            var wanted = cluster.Nodes[ids.Count == 1 ? 2 : 0].Counters.Replica.Reads;
            var known = wanted.Value;
            await client.RunAsync($"INSERT INTO k.t (id, v) VALUES ({id}, 'tea')", $"SELECT id FROM k.t WHERE id = {id}");
            ids.AddRange(wanted.Value > known ? [id] : []);
        }

        return ids;
    }

    /// <summary>Three connected nodes without heartbeats or repair, either of which would spread updates.</summary>
    private static async Task<TestCluster> StartQuietAsync(CoordinatorOptions? coordinator = null)
    {
        var cluster = await TestCluster.StartAsync(nodes: 3, options => options with
        {
            Coordinator = coordinator ?? options.Coordinator,
            FailureDetection = new FailureDetectionOptions { HeartbeatInterval = TimeSpan.FromHours(1) },
            Repair = options.Repair with { Enabled = false },
        });
        while (!cluster.Nodes.All(node => cluster.Nodes.All(other => node.Liveness!.IsAlive(other.Id))))
        {
            await Task.Yield();
        }

        return cluster;
    }

    /// <summary>The number of distinct schema versions that one node reports.</summary>
    private static async Task<int> VersionsAsync(TestClient client)
    {
        var own = (await client.QueryAsync("SELECT schema_version FROM system.local")).Rows();
        var others = (await client.QueryAsync("SELECT schema_version FROM system.peers")).Rows();
        return own.Rows.Concat(others.Rows).Select(static row => Convert.ToHexString(row[0]!)).Distinct().Count();
    }
}
