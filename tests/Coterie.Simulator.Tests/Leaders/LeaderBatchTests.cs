using Coterie.Coordinator.Routing;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Logged batches over several partitions of leader-based keyspaces.</summary>
public sealed class LeaderBatchTests
{
    [Fact]
    [Quick]
    public void Under_faults_a_batch_is_in_all_its_partitions_or_in_none_and_in_one_order() =>
        Unlucky(new LeaderBatchRun()).MustHold(8, "batch timed out after its commit");

    [Fact]
    public void Batches_are_atomic_and_ordered_across_different_leaders() =>
        Unlucky(LeaderBatchRun.FiveNodes).MustHold(6, "batch timed out after its commit");

    [Fact]
    public void Without_faults_no_batch_fails() =>
        (LeaderBatchRun.FiveNodes with { Faults = FaultOptions.None }).MustSucceed(2, requestsMin: 200);

    [Fact]
    public void A_leader_that_gives_a_held_partition_to_another_batch_is_found()
    {
        var asItShouldBe = LeaderBatchRun.FiveNodes with { Faults = FaultOptions.None };
        (asItShouldBe with { Cluster = asItShouldBe.Cluster with { Tampering = static _ => IntentMistakes.NothingIsCompared() } })
            .MustBeFound(asItShouldBe, 10, "is gone", "missed", "is torn", "twice", "no one order");
    }

    [Fact]
    public void A_record_that_outlives_its_batch_is_found() =>
        MustBeFound(static (node, own) => new BatchLeftoverMistakes.KeptRecord(node, own).All, "still has a record");

    [Fact]
    public void An_intent_that_remains_although_no_batch_failed_is_found() =>
        MustBeFound(static (node, own) => new BatchLeftoverMistakes.StrayIntent(node, own).All, "still has a hold");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_batch_that_was_abandoned_while_the_clocks_were_ahead_is_ended_soon(bool isContended) => Script.Run(new(), script =>
    {
        const string Batch = "BEGIN BATCH INSERT INTO g.t (k) VALUES (1); INSERT INTO g.t (k) VALUES (2); APPLY BATCH";
        var (cluster, coordinator) = (script.Cluster, script.Cluster.Nodes[1]);
        script.Must(
            $"CREATE KEYSPACE g WITH replication = {Workloads.Replication.Three} AND consistency = 'global'",
            "CREATE TABLE g.t (k int PRIMARY KEY)",
            Batch);
        SetClocks(TimeSpan.FromHours(1));
        script.Send(Batch, node: 1);
        script.Await(() => BatchLeftovers.In(cluster, "g")?.Contains("has a hold", StringComparison.Ordinal) == true);
        coordinator.Crash(silent: false);
        coordinator.Start();
        SetClocks(TimeSpan.Zero);
        if (isContended)
        {
            Assert.Equal(CqlOutcome.Ok, script.AskOnce(Batch, node: 0).Outcome);
        }

        script.Wait(20);
        Assert.Null(BatchLeftovers.In(cluster, "g"));

        void SetClocks(TimeSpan offset)
        {
            cluster.Nodes.ToList().ForEach(node => node.Machine.Clock.Offset = offset);
            script.Wait(5);
        }
    });

    private static void MustBeFound(Func<SimulatedNode, Coordinators, Coordinators> mistake, string because)
    {
        var asItShouldBe = new LeaderBatchRun { Faults = FaultOptions.None };
        (asItShouldBe with { Cluster = asItShouldBe.Cluster with { ItemCoordinators = mistake } }).MustBeFound(asItShouldBe, 10, because);
    }

    private static LeaderBatchRun Unlucky(LeaderBatchRun run) => run with { Cluster = run.Cluster with { ItemCoordinators = static (node, own) => new LostRelease(node, own).All } };
}
