using Coterie.Clients.Cql;
using Coterie.Testing;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>Tests that need a cluster of their own.</summary>
public sealed class ClusterTests
{
    private static readonly RequestOptions Reported = new() { ReportReplicas = true, Consistency = Consistency.All };

    /// <summary>The replica report says where the server put each key.</summary>
    [Theory]
    [InlineData("'class': 'NetworkTopologyStrategy', 'dc1': 1, 'dc2': 2")]
    [InlineData("'class': 'SimpleStrategy', 'replication_factor': 2")]
    public async Task Requests_go_to_a_replica_in_the_local_data_centre(string replication)
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 3, Datacenters = 2, InMemory = true });
        await cluster.ExecuteScriptAsync($"CREATE KEYSPACE k WITH replication = {{{replication}}}; USE k; CREATE TABLE t (a int, b text, PRIMARY KEY ((b, a)))", Cancel);
        var local = cluster.Nodes.Where(static node => node.Datacenter == "dc1").Select(static node => node.ContactPoint.ToString()).ToHashSet();
        await using var db = new CoterieClient(Patient($"Contact Points={cluster.Nodes.First(static node => node.Datacenter == "dc2").ContactPoint};Local Datacenter=dc1"));
        await UntilConnectedAsync(db, 3);
        Assert.Equal(local, db.Nodes.Select(static node => node.Address.ToString()).ToHashSet());

        for (var key = 0; key < 60; key++)
        {
            CqlStatement insert = $"INSERT INTO k.t (a, b) VALUES ({key}, {"b"})";
            var report = (await db.ExecuteAsync(insert, Reported, Cancel)).Report!;
            var token = await db.QueryFirstOrDefaultAsync<long>($"SELECT token(b, a) FROM k.t WHERE a = {key} AND b = 'b'", Reported, Cancel);
            Assert.Equal(token, new Requests.Request(insert, db.Runner.Statements).Write(new(), default));
            var replicas = report.Replicas.Select(static replica => replica.Address).Where(local.Contains!).ToList();
            Assert.Contains(db.Runner.Topology.Choose("k", token, null)!.Address.ToString(), replicas.Count > 0 ? replicas : [.. local]);
        }

        await using var undecided = new CoterieClient(Patient($"Contact Points={string.Join(',', cluster.ContactPoints)}"));
        Assert.Contains("dc1", (await Assert.ThrowsAsync<InvalidRequestException>(() => undecided.ExecuteAsync($"SELECT * FROM k.t", Cancel))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_contact_point_in_another_data_centre_serves_nothing_when_the_local_nodes_are_dead()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, Datacenters = 2, InMemory = true });
        await using var db = new CoterieClient(Patient($"Contact Points={string.Join(',', cluster.ContactPoints)};Local Datacenter=dc1;Max Attempts=1"));
        await UntilConnectedAsync(db, 1);
        await cluster.Nodes.Single(static node => node.Datacenter == "dc1").KillAsync();

        await Parallel.ForAsync(0, 400, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, cancel) =>
        {
            // This request gives up at once, so the next lines run during a discovery.
            await Record.ExceptionAsync(() => db.ExecuteAsync($"SELECT key FROM system.local", new() { Timeout = TimeSpan.FromTicks(1 + i) }, cancel));
            Assert.All(db.Nodes, node => Assert.Equal(cluster.Nodes.Single(static one => one.Datacenter == "dc1").ContactPoint, node.Address));
            await Assert.ThrowsAsync<NotAppliedException>(() => db.ExecuteAsync($"SELECT key FROM system.local", cancel));
        });
    }

    [Fact]
    public async Task The_client_outlives_its_contact_point_and_a_restart_of_all_nodes()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { InMemory = true });
        await cluster.ExecuteScriptAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; CREATE TABLE k.t (id int PRIMARY KEY)", Cancel);
        await using var db = new CoterieClient(Patient($"Contact Points={cluster.ContactPoints[0]};Keyspace=k"));
        var report = (await db.ExecuteAsync($"INSERT INTO t (id) VALUES ({1})", new() { Replicas = 3, ReportReplicas = true }, Cancel)).Report!;
        Assert.Equal((3, 3), (report.Required, report.Replicas.Count(static replica => replica is { Asked: true, Role: "write", Latency: not null })));

        await cluster.Nodes[0].KillAsync();
        await db.ExecuteAsync($"INSERT INTO t (id) VALUES ({2})", Cancel);
        await cluster.Nodes[1].KillAsync();
        await cluster.Nodes[2].KillAsync();
        await Assert.ThrowsAsync<NotAppliedException>(() => db.ExecuteAsync($"SELECT * FROM t", Cancel));
        await Task.WhenAll(cluster.Nodes.Select(static node => node.StartAsync(Cancel)));
        await cluster.WaitUntilSettledAsync(Cancel);

        await db.ExecuteAsync($"INSERT INTO t (id) VALUES ({3})", Cancel);
        await UntilConnectedAsync(db, 3);
        Assert.Equal([1, 2, 3], await db.QueryAsync<int>($"SELECT id FROM t", Cancel).Order().ToListAsync(Cancel));
    }

    [Fact]
    public async Task A_script_names_the_line_that_failed_and_the_ready_client_uses_the_keyspace()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true, Keyspace = "k" });
        var error = await Assert.ThrowsAsync<CqlErrorException>(() => cluster.ExecuteScriptAsync(
            """
            CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}; -- a comment; with a semicolon
            CREATE TABLE k.t (id text PRIMARY KEY);
            INSERT INTO k.t (id) VALUES ('a;b');
            INSERT INTO k.nothing (id) VALUES (1)
            """,
            Cancel));

        Assert.StartsWith("line 4: ", error.Message, StringComparison.Ordinal);
        Assert.Equal("a;b", await cluster.Client.QueryFirstOrDefaultAsync<string>($"SELECT id FROM t", Cancel));
    }

    private static async Task UntilConnectedAsync(CoterieClient db, int nodes)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (db.Nodes.Count(static node => node.IsConnected) < nodes)
        {
            await db.ExecuteAsync($"SELECT key FROM system.local", limit.Token);
        }
    }
}
