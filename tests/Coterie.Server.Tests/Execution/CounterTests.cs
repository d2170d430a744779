using System.Buffers.Binary;
using Coterie.Cluster.Membership;
using Coterie.Cql.Plans;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

/// <summary>Counters on complete nodes. Fault tests are in <c>Coterie.Simulator.Tests/Counters</c>.</summary>
public sealed class CounterTests
{
    private const string Add = "UPDATE k.c SET n = n + ? WHERE id = ?";

    [Fact]
    public async Task Clients_of_all_nodes_add_to_one_counter()
    {
        const int Clients = 12, Increments = 25;
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await CreateAsync(cluster);
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            await using var client = await cluster.ConnectAsync(number % 3);
            var add = await client.PrepareAsync(Add);
            for (var i = 0; i < Increments; i++)
            {
                (await client.ExecuteAsync(add, BigInt(number - 3), Int(1))).ExpectVoid();
            }
        }));

        foreach (var node in Enumerable.Range(0, 3))
        {
            Assert.Equal(Increments * Enumerable.Range(0, Clients).Sum(static number => number - 3), await ValueAsync(cluster, node, 1));
        }
    }

    [Theory]
    [InlineData(BatchKind.Counter, false, null)]
    [InlineData(BatchKind.Unlogged, false, null)]
    [InlineData(BatchKind.Logged, false, "logged batch")]
    [InlineData(BatchKind.Counter, true, "non-counter")]
    [InlineData(BatchKind.Unlogged, true, "same batch")]
    public async Task A_batch_cannot_mix_counters_with_other_writes(BatchKind kind, bool hasOthers, string? refused)
    {
        await using var cluster = await TestCluster.StartAsync();
        await CreateAsync(cluster);
        await using var client = await cluster.ConnectAsync();
        string[] statements = ["UPDATE k.c SET n += 2 WHERE id = 1", "UPDATE k.c SET n += 3 WHERE id = 1", hasOthers ? "INSERT INTO k.t (id) VALUES (1)" : "UPDATE k.c SET n += 1 WHERE id = 2"];
        var answer = await client.AskAsync(Opcode.Batch, Body(w =>
        {
            w.WriteByte((byte)kind);
            w.WriteShort(statements.Length);
            foreach (var statement in statements)
            {
                w.WriteByte(0);
                w.WriteBytes(Text(statement));
                w.WriteShort(0);
            }

            w.WriteShort((int)ConsistencyLevel.Quorum);
            w.WriteByte(0);
        }));

        if (refused is null)
        {
            answer.ExpectVoid();
        }
        else
        {
            Assert.Contains(refused, answer.Error().Message, StringComparison.Ordinal);
        }

        Assert.Equal(refused is null ? 5 : null, await ValueAsync(cluster, 0, 1));
    }

    [Fact]
    public async Task An_increment_with_an_unknown_outcome_is_a_timeout_of_type_COUNTER()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3, options => options with
        {
            FailureDetection = new FailureDetectionOptions { HeartbeatInterval = TimeSpan.FromHours(1) },
            Timeouts = options.Timeouts with { Write = TimeSpan.FromMilliseconds(300) },
        });
        await CreateAsync(cluster);
        await using var client = await cluster.ConnectAsync();
        cluster.Network.Hold(TestCluster.PeerAddress(1));
        cluster.Network.Hold(TestCluster.PeerAddress(2));

        var answer = await client.QueryAsync("UPDATE k.c SET n += 1 WHERE id = 1");

        Assert.Equal(ErrorCode.WriteTimeout, answer.Error().Code);
        Assert.EndsWith("COUNTER", System.Text.Encoding.UTF8.GetString(answer.Body), StringComparison.Ordinal);
        cluster.Network.LetGo(TestCluster.PeerAddress(1));
        cluster.Network.LetGo(TestCluster.PeerAddress(2));
    }

    [Fact]
    public async Task Leader_based_keyspaces_have_no_counters()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync("CREATE KEYSPACE g WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'global'");
        var refused = (await client.QueryAsync("CREATE TABLE g.c (id int PRIMARY KEY, n counter)")).Error();
        Assert.Equal(ErrorCode.Invalid, refused.Code);
        Assert.Contains("leaderless", refused.Message, StringComparison.Ordinal);
    }

    private static async Task CreateAsync(TestCluster cluster)
    {
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync($"CREATE KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {cluster.Nodes.Count}}}");
        await client.QueryAsync("CREATE TABLE k.c (id int PRIMARY KEY, n counter)");
        await client.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY)");
    }

    private static async Task<long?> ValueAsync(TestCluster cluster, int node, int id)
    {
        await using var client = await cluster.ConnectAsync(node);
        var rows = (await client.QueryAsync("SELECT n FROM k.c WHERE id = ?", Int(id))).Rows();
        return rows.Rows.Count == 0 ? null : BinaryPrimitives.ReadInt64BigEndian(rows[0, "n"]);
    }

    private static byte[] BigInt(long value)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }
}
