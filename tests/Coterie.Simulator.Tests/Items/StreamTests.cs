using Coterie.Dynamo.Tables;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Items;

/// <summary>DynamoDB's streams under all faults, and the planted mistakes that prove that their checks can fail.</summary>
public sealed class StreamTests
{
    private const string NoRecord = "has no record";
    private const string OldImage = "an old image is not";
    private const string Replay = "replaying the stream";

    private static readonly ItemRun Crowded = ItemRuns.CrowdedStream;
    private static readonly ItemRun Switched = Crowded with { Workload = Crowded.Workload with { SwitchShare = 0.02, TransactionShare = 0 } };

    [Fact]
    public void A_stream_has_each_change_once_and_in_order() => ItemRuns.Stream.MustHold(3, "index added", "transaction succeeded");

    [Fact]
    [Quick]
    public void Each_of_a_tables_streams_has_the_changes_of_its_time() => ItemRuns.SwitchedStreams.MustHold(3, "stream DISABLED", "shard ended");

    [Fact]
    public void Streams_keep_their_guarantees_during_membership_changes() => MemberRuns.Streams.MustHold(1);

    [Fact]
    [Quick]
    public void A_node_that_is_cut_off_does_not_report_a_new_stream_as_missing()
    {
        var table = new OneTable(TableMode.Global, new());
        var (simulation, alone) = (table.Cluster.Simulation, table.Cluster.Nodes[2]);
        simulation.Network.CutBothWays(alone.Machine.Address, table.Cluster.Nodes[0].Machine.Address);
        simulation.Network.CutBothWays(alone.Machine.Address, table.Cluster.Nodes[1].Machine.Address);
        var arn = table.Do("UpdateTable", "'StreamSpecification': {'StreamEnabled': true, 'StreamViewType': 'KEYS_ONLY'}")["TableDescription"]!["LatestStreamArn"];

        var reply = simulation.Run(alone.Machine.Process!, () => OneTable.AskAsync(alone, "DescribeStream", $"'StreamArn': '{arn}'"), TimeSpan.FromSeconds(30));
        Assert.Equal("ServiceUnavailable", reply.Error);
    }

    [Fact]
    public void Combined_changes_that_share_a_record_are_found() => MustBeFound(Crowded, StreamMistake.KeepsLastOfCombinedChanges, OldImage, NoRecord);

    [Fact]
    public void A_put_that_replaces_a_committed_write_intent_is_found() => MustBeFound(Crowded, StreamMistake.PutReplacesIntent, NoRecord);

    [Fact]
    public void A_write_that_was_built_for_an_earlier_stream_is_found() => MustBeFound(Switched, StreamMistake.AcceptsOutdatedWrites, OldImage, Replay);

    [Fact]
    public void A_shard_that_ends_before_its_last_changes_is_found() => MustBeFound(Switched, StreamMistake.EndsBeforePendingRows, NoRecord);

    [Fact]
    public void A_change_that_overtakes_an_earlier_one_is_found() =>
        With(SequencerMistake.SkipsEarlierRows).MustBeFound(With(SequencerMistake.None), 10, OldImage);

    private static void MustBeFound(ItemRun run, StreamMistake mistake, params string[] because) => With(run, mistake).MustBeFound(With(run, StreamMistake.None), 10, because);

    private static ItemRun With(ItemRun run, StreamMistake mistake) =>
        run with { Cluster = run.Cluster with { ItemCoordinators = (node, own) => new MistakenStreams(node, own, mistake).All } };

    private static ItemRun With(SequencerMistake mistake) =>
        Crowded with { Cluster = Crowded.Cluster with { FeedCoordinators = (node, own) => new MistakenSequencer(node, own, mistake).All } };
}
