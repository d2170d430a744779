using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Protocol;
using Coterie.Server.Tests.Dynamo;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

/// <summary>Requests in a region without copies, and statements that leave a region out or name one that is gone.</summary>
public sealed class EmptyRegionTests : IAsyncLifetime
{
    private const string Topology = "'class': 'NetworkTopologyStrategy'";

    private TestCluster _cluster = null!;
    private TestClient _west = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(nodes: 2, static options => options with
        {
            Datacenter = options.PeerAddress.Equals(TestCluster.PeerAddress(0)) ? "east" : "west",
            Ring = options.Ring with { CheckInterval = TimeSpan.FromMilliseconds(50), GatherFor = TimeSpan.Zero, StepMin = TimeSpan.Zero },
        });
        _west = await _cluster.ConnectAsync(1);
    }

    public async ValueTask DisposeAsync()
    {
        await _west.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Local_levels_are_unavailable_and_write_nothing()
    {
        await _west.RunAsync(
            $"CREATE KEYSPACE k WITH replication = {{{Topology}, 'east': 1}}",
            "CREATE TABLE k.t (p int PRIMARY KEY, v int)",
            "CREATE TABLE k.n (p int PRIMARY KEY, v counter)");
        string[] statements =
        [
            "SELECT * FROM k.t WHERE p = 1", "SELECT * FROM k.t", "INSERT INTO k.t (p) VALUES (1)",
            "UPDATE k.n SET v = v + 1 WHERE p = 1",
            "BEGIN BATCH INSERT INTO k.t (p) VALUES (1); INSERT INTO k.t (p) VALUES (2); APPLY BATCH",
        ];
        foreach (var statement in statements)
        {
            Assert.Equal(ErrorCode.Unavailable, (await _west.QueryAsync(statement, ConsistencyLevel.LocalOne)).Error().Code);
            Assert.Equal(ErrorCode.Unavailable, (await _west.QueryAsync(statement, ConsistencyLevel.LocalQuorum)).Error().Code);
        }

        Assert.Equal(ErrorCode.Unavailable, (await _west.QueryAsync(statements[0], ConsistencyLevel.LocalSerial)).Error().Code);
        var conditional = await _west.AskAsync(Opcode.Query, TestClient.Body(static w =>
        {
            const int WithSerialLevel = 0x10;
            w.WriteBytes(TestClient.Text("INSERT INTO k.t (p) VALUES (1) IF NOT EXISTS"));
            w.WriteShort((int)ConsistencyLevel.Quorum);
            TestClient.WriteFlags(w, WithSerialLevel, ProtocolVersions.V4);
            w.WriteShort((int)ConsistencyLevel.LocalSerial);
        }));

        Assert.Equal(
            (ErrorCode.Unavailable, "Cannot achieve consistency level LOCAL_SERIAL: 1 replicas are required, 0 are alive"),
            conditional.Error());
        Assert.Empty(await _west.IntsAsync("SELECT p FROM k.t"));
        Assert.Empty(await _west.IntsAsync("SELECT p FROM k.n"));
    }

    [Fact]
    public async Task The_errors_of_a_regional_table_name_the_region_and_the_keyspace()
    {
        const string Key = """{"p": {"S": "a"}, "c": {"N": "1"}}""";
        await _west.RunAsync($"CREATE KEYSPACE dynamodb_leaderless WITH replication = {{{Topology}, 'east': 1}}");
        await _cluster.CreateTableAsync("carts", "regional");
        (string Operation, string Json)[] requests =
        [
            ("GetItem", $$"""{"TableName": "carts", "Key": {{Key}} }"""),
            ("GetItem", $$"""{"TableName": "carts", "Key": {{Key}}, "ConsistentRead": true}"""),
            ("Scan", """{"TableName": "carts"}"""),
            ("PutItem", $$"""{"TableName": "carts", "Item": {{Key}} }"""),
            ("DeleteItem", $$"""{"TableName": "carts", "Key": {{Key}} }"""),
            ("TransactGetItems", $$"""{"TransactItems": [{"Get": {"TableName": "carts", "Key": {{Key}} } }]}"""),
            ("TransactWriteItems", $$"""{"TransactItems": [{"Put": {"TableName": "carts", "Item": {{Key}} } }]}"""),
        ];
        foreach (var (operation, json) in requests)
        {
            var answer = (await _cluster.AskAsync(operation, json, node: 1)).ToJsonString();
            Assert.Matches("ServiceUnavailable.*dynamodb_leaderless has no copies in the data centre west", answer);
        }
    }

    [Fact]
    public async Task A_region_loses_its_copies_only_if_an_alter_says_so()
    {
        await _west.RunAsync($"CREATE KEYSPACE k WITH replication = {{{Topology}, 'east': 1, 'west': 1}}");

        Assert.Empty(await AlterAsync("'east': 1, 'replication_factor': 1"));
        Assert.Equal(
            ["The replication factor of keyspace 'k' is lowered from 1 to 0 in west; the other copies will be deleted"],
            await AlterAsync("'east': 1, 'west': 0"));
    }

    [Theory]
    [InlineData($"{Topology}, 'east': 1, 'west': 1", $"{Topology}, 'east': 2", $"{Topology}, 'east': 2, 'west': 1")]
    [InlineData("'class': 'SimpleStrategy', 'replication_factor': 2", $"{Topology}, 'east': 1", $"{Topology}, 'east': 1, 'west': 2")]
    [InlineData(
        $"{Topology}, 'east': 1, 'west': 1", $"{Topology}, 'replication_factor': 2, 'west': 0", $"{Topology}, 'east': 2, 'west': 0")]
    [InlineData($"{Topology}, 'east': 2", Topology, $"{Topology}, 'east': 2, 'west': 2")]
    [InlineData($"{Topology}, 'east': 2, 'west': 1", "'class': 'SimpleStrategy'", "'class': 'SimpleStrategy', 'replication_factor': 3")]
    [InlineData(
        $"{Topology}, 'east': 1, 'west': 1",
        "'class': 'SimpleStrategy', 'replication_factor': 1",
        "'class': 'SimpleStrategy', 'replication_factor': 2")]
    public async Task An_alter_that_does_not_say_what_it_would_do_is_refused_with_one_that_does(string before, string asked, string shown)
    {
        await _west.RunAsync($"CREATE KEYSPACE k WITH replication = {{{before}}}");

        var refusal = (await _west.QueryAsync($"ALTER KEYSPACE k WITH replication = {{{asked}}}")).Error().Message;

        Assert.EndsWith($": ALTER KEYSPACE k WITH replication = {{{shown}}}", refusal, StringComparison.Ordinal);
        await _west.RunAsync($"ALTER KEYSPACE k WITH replication = {{{shown}}}");
    }

    [Theory]
    [InlineData("system_auth")]
    [InlineData("system_traces")]
    [InlineData("system_distributed")]
    public async Task The_keyspaces_that_scripts_for_Cassandra_alter_need_no_replication(string keyspace)
    {
        (await _west.RunAsync($"ALTER KEYSPACE {keyspace} WITH replication = {{{Topology}, 'dc1': 3}}")).Reader(out var warnings, out _);
        Assert.StartsWith("Nothing was changed, and nothing needs to be", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_region_that_is_gone_may_be_named_if_it_gets_no_copies()
    {
        await _west.RunAsync($"CREATE KEYSPACE k WITH replication = {{{Topology}, 'east': 1, 'north': 0}}");
        await _west.RunAsync($"CREATE KEYSPACE IF NOT EXISTS k WITH replication = {{{Topology}, 'east': 1, 'north': 1}}");
        Assert.Empty(await AlterAsync("'east': 1, 'north': 0"));

        foreach (var statement in new[] { "ALTER KEYSPACE k", "CREATE KEYSPACE IF NOT EXISTS other" })
        {
            var refused = await _west.QueryAsync($"{statement} WITH replication = {{{Topology}, 'north': 1}}");
            Assert.Contains("there is no such data centre", refused.Error().Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Integration]
    public async Task A_dropped_keyspace_whose_only_region_has_left_stops_no_other_and_can_get_copies_again()
    {
        await using var east = await _cluster.ConnectAsync(0);
        await east.RunAsync(
            $"CREATE KEYSPACE k WITH replication = {{{Topology}, 'east': 1}}",
            $"CREATE KEYSPACE old WITH replication = {{{Topology}, 'west': 1}}",
            "CREATE TABLE k.t (p int PRIMARY KEY)",
            "CREATE TABLE old.t (p int PRIMARY KEY)",
            "DROP KEYSPACE old");
        await ChangeAsync(new RemoveNode(_cluster.Nodes[1].Id, IsGone: false), static metadata => metadata.Nodes.Count == 1);

        await east.RunAsync("INSERT INTO k.t (p) VALUES (1)");
        Assert.Equal([1], await east.IntsAsync("SELECT p FROM k.t"));

        await ChangeAsync(new UndropKeyspace(_cluster.Nodes[0].Metadata.DroppedKeyspaces.Keys.Single(), "old"), static _ => true);
        Assert.Equal(ErrorCode.Unavailable, (await east.QueryAsync("SELECT p FROM old.t")).Error().Code);
        (await east.RunAsync($"ALTER KEYSPACE old WITH replication = {{{Topology}, 'east': 1}}")).Reader(out var warnings, out _);
        Assert.Empty(warnings);
        await UntilAsync(static metadata => metadata.Keyspaces["old"].PendingReplication is null);
        await east.RunAsync("INSERT INTO old.t (p) VALUES (2)");
        Assert.Equal([2], await east.IntsAsync("SELECT p FROM old.t"));
    }

    private async Task ChangeAsync(MetadataChange change, Func<ClusterMetadata, bool> isDone)
    {
        Assert.True((await _cluster.Nodes[0].MetadataChanger!.ChangeAsync(change, CancellationToken.None)).Outcome.Changed);
        await UntilAsync(isDone);
    }

    private async Task UntilAsync(Func<ClusterMetadata, bool> holds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!holds(_cluster.Nodes[0].Metadata))
        {
            await Task.Delay(20, limit.Token);
        }
    }

    private async Task<List<string>> AlterAsync(string factors)
    {
        (await _west.RunAsync($"ALTER KEYSPACE k WITH replication = {{{Topology}, {factors}}}")).Reader(out var warnings, out _);
        return warnings;
    }
}
