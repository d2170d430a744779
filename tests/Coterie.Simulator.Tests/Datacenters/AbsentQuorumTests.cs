using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>A table gets new storage while nodes are absent. The second node alone has the copies of the second region.</summary>
public sealed class AbsentQuorumTests
{
    private const string Create = "CREATE TABLE k.t (k int PRIMARY KEY)";
    private const string BothRegions = "'dc1': 2, 'dc2': 1";
    private const int KeptSeconds = 60;

    private static readonly SimulatedClusterOptions TwoRegions = new()
    {
        Nodes = 3,
        Datacenters = 2,
        Configure = static node => node with
        {
            Drops = node.Drops with { KeepFor = TimeSpan.FromSeconds(KeptSeconds), LookInterval = TimeSpan.FromSeconds(5) },
        },
    };

    [Theory]
    [InlineData("TRUNCATE k.t")]
    [InlineData(Create)]
    [InlineData("ALTER TABLE k.t ADD v int")]
    public void The_statement_is_refused_until_it_waives_the_region(string statement) => Run(BothRegions, (script, west) =>
    {
        script.CutOff(west);
        script.Wait(20);
        script.Must("CREATE TABLE k.other (k int PRIMARY KEY)");
        script.Must("ALTER TABLE k.t ADD v int", statement == Create ? "DROP TABLE k.t" : "ALTER TABLE k.t DROP v");

        Assert.Matches("in dc2.*IGNORING ABSENT NODES", script.AskOnce(statement, 0).Text);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce($"{statement} IGNORING ABSENT NODES", 0).Outcome);
    });

    [Fact]
    public void Two_nodes_of_five_that_are_cut_off_are_a_quorum_too() => Script.Run(new() { Nodes = 5 }, static script =>
    {
        script.Must("CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}", Create);
        script.CutOff(script.Cluster.Nodes[4]);
        script.Wait(20);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("TRUNCATE k.t", 0).Outcome);

        script.CutOff(script.Cluster.Nodes[3]);
        script.Wait(20);
        Assert.Contains("IGNORING ABSENT NODES", script.AskOnce("TRUNCATE k.t", 0).Text, StringComparison.Ordinal);
    });

    [Fact]
    public void Further_drops_do_not_free_the_name() => Run(BothRegions, static (script, west) =>
    {
        script.CutOff(west);
        script.Wait(20);
        script.Must("DROP TABLE k.t");
        var refused = Enumerable.Range(0, 100).Select(i =>
        {
            script.Must($"CREATE TABLE k.t{i} (k int PRIMARY KEY)");
            return $"DROP TABLE k.t{i}";
        }).First(drop => script.AskOnce(drop, 0).Outcome != CqlOutcome.Ok);

        Assert.Contains("in dc2", script.AskOnce(Create, 0).Text, StringComparison.Ordinal);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce($"{refused} IGNORING ABSENT NODES", 0).Outcome);
    });

    [Fact]
    public void A_keyspace_without_the_region_does_not_free_the_name() => Run(BothRegions, static (script, west) =>
    {
        script.CutOff(west);
        script.Wait(20);
        script.Must("DROP KEYSPACE k", "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2}");

        Assert.Contains("in dc2", script.AskOnce(Create, 0).Text, StringComparison.Ordinal);
    });

    [Fact]
    public void A_table_of_DynamoDB_is_not_created_again() => Run(BothRegions, static (script, west) =>
    {
        const string Definition = """
            {"TableName": "items", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "k", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "k", "AttributeType": "S"}],
             "Tags": [{"Key": "coterie:consistency", "Value": "regional"}]}
            """;
        Assert.True(script.AskDynamo("CreateTable", Definition).IsOk);
        script.CutOff(west);
        script.Wait(20);

        Assert.True(script.AskDynamo("DeleteTable", """{"TableName": "items"}""").IsOk);
        Assert.Contains("in dc2", script.AskDynamo("CreateTable", Definition).ToString(), StringComparison.Ordinal);
    });

    [Fact]
    public void A_restore_does_not_replace_the_table() => Run(BothRegions, static (script, west) =>
    {
        script.CutOff(west);
        script.Wait(20);
        script.Must("CREATE TABLE k.restored (k int PRIMARY KEY)");

        Assert.Contains("in dc2", Change(script, _ => new ReplaceTable("k", "t", "restored")).Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Only_the_last_table_of_a_name_is_undropped_in_its_place() => Run(BothRegions, static (script, west) =>
    {
        script.Must("TRUNCATE k.t");
        script.CutOff(west);
        script.Wait(20);
        script.Must("DROP TABLE k.t");

        Assert.Contains("in dc2", Change(script, metadata => Undrop(DroppedThing.AllOf(metadata)[0])).Message, StringComparison.Ordinal);
        Assert.True(Change(script, metadata => Undrop(DroppedThing.AllOf(metadata)[1])).Changed);

        static UndropTable Undrop(DroppedThing thing) => new(thing.Name, "k", "t", Guid.Empty);
    });

    [Fact]
    public void A_dropped_table_is_kept_until_the_region_is_back() => Run(BothRegions, static (script, west) =>
    {
        west.Kill();
        script.Wait(20);
        script.Must("DROP TABLE k.t");
        script.Wait(2 * KeptSeconds);
        Assert.Contains("in dc2", script.AskOnce(Create, 0).Text, StringComparison.Ordinal);

        west.Start();
        script.Await(() => DroppedThing.AllOf(script.Cluster.Nodes[0].Node!.Metadata) is []);
    });

    [Fact]
    public void A_region_that_was_just_cut_off_fails_the_statement() => Run(BothRegions, static (script, west) =>
    {
        script.CutOff(west);

        Assert.Matches("The change is made.*in dc2", script.AskOnce("TRUNCATE k.t", 0).Text);
    });

    [Theory]
    [InlineData("'dc2': 1", 1)]
    [InlineData(BothRegions, 2)]
    public void A_dead_node_blocks_nothing_in_one_region_or_below_a_quorum(string factors, int dead) => Run(factors, (script, _) =>
    {
        script.Cluster.Nodes[dead].Kill();
        script.Wait(20);

        Assert.Equal(CqlOutcome.Ok, script.AskOnce("TRUNCATE k.t", 0).Outcome);
    });

    private static ChangeOutcome Change(Script script, Func<ClusterMetadata, MetadataChange> change)
    {
        var (process, node) = (script.Cluster.Nodes[0].Machine.Process!, script.Cluster.Nodes[0].Node!);
        return script.Cluster.Simulation.Run(process, () => node.MetadataChanger!.ChangeAsync(change(node.Metadata), default), Script.Limit)
            .Outcome;
    }

    private static void Run(string factors, Action<Script, SimulatedNode> steps) => Script.Run(TwoRegions, script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {{'class': 'NetworkTopologyStrategy', {factors}}}", Create);
        script.Wait(5);
        steps(script, script.Cluster.Nodes.Single(static node => node.Datacenter == "dc2"));
    });
}
