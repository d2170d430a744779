using Coterie.Coordinator;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo.Tables;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Items;

namespace Coterie.Simulator.Tests.Networks;

/// <summary>ServiceUnavailable promises that nothing was applied, also if the replicas are lost between two steps of a request.</summary>
public sealed class UnavailableTests
{
    private int _writesLeft = int.MaxValue;
    private Func<WriteOutcome, WriteOutcome> _report = static outcome => outcome;

    [Fact]
    public void A_transaction_is_never_unavailable_after_its_commit()
    {
        var (table, statuses) = (Start(TableMode.Global), new List<int>());
        for (var steps = 0; !statuses.Contains(200); steps++)
        {
            _writesLeft = steps;
            statuses.Add(table.Ask("TransactWriteItems", $"'TransactItems': [{Put("a", steps)}, {Put("b", steps)}]").Status);
            _writesLeft = int.MaxValue;
            var item = table.Do("GetItem", $"'Key': {Key("a", steps)}, 'ConsistentRead': true")["Item"];
            Assert.False(statuses[^1] == 503 && item is not null, $"Unavailable after {steps} steps, but applied");
        }

        Assert.Equal([503, 500, 200], statuses.Distinct());

        static string Put(string partition, int number) => $"{{'Put': {{'TableName': 'items', 'Item': {Key(partition, number)} }} }}";
    }

    [Fact]
    public void A_put_that_timed_out_at_a_majority_is_not_unavailable_at_one_replica()
    {
        var table = Start(TableMode.Eventual);
        (_writesLeft, _report) = (1, TimedOut);
        Assert.Equal(500, table.Ask("PutItem", $"'Item': {Key("a", 1)}").Status);
        Assert.Equal(503, table.Ask("PutItem", $"'Item': {Key("a", 1)}").Status);
    }

    [Fact]
    public void A_put_that_is_repeated_with_a_later_timestamp_is_not_unavailable()
    {
        var table = Start(TableMode.Eventual);
        var newer = new WriteTimestamp(table.Cluster.Nodes[0].Machine.Process!.Time.Microseconds() + 50_000);
        (_writesLeft, _report) = (1, outcome => outcome with { NewerStamp = newer });
        Assert.Equal(500, table.Ask("PutItem", $"'Item': {Key("a", 1)}").Status);
    }

    [Fact]
    public void A_batch_with_a_part_that_timed_out_is_not_unavailable()
    {
        var table = Start(TableMode.Global);
        (_writesLeft, _report) = (1, TimedOut);
        Assert.Equal(500, table.Ask("BatchWriteItem", $"'RequestItems': {{'items': [{Put("a")}, {Put("b")}]}}").Status);

        static string Put(string partition) => $"{{'PutRequest': {{'Item': {Key(partition, 1)} }} }}";
    }

    [Fact]
    public void Slow_replicas_are_not_reported_as_down()
    {
        var table = Start(TableMode.Global);
        foreach (var node in table.Cluster.Nodes)
        {
            node.SyncLatencyMax = TimeSpan.FromSeconds(20);
        }

        var update = $"'Key': {Key("a", 1)}, 'UpdateExpression': 'ADD n :n', 'ExpressionAttributeValues': {{':n': {{'N': '1'}} }}";
        var replies = Enumerable.Range(0, 8).Select(_ => table.Ask("UpdateItem", update)).ToList();
        Assert.Contains(replies, static reply => !reply.IsOk);
        Assert.All(replies, static reply => Assert.DoesNotContain("Fewer than", reply.Body.ToJsonString(), StringComparison.Ordinal));
    }

    private static string Key(string partition, int number) => $"{{'p': {{'S': '{partition}'}}, 'c': {{'N': '{number}'}} }}";

    private static WriteOutcome TimedOut(WriteOutcome written) =>
        written with { Outcome = written.Outcome with { Result = RequestResult.Timeout } };

    private OneTable Start(TableMode mode) =>
        new(mode, new() { ItemCoordinators = (node, own) => node.Number == 1 ? new LostReplicas(node, own, this).All : own });

    /// <summary>Lets a number of writes through, and then finds too few replicas.</summary>
    private sealed class LostReplicas(SimulatedNode node, Coordinators own, UnavailableTests test) : WrappedCoordinators(node, own)
    {
        private static readonly RequestOutcome Unavailable = new(RequestResult.Unavailable, 2, 1, 0, DataPresent: false);

        public override async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
        {
            if (test._writesLeft-- > 0)
            {
                return test._report(await base.WriteAsync(request));
            }

            // Fail only after the writes that were let through have ended.
            await Task.Delay(TimeSpan.FromMilliseconds(200), Time);
            return new WriteOutcome(Unavailable, null);
        }

        public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) =>
            test._writesLeft-- > 0 ? base.WriteAsync(request) : new(new ConditionalOutcome(Unavailable, IsApplied: false, []));
    }
}
