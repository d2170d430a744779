using Coterie.Coordinator;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Items;

/// <summary>A throttling error promises that nothing was written, but some replicas may accept a put that others reject.</summary>
public sealed class OverloadedPutTests
{
    private const string Key = "{'p': {'S': 'one'}, 'c': {'N': '1'} }";

    /// <param name="results">The results of the put's attempts: first at a majority, then at one replica.</param>
    [Theory]
    [InlineData(RequestResult.Overloaded)]
    [InlineData(RequestResult.Timeout, RequestResult.Overloaded)]
    public void An_eventual_put_that_replicas_applied_is_not_reported_as_throttled(params RequestResult[] results)
    {
        var table = new OneTable(TableMode.Eventual, new() { ItemCoordinators = (node, own) => new AppliedAnyway(node, own, new(results)).All });

        Assert.Equal(500, table.Ask("PutItem", $"'Item': {Key}").Status);
        Assert.NotNull(table.Do("GetItem", $"'Key': {Key}, 'ConsistentRead': true")["Item"]);
    }

    private sealed class AppliedAnyway(SimulatedNode node, Coordinators own, Queue<RequestResult> results) : WrappedCoordinators(node, own)
    {
        public override async ValueTask<WriteOutcome> WriteAsync(WriteRequest request)
        {
            var written = await base.WriteAsync(request);
            return written with { Outcome = written.Outcome with { Result = results.Dequeue() } };
        }
    }
}
