using System.Net;
using System.Text;
using Coterie.Cluster.Metadata.View;
using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Server.Dynamo;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Items;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Networks;

/// <summary>A node that clients reach, but that is cut off from its peers, gives no final answer from metadata that may be old.</summary>
public sealed class CutOffNodeTests
{
    private const int Apart = 2;
    private const ushort Serial = 8;
    private const string Replication = "WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";
    private const string OldTable = "CREATE TABLE IF NOT EXISTS s.old (k int PRIMARY KEY, v int, p frozen<point>)";

    private static readonly string[] Schema =
        [$"CREATE KEYSPACE IF NOT EXISTS s {Replication}", "CREATE TYPE IF NOT EXISTS s.point (x int)", OldTable];

    public static TheoryData<string> Drops { get; } = ["TRUNCATE s.old", "DROP TABLE s.old", "DROP KEYSPACE s", "ALTER TABLE s.old DROP v"];

    [Fact]
    [Quick]
    public void Statements_that_need_newer_metadata_are_unavailable_until_the_node_is_back() => Script.Run(new(), static script =>
    {
        string[] statements =
        [
            "USE later",
            "SELECT k FROM s.later",
            "SELECT added FROM s.old",
            "SELECT p.y FROM s.old",
            "SELECT k FROM s.old WHERE v = 1",
            "INSERT INTO s.old (k, p) VALUES (1, {y: 1})",
            """INSERT INTO s.old JSON '{"k": 1, "added": 1}'""",
            """INSERT INTO s.old JSON '{"k": 1, "p": {"y": 1}}'""",
            "BEGIN BATCH INSERT INTO s.old (k) VALUES (1); INSERT INTO s.later (k) VALUES (1); APPLY BATCH",
            "DESCRIBE TABLE s.later",
            "CREATE TABLE s.typed (k int PRIMARY KEY, l frozen<line>)",
            "CREATE TABLE s.refused (k int PRIMARY KEY)",
            "DROP INDEX IF EXISTS s.by_v",
            "DROP TABLE IF EXISTS s.later",
            OldTable,
        ];
        CreateSchemaAndCutOff(script);
        script.Must($"CREATE KEYSPACE later {Replication}", "CREATE TABLE s.later (k int PRIMARY KEY)", "CREATE TYPE s.line (x int)");
        script.Must("ALTER TABLE s.old ADD added int", "ALTER TYPE s.point ADD y int", "CREATE INDEX by_v ON s.old (v)");

        Expect(script, CqlOutcome.Unavailable, statements);
        Expect(script, CqlOutcome.Refused, "SELECT * FROM system.other", "SELECT other FROM system.local", "SELECT FROM");
        Expect(script, CqlOutcome.Ok, "SELECT key FROM system.local");
        Assert.Equal(CqlOutcome.Unavailable, script.AskOnce("SELECT key FROM system.local", Apart, Serial).Outcome);

        script.Cluster.Simulation.Network.HealAll();
        script.Wait(10);
        Expect(script, CqlOutcome.Ok, statements);
        Expect(script, CqlOutcome.Refused, "SELECT k FROM s.never");
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("SELECT key FROM system.local", Apart, Serial).Outcome);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_table_is_denied_only_if_failed_queries_confirm_the_metadata(bool isPlanted) => Script.Run(new(), script =>
    {
        CreateSchemaAndCutOff(script);
        script.Must("CREATE TABLE s.later (k int PRIMARY KEY)");
        script.Wait(10);
        script.Reconnect(_ => FrameMistakes.MetadataPullsFail(failuresConfirm: isPlanted));
        script.Cluster.Simulation.Network.HealAll();
        script.Wait(10);

        var answer = script.AskOnce("SELECT k FROM s.later", Apart);
        Assert.Contains("does not exist", answer.Text, StringComparison.Ordinal);
        Assert.Equal(isPlanted ? CqlOutcome.Refused : CqlOutcome.Unavailable, answer.Outcome);
    });

    [Fact]
    public void A_change_that_changes_nothing_uses_no_epoch() => Script.Run(new(), static script =>
    {
        const string Alter = "ALTER TABLE s.old WITH comment = 'same'";
        script.Must([.. Schema, Alter]);
        var epoch = script.Cluster.Nodes[0].LastMetadata.Epoch;

        Expect(script, CqlOutcome.Ok, [.. Schema, Alter, "DROP TABLE IF EXISTS s.never"]);
        Expect(script, CqlOutcome.Refused, "DROP TABLE s.never");

        Assert.All(script.Cluster.Nodes, node => Assert.Equal(epoch, node.LastMetadata.Epoch));
    });

    [Fact]
    public void A_repeated_start_of_a_feed_still_needs_every_member() => Script.Run(new(), static script =>
    {
        const string Alter = "ALTER TABLE s.old WITH feed = {'shards': 1}";
        CreateSchemaAndCutOff(script);
        Assert.Equal(CqlOutcome.Unknown, script.AskOnce(Alter, 0).Outcome);
        var epoch = script.Cluster.Nodes[0].LastMetadata.Epoch;
        Assert.Equal(CqlOutcome.Unknown, script.AskOnce(Alter, 1).Outcome);

        script.Cluster.Simulation.Network.HealAll();
        script.Must(Alter);
        Assert.Equal(epoch, script.Cluster.Nodes[Apart].LastMetadata.Epoch);
    });

    /// <summary>The node cannot know of the change, and a write at ONE needs no other node.</summary>
    [Theory]
    [MemberData(nameof(Drops))]
    public void A_change_that_drops_data_warns_that_the_node_still_accepts_writes(string change) => Script.Run(new(), script =>
    {
        CreateSchemaAndCutOff(script);
        var answer = script.AskOnce(change, 0);

        Assert.Equal(CqlOutcome.Ok, script.AskOnce("INSERT INTO s.old (k, v) VALUES (1, 1)", Apart, RegisterWorkloadOptions.One).Outcome);
        var warning = Assert.Single(answer.Warnings);
        Assert.Contains(script.Cluster.Nodes[Apart].Peer.ToString(), warning, StringComparison.Ordinal);
        Assert.Contains("dropped with the old data", warning, StringComparison.Ordinal);
    });

    [Theory]
    [MemberData(nameof(Drops))]
    public void A_change_that_drops_data_has_no_warning_if_every_node_has_confirmed_it(string change) => Script.Run(new(), script =>
    {
        script.Must(Schema);

        Assert.Empty(script.Must(new CqlRequest(change, RegisterWorkloadOptions.Quorum)).Warnings);
        Assert.Equal(0, script.Cluster.Probes["log DropUnconfirmed"]);
    });

    [Fact]
    public void A_write_that_missed_a_truncation_is_logged_and_comes_back_with_the_old_rows() => Script.Run(new(), static script =>
    {
        var cluster = script.Cluster;
        CreateSchemaAndCutOff(script);
        script.Must("TRUNCATE s.old");
        Assert.Equal(1, cluster.Probes["log DropUnconfirmed"]);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("INSERT INTO s.old (k) VALUES (1)", Apart, RegisterWorkloadOptions.One).Outcome);

        cluster.Simulation.Network.HealAll();
        script.Wait(30);
        Assert.Empty(script.Longs("SELECT k FROM s.old", RegisterWorkloadOptions.All));
        var dropped = Assert.Single(DroppedThing.AllOf(cluster.Newest));
        SimulatedCluster.TryChange(cluster.Nodes[0], new UndropTable(dropped.Name, "s", "restored", Guid.Empty));
        script.Await(() => cluster.Newest.Table("s", "restored") is not null);
        Assert.Single(script.Ask(new CqlRequest("SELECT k FROM s.restored", RegisterWorkloadOptions.All)).Rows);
    });

    [Fact]
    public void One_node_that_has_missed_a_truncation_cannot_write_to_the_old_rows_at_QUORUM() => Script.Run(new(), static script =>
    {
        script.Must(Schema);
        script.Cluster.Nodes[Apart].SyncLatencyMax = TimeSpan.FromDays(10);
        Assert.Single(script.AskOnce("TRUNCATE s.old", 0).Warnings);

        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("INSERT INTO s.old (k) VALUES (1)", Apart).Outcome);
    });

    [Fact]
    public void A_new_client_starts_and_prepares_though_only_the_cut_off_node_answers_quickly() => Script.Run(new(), static script =>
    {
        CreateSchemaAndCutOff(script);
        script.Must("CREATE TABLE s.later (k int PRIMARY KEY, v int)");
        var (simulation, clients) = (script.Cluster.Simulation, new DotNetClients(script.Cluster, ClientKind.DotNet));
        var app = new SimulatedMachine(simulation, "app", 101, new IPAddress([10, 0, 1, 2]), new SimulatedClock()).Start();
        simulation.Network.Slow(app.Address, script.Cluster.Nodes[0].Machine.Address, TimeSpan.FromMilliseconds(150));
        simulation.Network.Slow(app.Address, script.Cluster.Nodes[1].Machine.Address, TimeSpan.FromMilliseconds(150));

        foreach (var statement in Schema.Concat(Enumerable.Range(0, 12).Select(static k => $"UPDATE s.later SET v = 1 WHERE k = {k}")))
        {
            var request = new CqlRequest(statement, RegisterWorkloadOptions.Quorum);
            var answer = simulation.Run(app, () => clients.QueryAsync(app, request, Script.Limit), Script.Limit);
            Assert.True(answer.Outcome == CqlOutcome.Ok, $"{statement}: {answer.Text}");
        }
    });

    [Fact]
    public void A_node_that_cannot_store_newer_metadata_still_answers() => Script.Run(new(), static script =>
    {
        script.Must(Schema);
        script.Cluster.Nodes[Apart].SyncLatencyMax = TimeSpan.FromDays(10);
        script.Must("CREATE TABLE IF NOT EXISTS s.later (k int PRIMARY KEY)");
        script.Wait(5);

        Assert.StartsWith("1002", script.AskOnce("SELECT k FROM s.later", Apart).Text, StringComparison.Ordinal);
        Assert.Equal(CqlOutcome.Unavailable, script.AskOnce("SELECT key FROM system.local", Apart, Serial).Outcome);
    });

    /// <summary>The other nodes are a majority. After an acknowledgement, they would still answer that the table does not exist.</summary>
    [Fact]
    public void A_change_that_only_its_proposer_has_applied_is_not_acknowledged() => Script.Run(new(), static script =>
    {
        const string Create = "CREATE TABLE IF NOT EXISTS s.later (k int PRIMARY KEY)";
        script.Must(Schema);
        var proposer = script.Cluster.Nodes[Apart];
        ((IMetadataView)proposer.Node!.MetadataChanger!).Changed += (_, _) => script.CutOff(proposer);

        Expect(script, CqlOutcome.Unknown, Create);
        script.Must(Create, "SELECT k FROM s.later");
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_login_or_permission_that_was_granted_meanwhile_is_not_denied(bool isLogin) =>
        Script.Run(new() { NeedsLogin = true }, script =>
        {
            Allow(false);
            Assert.Contains(isLogin ? "0100" : "2100", script.AskOnce(Schema[0], Apart).Text, StringComparison.Ordinal);
            script.CutOff(script.Cluster.Nodes[Apart]);
            Allow(true);
            Assert.Contains("1000 ", script.AskOnce(Schema[0], Apart).Text, StringComparison.Ordinal);

            void Allow(bool allows)
            {
                var node = script.Cluster.Nodes[0];
                RoleChange change = isLogin
                    ? new AlterRole("client", new RoleSettings(allows, null, null, DateTimeOffset.UnixEpoch), IfExists: false)
                    : new ChangePermissions(Permissions.Create, Resource.AllKeyspaces, "client", IsRevoked: !allows);
                script.Cluster.Simulation.Run(
                    node.Machine.Process!, () => node.Node!.MetadataChanger!.ChangeAsync(change, CancellationToken.None), Script.Limit);
            }
        });

    [Fact]
    public void Requests_for_unknown_tables_and_indexes_of_items_get_503()
    {
        (string Operation, string Json, int Status)[] requests =
        [
            ("GetItem", "{'TableName': 'later', 'Key': {'p': {'S': 'a'}}}", 400),
            ("DescribeTable", "{'TableName': 'later'}", 400),
            ("DeleteTable", "{'TableName': 'later'}", 400),
            ("Scan", "{'TableName': 'items', 'IndexName': 'later'}", 400),
            ("UpdateTable", "{'TableName': 'items', 'StreamSpecification': {'StreamEnabled': false}}", 400),
            ("ExecuteStatement", "{'Statement': 'SELECT * FROM items.later'}", 400),
            ("BatchExecuteStatement", "{'Statements': [{'Statement': 'SELECT * FROM later WHERE p = 1'}]}", 200),
        ];
        var cluster = new OneTable(TableMode.Eventual, new()).Cluster;
        var node = cluster.Nodes[Apart];
        Assert.All(requests, request => Assert.Equal(request.Status, StatusOf(request.Operation, request.Json)));

        cluster.Simulation.Network.CutBothWays(node.Machine.Address, cluster.Nodes[0].Machine.Address);
        cluster.Simulation.Network.CutBothWays(node.Machine.Address, cluster.Nodes[1].Machine.Address);
        Assert.All(requests, request => Assert.Equal(503, StatusOf(request.Operation, request.Json)));

        int StatusOf(string operation, string json)
        {
            var request = new DynamoRequest(operation, Encoding.UTF8.GetBytes(json.Replace('\'', '"')), null, node.Cql, "");
            return cluster.Simulation.Run(node.Machine.Process!, () => node.Node!.Dynamo!.AnswerAsync(request), Script.Limit).Status;
        }
    }

    private static void CreateSchemaAndCutOff(Script script)
    {
        script.Must(Schema);
        script.CutOff(script.Cluster.Nodes[Apart]);
        script.Wait(10);
    }

    private static void Expect(Script script, CqlOutcome outcome, params string[] statements) => Assert.All(statements, statement =>
    {
        var answer = script.AskOnce(statement, Apart);
        Assert.True(answer.Outcome == outcome, $"{answer.Outcome} instead of {outcome}: {answer.Text}");
    });
}
