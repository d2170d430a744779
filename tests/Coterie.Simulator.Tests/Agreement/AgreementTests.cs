using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Agreement;

/// <summary>What docs/consistency.md promises of conditional writes in leaderless keyspaces, checked over whole clusters under faults.</summary>
public sealed class AgreementTests
{
    [Fact]
    public void Without_faults_every_conditional_write_is_answered()
    {
        var run = new AgreementRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(10) };
        run.MustSucceed(nameof(Without_faults_every_conditional_write_is_answered), 5, 500);
    }

    [Fact]
    public void Under_faults_and_with_clocks_an_hour_apart_partitions_are_linearizable() =>
        new AgreementRun().MustHold(
            nameof(Under_faults_and_with_clocks_an_hour_apart_partitions_are_linearizable), 15, "crash lost unsynced batches", "fault: killed", "fault: vanished", "fault: paused", "fault: cut", "fault: stepped");

    [Fact]
    public void Rivals_that_race_agree() => new AgreementRun().Racing().MustHold(nameof(Rivals_that_race_agree), 5);

    [Fact]
    public void Replicas_that_lost_their_disks_break_no_promise() =>
        AgreementRun.LostDisks.MustHold(nameof(Replicas_that_lost_their_disks_break_no_promise), 6, "fault: emptied");

    [Fact]
    public void Coordinators_that_are_no_replicas_agree() => AgreementRun.FiveNodes.MustHold(nameof(Coordinators_that_are_no_replicas_agree), 6);

    [Fact]
    public void Replicas_that_lost_unsynced_rows_break_no_promise() => AgreementRun.Unsynced.MustHold(nameof(Replicas_that_lost_unsynced_rows_break_no_promise), 6, "fault: vanished");

    [Fact]
    public void Four_replicas_agree() => AgreementRun.FourReplicas.MustHold(nameof(Four_replicas_agree), 6);

    [Fact]
    public void The_replicas_of_one_datacenter_agree() => AgreementRun.OneDatacenter.MustHold(nameof(The_replicas_of_one_datacenter_agree), 5);

    [Fact]
    public void A_plain_read_finds_what_was_acknowledged() => AgreementRun.PlainReads.MustHold(nameof(A_plain_read_finds_what_was_acknowledged), 6);

    [Fact]
    public void A_condition_is_decided_on_what_was_written_before() => new MixedWriteRun().MustHold(nameof(A_condition_is_decided_on_what_was_written_before), 8);
}
