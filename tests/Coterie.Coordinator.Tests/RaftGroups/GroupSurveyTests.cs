using Coterie.Coordinator.RaftGroups;
using Coterie.Model.Ids;
using Coterie.Model.Messages;

namespace Coterie.Coordinator.Tests.RaftGroups;

public sealed class GroupSurveyTests
{
    private static readonly NodeId First = TestReplicas.Node(0);
    private static readonly NodeId Second = TestReplicas.Node(1);
    private static readonly NodeId Third = TestReplicas.Node(2);

    [Fact]
    public void Lag_is_the_commit_index_after_the_request_minus_the_applied_index_before_it()
    {
        var told = Told(Progress(leader: First, committed: 100, applied: 90), Progress(leader: First, committed: 120, applied: 119));

        Assert.Equal([(First, true, 30L), (Second, false, null), (Third, false, 30L)], told);
    }

    [Fact]
    public void Lag_is_never_negative() =>
        Assert.Equal(0, Told(Progress(leader: First, committed: 100, applied: 100), Progress(leader: First, committed: 99, applied: 99))[2].Behind);

    [Fact]
    public void The_higher_term_wins_if_two_members_claim_to_lead()
    {
        var after = Progress(leader: First, committed: 120, applied: 120);
        after[Second] = new GroupProgress(6, Leads: true, 150, 150);

        Assert.Equal([(First, false, 50L), (Second, true, null), (Third, false, 50L)], Told(Progress(leader: First, committed: 100, applied: 100), after));
    }

    [Fact]
    public void Lag_is_unknown_without_a_leader_or_without_a_report_from_the_member()
    {
        var before = Progress(leader: First, committed: 100, applied: 100);
        Assert.All(Told(before, Progress(leader: null, committed: 100, applied: 100)), static entry => Assert.Equal((false, (long?)null), (entry.Leads, entry.Behind)));

        before.Remove(Third);
        Assert.Null(Told(before, Progress(leader: First, committed: 100, applied: 100))[2].Behind);
    }

    private static Dictionary<NodeId, GroupProgress> Progress(NodeId? leader, long committed, long applied) =>
        ((NodeId[])[First, Second, Third]).ToDictionary(static node => node, node => new GroupProgress(5, node == leader, committed, applied));

    private static List<(NodeId Node, bool Leads, long? Behind)> Told(Dictionary<NodeId, GroupProgress> before, Dictionary<NodeId, GroupProgress> after)
    {
        var report = new ReplicaReport
        {
            Required = 1,
            Replicas = [.. ((NodeId[])[First, Second, Third]).Select(static node => new ReplicaReportEntry(node, node != Second, ReplicaReport.DataRole, null, null, false, false))],
        };
        var told = GroupSurvey.WithProgress(report, before, after);
        Assert.True(told.IsLeaderBased);
        return [.. told.Replicas.Select(static entry => (entry.Node, entry.Leads, entry.Behind))];
    }
}
