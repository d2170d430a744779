using System.Collections.Immutable;
using Coterie.Cluster.Consensus;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Repair.RaftGroups;
using static Coterie.Repair.Tests.Scripted.ScriptedCluster;

namespace Coterie.Repair.Tests.Scripted;

/// <summary>A comparison of a Raft group's members ends, and says what it left out, however they answer.</summary>
public sealed class GroupPassTests
{
    private const uint CostOfRound = 64 * 1024;
    private const int NoMajorityEvent = 3006;

    private static readonly NodeId Third = Node(3);

    private readonly ScriptedCluster _cluster = new(LeaderBased(copies: 3));
    private readonly RepairCounters _counters = new();

    private ReplicaGroup Group => _cluster.Context.Maps.For("ks")!.Groups[0];

    private TableSchema Table => _cluster.View.Current.Table("ks", "a")!;

    private NodeId Driver => Group.Nodes.Single(node => Comparisons(_cluster, node).Driven().Count > 0);

    /// <summary>The last member that is not the driver.</summary>
    private NodeId Odd => Group.Nodes.Remove(Driver)[^1];

    private int Rounds => _cluster.Of(Verb.GroupRoundBegin, Self).Count;

    [Theory]
    [InlineData(ReplyStatus.Failed, 30)]
    [InlineData(ReplyStatus.Overloaded, 195)]
    public void A_member_that_never_answers_is_waited_for_once_and_then_left_out(ReplyStatus status, int seconds)
    {
        _cluster.Answer = sent => sent.Node == Third ? status : Paged(sent, pages: 3, CostOfRound);
        Assert.Equal([Third], Pass().Missed.Keys);
        Assert.InRange(_cluster.Now.TotalSeconds, seconds, seconds + 10);
    }

    [Fact]
    public void A_background_pass_waits_for_no_member()
    {
        _cluster.Answer = static sent => sent.Node == Third ? ReplyStatus.Failed : null;
        Assert.Equal((Third, 1), (Assert.Single(Pass(rowsPerSecond: 100).Missed.Keys), Rounds));
    }

    [Fact]
    public void A_background_pass_ends_at_the_first_difference_and_a_requested_one_lists_the_table_once()
    {
        _cluster.Answer = static sent => Paged(sent, pages: 3, hash: sent.Node == Third ? 2u : 1u);
        Assert.Single(Pass(rowsPerSecond: 100).Differing);
        Assert.Single(_cluster.Of(Verb.GroupDigest, Self));

        Assert.Single(Pass().Differing);
        Assert.Equal(4, _cluster.Of(Verb.GroupDigest, Self).Count);
    }

    [Fact]
    public void A_pass_without_a_second_live_member_gives_up_at_once()
    {
        _cluster.Down.UnionWith([Peer, Third]);
        Assert.Equal((3, 1), (Pass().Missed.Count, Rounds));
    }

    [Fact]
    public void The_last_attempt_goes_on_if_it_was_interrupted_after_some_pages()
    {
        _cluster.Answer = sent => sent.Node == Third || (sent.Node == Peer && Rounds == 31 && PageOf(sent) == 2)
            ? ReplyStatus.Failed
            : Paged(sent, pages: 3);
        Assert.Equal([Third], Pass().Missed.Keys);
    }

    [Fact]
    public void A_member_that_fails_once_late_in_a_long_pass_is_waited_for()
    {
        _cluster.Answer = sent => sent.Node == Third && Rounds == 35 ? ReplyStatus.Failed : Paged(sent, pages: 40, CostOfRound);
        Assert.Equal((0, 41), (Pass().Missed.Count, Rounds));
    }

    [Fact]
    public void Slow_pages_are_spread_over_several_rounds()
    {
        _cluster.Answer = static sent => Paged(sent, pages: 6);
        _cluster.Delay = static sent => TimeSpan.FromSeconds(sent.Verb == Verb.GroupDigest ? 2 : 0);
        Assert.Equal((0, 2), (Pass().Missed.Count, Rounds));
    }

    [Theory]
    [InlineData(ReplyStatus.Incomplete, 3_600)]
    [InlineData(ReplyStatus.Failed, 0)]
    public void A_member_that_is_fetching_its_rows_is_waited_for_an_hour_longer(ReplyStatus status, int seconds)
    {
        _cluster.Answer = sent => sent.Node == Third ? status : null;
        Assert.Equal([Third], Pass(refilled: [Third]).Missed.Keys);
        Assert.InRange(_cluster.Now.TotalSeconds - seconds, 28, 40);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_outvoted_member_is_told_not_to_lead_unless_the_run_is_dry(bool isDry)
    {
        _cluster.Answer = static sent => Paged(sent, pages: 2, CostOfRound, hash: sent.Node == Third ? 2u : 1u);
        Pass(isDry: isDry);
        Assert.Equal(!isDry, RoundBegin.Read(_cluster.Of(Verb.GroupRoundBegin, Third)[^1].Body).IsOutvoted);
    }

    [Fact]
    public void A_group_of_one_member_is_not_compared() =>
        Assert.Empty(Comparisons(new ScriptedCluster(LeaderBased(copies: 1)), Self).Driven());

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void One_pass_finds_a_group_equal_if_it_has_all_members(bool isThirdDown, int equal)
    {
        _cluster.Down.UnionWith(isThirdDown ? [Third] : []);
        Repair();
        Assert.Equal((1, equal), (Rounds, _counters.GroupsEqual.Value));
    }

    [Fact]
    public void A_difference_that_is_gone_at_the_second_look_is_not_reported_as_a_lost_majority()
    {
        _cluster.Answer = sent => Paged(sent, pages: 1, hash: sent.Node == Odd && Rounds == 1 ? 2u : 1u);
        Assert.All(Repair(), static part => Assert.Null(part.Failure));
        Assert.DoesNotContain(NoMajorityEvent, _cluster.LoggedEvents);
    }

    [Fact]
    public void The_report_counts_a_difference_and_its_refill_only_for_the_member_that_differs()
    {
        _cluster.Answer = sent =>
            sent.Verb == Verb.GroupRefill ? ReplyStatus.Failed : Paged(sent, pages: 1, hash: sent.Node == Odd ? 2u : 1u);
        var parts = Repair();

        Assert.Equal([(1L, 0L), (0L, 1L)], parts.Select(static part => (part.Figures.RangesEqual, part.Figures.RowsSent)));
        Assert.Equal(0, _counters.MembersRefilled.Value);
    }

    [Fact]
    public void A_driver_that_cannot_read_its_own_rows_reports_that_for_each_peer()
    {
        _cluster.Answer = sent => sent.Node == Driver ? ReplyStatus.Failed : null;
        Assert.All(Repair(), static part => Assert.Contains("cannot read its rows", part.Failure, StringComparison.Ordinal));
    }

    private static ClusterMetadata LeaderBased(int copies)
    {
        var metadata = RepairTargetTests.Cluster(3, copies);
        var keyspace = metadata.Keyspaces["ks"];
        keyspace = keyspace with { Consistency = KeyspaceConsistency.Global, Tables = keyspace.Tables.Remove("b") };
        return metadata with { Keyspaces = metadata.Keyspaces.SetItem("ks", keyspace) };
    }

    /// <summary>The number of the page that is asked for, from 1; 0 for any other request.</summary>
    private static int PageOf(Sent sent) => sent.Verb != Verb.GroupDigest ? 0
        : DigestRequest.Read(sent.Body).Range.Lower is { Length: > sizeof(uint) } lower ? (int)DataKey.TokenOf(lower).Value
        : 1;

    private static PageDigest? Paged(Sent sent, int pages, uint cost = 1, uint hash = 1)
    {
        if (sent.Verb != Verb.GroupDigest)
        {
            return null;
        }

        var (request, page) = (DigestRequest.Read(sent.Body), PageOf(sent));
        var end = page == pages ? request.Range.Upper : KeyRange.OfTokens(request.Table, new Token(page), new Token(pages)).Lower;
        return new PageDigest(hash, LiveRows: 1, cost, end);
    }

    private MemberTally Pass(int? rowsPerSecond = null, bool isDry = false, ImmutableArray<NodeId>? refilled = null) =>
        _cluster.Finish(() => new GroupPass(_cluster.Context, Group, new FifoAsyncLock(), CancellationToken.None)
        {
            RowsPerSecond = rowsPerSecond,
            IsDry = isDry,
            Refilled = refilled ?? [],
        }.RunAsync([TableRange.Of(Table)]));

    private GroupComparisons Comparisons(ScriptedCluster cluster, NodeId self) =>
        new(cluster.Context with { Self = self }, default, new Random(1), _counters, cluster);

    private IReadOnlyList<RepairPart> Repair()
    {
        var run = new RepairRun(null, null, dryRun: false);
        _cluster.Finish(() => Comparisons(_cluster, Driver).RepairAsync(run, Group, [Table], CancellationToken.None));
        return run.Parts();
    }
}
