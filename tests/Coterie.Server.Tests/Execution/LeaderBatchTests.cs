using System.Buffers;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Node;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

/// <summary>Logged batches over several partitions of a leader-based keyspace.</summary>
public sealed class LeaderBatchTests
{
    [Fact]
    public async Task Batches_that_name_the_same_rows_in_opposite_orders_are_applied_once_and_in_one_order()
    {
        const int Clients = 6, Each = 10;
        await using var cluster = await StartAsync(nodes: 3);

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            await using var own = await cluster.ConnectAsync(number % 3);
            int[] partitions = number % 2 == 0 ? [1, 2, 3] : [3, 2, 1];
            for (var i = 0; i < Each; i++)
            {
                var appends = partitions.Select(p => $"UPDATE g.t SET l = l + [{(number * Each) + i}] WHERE p = {p} AND c = 0;");
                (await own.QueryAsync($"BEGIN BATCH {string.Concat(appends)} APPLY BATCH")).ExpectVoid();
            }
        }));

        await using var client = await cluster.ConnectAsync();
        var rows = (await client.QueryAsync("SELECT toJson(l) AS l FROM g.t")).Rows();
        var list = Assert.Single(Enumerable.Range(0, 3).Select(row => rows.Text(row, "l")).Distinct())!;
        Assert.Equal(Enumerable.Range(0, Clients * Each), System.Text.Json.JsonSerializer.Deserialize<int[]>(list)!.Order());
    }

    [Fact]
    public async Task A_batch_deletes_partitions_and_writes_static_columns_of_several_tables()
    {
        await using var cluster = await StartAsync(nodes: 1);
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync("INSERT INTO g.t (p, c, s) VALUES (1, 1, 1)");

        (await client.QueryAsync("BEGIN BATCH DELETE FROM g.t WHERE p = 1; UPDATE g.t SET s = 7 WHERE p = 2; INSERT INTO g.u (p, v) VALUES (1, 8); APPLY BATCH")).ExpectVoid();

        var rows = (await client.QueryAsync("SELECT p, s FROM g.t")).Rows();
        Assert.Equal((1, 2, 7), (rows.Rows.Count, rows.Int(0, "p"), rows.Int(0, "s")));
        Assert.Equal(8, (await client.QueryAsync("SELECT v FROM g.u")).Rows().Int(0, "v"));
    }

    [Theory]
    [InlineData("t")]
    [InlineData("u")]
    public async Task Write_intents_are_invisible_and_the_next_batch_clears_orphaned_ones(string table)
    {
        await using var cluster = await StartAsync(nodes: 1);
        await using var client = await cluster.ConnectAsync();
        var (columns, rest) = table == "t" ? ("p, c", ", 0") : ("p", "");
        for (var p = 1; p <= 4; p++)
        {
            await HoldAsync(cluster.Nodes[0], table, p);
        }

        await client.QueryAsync($"INSERT INTO g.{table} ({columns}) VALUES (9{rest})");

        foreach (var select in new[] { "* FROM g.{0}", "DISTINCT p FROM g.{0}", "* FROM g.{0} LIMIT 1", "* FROM g.{0} PER PARTITION LIMIT 1", "p FROM g.{0} WHERE p IN (1, 9)", "p FROM g.{0} GROUP BY p" })
        {
            var rows = (await client.QueryAsync($"SELECT {select.Replace("{0}", table, StringComparison.Ordinal)}")).Rows();
            Assert.Equal((select, 1, 9), (select, rows.Rows.Count, rows.Int(0, "p")));
        }

        (await client.QueryAsync($"BEGIN BATCH INSERT INTO g.{table} ({columns}) VALUES (1{rest}); INSERT INTO g.{table} ({columns}) VALUES (2{rest}); APPLY BATCH")).ExpectVoid();
        Assert.Equal(3, (await client.QueryAsync($"SELECT p FROM g.{table}")).Rows().Rows.Count);
    }

    [Fact]
    public async Task Conditions_and_counts_do_not_treat_a_write_intent_as_a_static_row()
    {
        await using var cluster = await StartAsync(nodes: 1);
        await using var client = await cluster.ConnectAsync();
        await HoldAsync(cluster.Nodes[0], "t", 1);
        await HoldAsync(cluster.Nodes[0], "t", 2);

        await client.QueryAsync("INSERT INTO g.t (p, s) VALUES (1, 7) IF NOT EXISTS");
        await client.QueryAsync("UPDATE g.t SET s = 8 WHERE p = 2 IF EXISTS");

        var rows = (await client.QueryAsync("SELECT cast(count(*) AS int) AS n, max(s) AS s FROM g.t")).Rows();
        Assert.Equal((1, 7), (rows.Int(0, "n"), rows.Int(0, "s")));
    }

    [Fact]
    public async Task The_batch_record_table_is_hidden_and_dropped_with_the_last_user_table()
    {
        await using var cluster = await StartAsync(nodes: 1);
        await using var client = await cluster.ConnectAsync();
        (await client.QueryAsync("BEGIN BATCH INSERT INTO g.u (p) VALUES (1); INSERT INTO g.u (p) VALUES (2); APPLY BATCH")).ExpectVoid();

        Assert.Equal(3, cluster.Nodes[0].Metadata.Keyspaces["g"].Tables.Count);
        Assert.Equal(2, (await client.QueryAsync("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'g'")).Rows().Rows.Count);
        Assert.Equal(3, (await client.QueryAsync("DESCRIBE KEYSPACE g")).Rows().Rows.Count);

        await client.QueryAsync("DROP TABLE g.t");
        await client.QueryAsync("DROP TABLE g.u");
        Assert.Empty(cluster.Nodes[0].Metadata.Keyspaces["g"].Tables);
    }

    private static async Task<TestCluster> StartAsync(int nodes)
    {
        var cluster = await TestCluster.StartAsync(nodes);
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync($"CREATE KEYSPACE g WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {nodes}}} AND consistency = 'global'");
        await client.QueryAsync("CREATE TABLE g.t (p int, c int, s int STATIC, l list<int>, PRIMARY KEY (p, c))");
        await client.QueryAsync("CREATE TABLE g.u (p int PRIMARY KEY, v int)");
        return cluster;
    }

    /// <summary>Writes a write intent whose batch has no transaction record, as if the coordinator had died after the record was removed.</summary>
    private static async Task HoldAsync(CoterieNode node, string table, int partition)
    {
        var (schema, key, now) = (node.Metadata.Table("g", table)!, Int(partition), new CreationTime(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()));
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(bytes, schema.StorageId, Partitioner.TokenOf(key), now, key);
        var row = new ArrayBufferWriter<byte>();
        var deletion = new RowWriter(row);
        deletion.RowDeletion(new Deletion(new WriteTimestamp(1), now));
        deletion.Finish();
        writer.Entry(EntryKey.Header, row.WrittenSpan);
        writer.Finish();
        var intent = new PartitionIntent("g", new Guid(partition, 0, 0, new byte[8]), bytes.WrittenMemory).Take(now);
        var request = new WriteRequest(node.Metadata.Keyspaces["g"], schema, Partitioner.TokenOf(key), intent, new ReplicaRequirement(RequirementScope.Anywhere, 1), TimeSpan.FromSeconds(30), WantReport: false);
        Assert.True((await node.Writes!.WriteAsync(request)).Outcome.IsSuccess);
    }
}
