using Coterie.Dynamo.Tables;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.ItemRequests;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>
/// Tests DynamoDB tables whose conditions are decided within each data centre. The first data centre has most of the nodes, so only
/// there can a majority confirm the time while the link is cut.
/// </summary>
public sealed class RegionalTableTests
{
    private const int East = 0;
    private const int West = 3;
    private const string ItemKey = "'p':{'N':'1'},'s':{'N':'0'}";
    private const string ExpiryOn = "'TimeToLiveSpecification':{'AttributeName':'e','Enabled':true}";

    private static readonly SimulatedClusterOptions Options = SimulatedClusterOptions.Regions(3, 2);

    [Fact]
    [Quick]
    public void Each_side_of_a_cut_decides_conditions_and_the_last_whole_item_wins() => Run(Options, static script =>
    {
        script.CutOff("dc2");
        const string IfNew = "'ConditionExpression':'attribute_not_exists(p)'";
        Do(script, East, "PutItem", $"'Item':{{{ItemKey},'v':{Number(1)},'east':{Number(1)}}},{IfNew}");
        script.Wait(1);
        Do(script, West, "PutItem", $"'Item':{{{ItemKey},'v':{Number(2)}}},{IfNew}");
        Assert.Equal("ConditionalCheckFailedException", Ask(script, West + 1, "PutItem", $"'Item':{{{ItemKey}}},{IfNew}").Error);
        Assert.Equal((1, 2), (ValueAt(script, East + 1), ValueAt(script, West + 1)));

        script.Heal();
        script.Wait(15);
        Assert.Equal((2, 2), (ValueAt(script, East), ValueAt(script, West)));
        Assert.Null(Do(script, East, "GetItem", $"'Key':{{{ItemKey}}}").Body["Item"]!["east"]);
    });

    [Fact]
    public void A_deletion_wins_over_an_earlier_write_that_has_not_arrived() => Run(Options, static script =>
    {
        script.CutOff("dc2");
        Do(script, West, "PutItem", $"'Item':{{{ItemKey},'v':{Number(1)}}}");
        script.Wait(1);
        Do(script, East, "DeleteItem", $"'Key':{{{ItemKey}}}");
        script.Heal();
        script.Wait(15);
        Assert.Equal((null, null), (ValueAt(script, East), ValueAt(script, West)));
    });

    [Fact]
    public void An_application_that_creates_its_table_starts_without_most_voters() => Run(Options, static script =>
    {
        script.CutOff("dc2");
        Assert.Equal("ResourceInUseException", script.AskDynamo("CreateTable", CreateTable(TableMode.Regional, false), West).Error);
        Assert.True(script.AskDynamo("DescribeTable", $"{{{Named}}}", West).IsOk);
    });

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, null)]
    public void Expiry_in_a_stale_data_centre_does_not_undo_a_newer_write(bool isPlanted, int? expected) =>
        Run(isPlanted ? Options with { ItemCoordinators = ExpiryMistakes.RewritesGetFreshTimestamps } : Options, script =>
        {
            Do(script, East, "UpdateTimeToLive", ExpiryOn);
            Do(script, East, "PutItem", $"'Item':{{{ItemKey},'v':{Number(1)},'e':{Number(script.Now.ToUnixTimeSeconds() + 20)}}}");
            script.Wait(1);
            script.CutOff("dc2");
            Do(script, West, "PutItem", $"'Item':{{{ItemKey},'v':{Number(2)}}}");
            script.Wait(40);
            Assert.Null(ValueAt(script, East));

            script.Heal();
            script.Wait(15);
            Assert.Equal((expected, expected), (ValueAt(script, East), ValueAt(script, West)));
        });

    [Fact]
    public void Items_that_only_one_data_centre_has_get_their_expiry_time() =>
        Run(Options with { HintWindow = TimeSpan.Zero }, static script =>
    {
        script.CutOff("dc2");
        Do(script, West, "PutItem", $"'Item':{{{ItemKey},'v':{Number(1)},'e':{Number(script.Now.ToUnixTimeSeconds())}}}");
        Do(script, East, "UpdateTimeToLive", ExpiryOn);
        script.Wait(20);
        script.Heal();
        script.Wait(50);
        Assert.Equal((null, null), (ValueAt(script, East), ValueAt(script, West)));
    });

    [Fact]
    public void A_transaction_in_one_partition_counts_once_for_its_token_during_a_cut() => Run(Options, static script =>
    {
        script.CutOff("dc2");
        Assert.True(Add(West, "first").IsOk);
        Assert.True(Add(West + 1, "first").IsOk);
        Assert.Equal(1, ValueAt(script, West));

        Assert.Equal("TransactionCanceledException", Add(West, "second", ",'ConditionExpression':'v > :one'").Error);
        Assert.True(Add(West, "third").IsOk);
        Assert.True(Add(West, "second", ",'ConditionExpression':'v > :one'").IsOk);
        Assert.Equal(3, ValueAt(script, West));

        DynamoReply Add(int node, string token, string condition = "") => script.AskDynamo(
            "TransactWriteItems",
            $"{{'ClientRequestToken':'{token}','TransactItems':[{{'Update':{{{Named},'Key':{{{ItemKey}}},'UpdateExpression':'ADD v :one',"
                + $"'ExpressionAttributeValues':{{':one':{Number(1)}}}{condition}}}}}]}}",
            node);
    });

    [Fact]
    public void What_needs_one_order_of_writes_is_refused() => Run(Options, static script =>
    {
        var other = $"{{'Put':{{{Named},'Item':{{'p':{Number(2)},'s':{Number(0)}}}}}}}";
        DynamoReply[] refusals =
        [
            script.AskDynamo("CreateTable", CreateTable(TableMode.Regional, hasIndexes: true)),
            script.AskDynamo("CreateTable", CreateTable(TableMode.Regional, hasIndexes: false, hasStream: true)),
            script.AskDynamo("UpdateTable", AddIndex()),
            script.AskDynamo("TransactWriteItems", $"{{'TransactItems':[{{'Put':{{{Named},'Item':{{{ItemKey}}}}}}},{other}]}}"),
        ];
        Assert.All(refusals, static refusal => Assert.Matches("^400 .*regional table", refusal.ToString()));
    });

    private static void Run(SimulatedClusterOptions options, Action<Script> steps) => Script.Run(options, script =>
    {
        Assert.True(script.AskDynamo("CreateTable", CreateTable(TableMode.Regional, hasIndexes: false)).IsOk);
        steps(script);
    });

    private static DynamoReply Ask(Script script, int node, string operation, string members) =>
        script.AskDynamo(operation, $"{{{Named},{members}}}", node);

    private static DynamoReply Do(Script script, int node, string operation, string members)
    {
        var reply = Ask(script, node, operation, members);
        Assert.True(reply.IsOk, reply.ToString());
        return reply;
    }

    private static int? ValueAt(Script script, int node) =>
        Do(script, node, "GetItem", $"'Key':{{{ItemKey}}},'ConsistentRead':true").Body["Item"] is { } item ? NumberOf(item, "v") : null;
}
