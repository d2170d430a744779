using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Paxos;

/// <summary>Checks the guarantees of docs/consistency.md for Paxos conditional writes, in clusters under faults.</summary>
public sealed class PaxosTests
{
    [Fact]
    public void Without_faults_every_conditional_write_is_answered()
    {
        var run = new PaxosRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(10) };
        run.MustSucceed(5, 500);
    }

    [Fact]
    [Quick]
    public void Under_faults_and_with_clocks_an_hour_apart_partitions_are_linearizable() =>
        new PaxosRun().MustHold(15, "crash lost unsynced batches", "fault: killed", "fault: vanished", "fault: paused", "fault: cut", "fault: stepped");

    [Fact]
    public void Racing_proposers_agree() => new PaxosRun().Racing().MustHold(5);

    [Fact]
    public void Replicas_that_lost_their_disks_break_no_promise() =>
        PaxosRun.LostDisks.MustHold(6, "fault: emptied");

    [Fact]
    public void Non_replica_coordinators_agree() => PaxosRun.FiveNodes.MustHold(6);

    [Fact]
    public void Replicas_that_lost_unsynced_rows_break_no_promise() => PaxosRun.Unsynced.MustHold(6, "fault: vanished");

    [Fact]
    public void Four_replicas_agree() => PaxosRun.FourReplicas.MustHold(6);

    [Fact]
    public void The_replicas_of_one_datacenter_agree() => PaxosRun.OneDatacenter.MustHold(5);

    [Fact]
    public void A_plain_read_sees_acknowledged_conditional_writes() => PaxosRun.PlainReads.MustHold(6);

    [Fact]
    [Quick]
    public void A_condition_sees_earlier_plain_writes() => new MixedWriteRun().MustHold(8);
}
