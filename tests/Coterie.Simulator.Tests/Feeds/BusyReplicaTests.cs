using Coterie.Coordinator;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Feeds;

public sealed class BusyReplicaTests
{
    private const int Rows = 100;

    private bool _isStalled;

    [Fact]
    public void A_feed_goes_on_after_a_large_batch_although_every_tenth_write_of_its_sequencer_is_refused() =>
        Script.Run(new() { FeedCoordinators = (node, own) => new Busy(this, node, own).All }, script =>
        {
            _isStalled = true;
            script.Must(
                $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
                "CREATE TABLE k.t (p int PRIMARY KEY) WITH feed = {'shards': 1}");
            script.Must([.. Enumerable.Range(0, Rows).Select(static row => $"INSERT INTO k.t (p) VALUES ({row})")]);
            script.Await(() => Backlog(script) >= Rows);

            _isStalled = false;
            script.Wait(10);
            script.Must("INSERT INTO k.t (p) VALUES (-1)");
            script.Wait(10);

            Assert.Equal(0, Backlog(script));
        });

    private static long Backlog(Script script) =>
        script.Cluster.Nodes.SelectMany(static node => node.Node!.FeedBacklogs).Sum(static backlog => backlog.Writes);

    private sealed class Busy(BusyReplicaTests test, SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        private static readonly RequestOutcome Overloaded = default(RequestOutcome) with { Result = RequestResult.Overloaded };

        private int _writes;

        public override ValueTask<WriteOutcome> WriteAsync(WriteRequest request) =>
            ++_writes % 10 == 0 ? new(new WriteOutcome(Overloaded, null)) : base.WriteAsync(request);

        public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) =>
            test._isStalled ? new(new ConditionalOutcome(Overloaded, IsApplied: false, [])) : base.WriteAsync(request);
    }
}
