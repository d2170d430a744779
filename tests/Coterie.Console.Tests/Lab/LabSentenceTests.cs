using Coterie.Tools.Lab;
using Coterie.WebConsole.Lab;

namespace Coterie.WebConsole.Tests.Lab;

public sealed class LabSentenceTests
{
    private const int PerBar = 20;

    private static readonly LabFaultReport Killed = new("node2", "killed", true, 9, null, 21, 240, ConditionalGapMs: 23);

    [Fact]
    public void Losing_the_leader_reports_which_writes_wait_and_then_for_how_long()
    {
        Assert.Equal(
            "The leader, node2, was killed. Leader-based writes are waiting for an election. Leaderless writes continue.",
            Labs.With(LabPhase.Writing, LabNodeState.Dead, 0, Killed, 500).Sentence);
        Assert.Equal(
            "The leader, node2, was killed. node3 leads. Leader-based writes waited 240 ms, leaderless writes 21 ms, conditional ones 23 ms.",
            Labs.With(LabPhase.Writing, LabNodeState.Dead, 3, Killed).Sentence);
        Assert.Equal("node2 is starting and catching up.", Labs.With(LabPhase.Writing, LabNodeState.Starting, 3, Killed).Sentence);
        Assert.Equal("node2 is back. node3 leads. Both keyspaces take every write.", Labs.With(LabPhase.Writing, LabNodeState.Up, 3, Killed with { To = 9.9 }).Sentence);
    }

    [Fact]
    public void With_several_groups_only_those_of_the_lost_leader_wait()
    {
        var lab = Labs.With(LabPhase.Writing, LabNodeState.Dead, 3, Killed);
        lab = lab with { Nodes = [.. lab.Nodes.Select(static node => node with { Leads = node.Name == "node3" ? 2 : 0, Groups = 5 })] };
        Assert.Equal(
            "The leader, node2, was killed. node3 leads 2 of 5 groups. Writes to its groups waited for an election. Longest pauses: leader-based 240 ms, leaderless 21 ms, conditional 23 ms.",
            LabSentence.Of(lab));
    }

    [Fact]
    public void Losing_a_follower_stalls_no_writes() => Assert.Equal(
        "node2 was paused. It was not a leader, so no election is needed. Both keyspaces keep taking writes.",
        Labs.With(LabPhase.Writing, LabNodeState.Paused, 1, Killed with { Led = false, What = "paused" }).Sentence);

    [Fact]
    public void A_lost_majority_is_reported()
    {
        var lab = Labs.With(LabPhase.Writing, LabNodeState.Dead, 0, Killed);
        lab = lab with { Nodes = [lab.Nodes[0] with { State = LabNodeState.Alone }, lab.Nodes[1], lab.Nodes[2] with { State = LabNodeState.Paused }] };
        Assert.Equal("node2 is dead. node3 is paused. There is no majority, so neither keyspace can take writes at QUORUM until a node comes back.", LabSentence.Of(lab));
    }

    [Fact]
    public void With_more_nodes_than_replicas_the_summary_uses_measurements_not_the_node_count()
    {
        // Three of five nodes are down. Rows that still have two replicas can be written.
        Assert.Equal(
            "node1 is dead. node2 is dead. node3 is dead. Rows with two replicas down cannot be written. "
            + "Recently, about half of the leaderless and about three quarters of the leader-based writes were not acknowledged.",
            LabSentence.Of(OfFive(3, 0.45, 0.7)));
        Assert.Equal(
            "node1 is dead. node2 is dead. Rows with two replicas down cannot be written. Recently, none of the leaderless and a few of the leader-based writes were not acknowledged.",
            LabSentence.Of(OfFive(2, 0, 0.1)));
        Assert.Equal("node1 is dead. node2 is dead. node3 is dead. Both keyspaces keep taking writes.", LabSentence.Of(OfFive(3, 0, 0)));
    }

    [Fact]
    public void With_more_nodes_than_replicas_only_a_measured_gap_makes_both_keyspaces_wait()
    {
        Assert.Equal("node1 is dead. node2 is dead. node3 is dead. No writes are being acknowledged.", LabSentence.Of(OfFive(3, 0.9, 0.9, leaderlessMs: 2_000, leaderBasedMs: 2_000)));
        Assert.EndsWith(
            "Recently, about half of the leaderless and nearly all of the leader-based writes were not acknowledged. Leader-based writes are waiting.",
            LabSentence.Of(OfFive(3, 0.5, 0.9, leaderBasedMs: 2_000)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void With_more_nodes_than_replicas_one_fault_is_reported_as_usual_until_writes_keep_failing()
    {
        Assert.StartsWith("node1 was cut off. It was not a leader, ", LabSentence.Of(OfFive(1, 0.2, 0.2, fault: 95)), StringComparison.Ordinal);
        Assert.StartsWith("node1 was cut off. It was not a leader, ", LabSentence.Of(OfFive(1, 0, 0)), StringComparison.Ordinal);
        Assert.Equal("node1 is dead. Recently, about a quarter of the leaderless and about a quarter of the leader-based writes were not acknowledged.", LabSentence.Of(OfFive(1, 0.2, 0.2)));
    }

    [Fact]
    public void Pending_writes_count_as_unacknowledged_and_a_new_fault_gets_no_rates()
    {
        var lab = OfFive(2, 0, 0);
        Assert.Contains("Recently, about a quarter of the leaderless and none of", LabSentence.Of(lab with { Leaderless = lab.Leaderless with { Waiting = 500 } }), StringComparison.Ordinal);
        Assert.Equal("node1 is dead. node2 is dead.", LabSentence.Of(OfFive(2, 0, 0, fault: 100)));
    }

    [Fact]
    public void A_finished_run_reports_its_findings()
    {
        var lab = Labs.Calm(LabPhase.Done);
        var right = new LabFinding(0, 0, 0);
        lab = lab with { Leaderless = lab.Leaderless with { Finding = right }, LeaderBased = lab.LeaderBased with { Finding = right } };
        Assert.Equal("The writes have stopped.", LabSentence.Of(lab));
        lab = lab with { Conditional = lab.Conditional with { Finding = right } };
        Assert.Equal("All 1,500 acknowledged writes are there.", LabSentence.Of(lab));
        lab = lab with { LeaderBased = lab.LeaderBased with { Finding = new LabFinding(2, 1, 0) } };
        Assert.Equal("Of 1,500 acknowledged writes, 2 are lost and 1 could not be read. Check again to read them.", LabSentence.Of(lab));
        lab = lab with { Conditional = lab.Conditional with { Finding = new LabFinding(1, 0, 0) } };
        Assert.StartsWith("Of 1,500 acknowledged writes, 3 are lost ", LabSentence.Of(lab), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stall_of_only_conditional_writes_is_reported_separately()
    {
        var calm = Labs.Calm();
        var waiting = calm.Conditional with { CurrentGapMs = 1_000 };
        Assert.False(LabSentence.AnyWaits(calm));
        Assert.True(LabSentence.AnyWaits(calm with { Conditional = waiting }));
        Assert.Equal("node2 leads. Both keyspaces take other writes. Conditional writes to the leaderless keyspace are waiting.", LabSentence.Of(calm with { Conditional = waiting }));
        Assert.Equal("node2 leads. Leaderless writes are waiting. Leader-based writes continue.", LabSentence.Of(calm with { Conditional = waiting, Leaderless = waiting }));
    }

    /// <summary>A snapshot of a five-node lab, 100 seconds after the writes started.</summary>
    /// <param name="away">The number of dead nodes.</param>
    /// <param name="leaderless">The share of the writes that failed during the last minute.</param>
    /// <param name="fault">When the last of the nodes went down.</param>
    private static LabSnapshot OfFive(int away, double leaderless, double leaderBased, double leaderlessMs = 5, double leaderBasedMs = 5, double fault = 80)
    {
        var nodes = Enumerable.Range(1, 5).Select(i => new LabNodeReport($"node{i}", $"127.0.0.{i}:9042", i <= away ? LabNodeState.Dead : away > 2 ? LabNodeState.Alone : LabNodeState.Up, 0, 5));
        return Labs.Calm() with
        {
            Seconds = 100,
            Nodes = [.. nodes],
            Leaderless = Stream(leaderless, leaderlessMs),
            LeaderBased = Stream(leaderBased, leaderBasedMs),
            Faults = [new LabFaultReport("node1", "cut off", false, fault, null, 161, 161)],
        };
    }

    private static LabStreamReport Stream(double failed, double gapMs)
    {
        var red = (int)Math.Round(failed * PerBar);
        return new LabStreamReport(500, 0, 0, 1, gapMs, gapMs, 401, [.. Enumerable.Repeat(PerBar - red, 600)], [.. Enumerable.Repeat(red, 600)], [], null);
    }
}
