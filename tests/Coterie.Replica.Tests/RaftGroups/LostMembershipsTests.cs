using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>How a node that has lost writes learns in which Raft groups it may have voted.</summary>
public sealed class LostMembershipsTests
{
    private const long Loss = 7;

    private readonly TestGroup _group = new(3);
    private readonly Dictionary<NodeId, MembershipList> _answers = [];
    private readonly List<Exception> _failures = [];

    private TestMember Node => _group[0];

    private GroupMembership Founding => new(_group.Group.Id, GroupMembership.Founder);

    [Fact]
    public void A_node_that_has_lost_nothing_needs_no_survey() => Assert.True(Load(0).AreKnown);

    [Fact]
    public async Task No_group_is_excluded_until_every_node_has_answered()
    {
        var lost = Load(Loss);
        await using var survey = Survey(lost);
        Answer(1);
        Pass();
        Assert.False(lost.AreKnown || lost.Excludes(_group.Group));

        Answer(2);
        Pass();
        Assert.True(lost.AreKnown && lost.Excludes(_group.Group));
    }

    [Fact]
    public async Task A_group_that_one_node_reports_is_not_excluded_until_the_node_joins_it_anew()
    {
        var lost = await SurveyedAsync(Founding);
        var left = _group.Group.Roster with { Present = 0b110 };

        Assert.False(lost.Excludes(_group.Group));
        Assert.True(lost.Excludes(_group.Group with { Roster = left.Replace(null, Node.Self)! }));
    }

    [Fact]
    public async Task The_result_outlasts_a_restart_but_not_another_loss()
    {
        await SurveyedAsync();

        Assert.True(Load(Loss).Excludes(_group.Group));
        Assert.False(Load(Loss + 1).AreKnown);
    }

    [Fact]
    public async Task A_removed_node_is_not_waited_for()
    {
        Node.Current = Node.Current with { Ring = Node.Current.Ring with { Gone = [_group[2].Self] } };
        var lost = Load(Loss);
        await using var survey = Survey(lost);
        Answer(1);
        Pass();

        Assert.True(lost.AreKnown);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_without_tokens_is_not_waited_for_and_is_taken_to_have_stored_its_groups(bool isInGroup)
    {
        var (group, current, silent) = (_group.Group, Node.Current, _group[2].Self);
        var layout = LeaderLayout.Of(current);
        var roster = isInGroup ? group.Roster : group.Roster with { Present = 0b011 };
        Node.Current = current with
        {
            Nodes = current.Nodes.SetItem(silent, current.Nodes[silent] with { Tokens = [] }),
            Ring = current.Ring with { Leaders = layout with { Groups = layout.Groups.SetItem(group.Id, roster) } },
        };
        var lost = Load(Loss);
        await using var survey = Survey(lost);
        Answer(1);
        Pass();

        Assert.Equal((true, !isInGroup), (lost.AreKnown, lost.Excludes(group)));
    }

    [Fact]
    public async Task The_survey_waits_for_the_metadata_that_a_peer_has()
    {
        var lost = Load(Loss);
        await using var survey = Survey(lost);
        Answer(1);
        _answers[_group[2].Self] = new MembershipList(5, new HashSet<GroupMembership>());
        Pass();
        Assert.False(lost.AreKnown);

        Node.Current = Node.Current with { Epoch = new Epoch(5) };
        Pass();
        Assert.True(lost.AreKnown);
    }

    [Fact]
    public async Task The_result_counts_only_once_it_is_stored()
    {
        var writer = new FullWriter(Writer);
        var lost = new LostMemberships(Node.Self, Loss, Node.Engine, writer);
        await using var survey = Survey(lost);
        Answer(1);
        Answer(2);
        Pass();
        Assert.False(lost.AreKnown);

        writer.HasRoom = true;
        Pass();
        Assert.True(lost.AreKnown);
    }

    [Fact]
    public void A_member_that_has_dropped_its_log_is_passive_in_a_later_group_too()
    {
        var store = new GroupStore(_group.Group.Id);
        Assert.False(store.Load(Node.Engine, 3, Loss, isNewerThanLoss: true).IsPassive);

        Assert.True(Writer.TryEnqueue(RowsRemoval.ToStartOver(Node.Parts() with { LostMemberships = Load(Loss) }, store)));

        Assert.True(store.Load(Node.Engine, 3, Loss, isNewerThanLoss: true).IsPassive);
        StoreTerm(store);
        Assert.True(store.Load(Node.Engine, 3, Loss, isNewerThanLoss: true).IsPassive);
    }

    /// <summary>0.12.0 does not read the list of memberships, and a node may go back to that version.</summary>
    [Fact]
    public void A_member_of_a_later_group_stays_active_without_the_list_until_the_next_loss()
    {
        var store = new GroupStore(_group.Group.Id);
        store.Load(Node.Engine, 3, Loss, isNewerThanLoss: true);

        StoreTerm(store);

        Assert.False(store.Load(Node.Engine, 3, Loss).IsPassive);
        Assert.True(store.Load(Node.Engine, 3, Loss + 1).IsPassive);
    }

    [Fact]
    public void Every_stored_group_is_listed_once()
    {
        GroupId[] groups = [new(0), new(1), new(0x0100), new(ulong.MaxValue)];
        foreach (var group in groups)
        {
            Assert.True(Writer.TryEnqueue(RestoreWrite.EndPassive(new GroupStore(group), new(1, 0), Loss)));
        }

        Assert.Equal(groups, GroupStore.StoredGroups(Node.Engine));
    }

    [Fact]
    public void The_list_has_its_documented_bytes()
    {
        HashSet<GroupMembership> memberships = [new(new GroupId(2), GroupMembership.Founder), new(new GroupId(1), 4)];
        var list = new MembershipList(9, memberships);
        var bytes = list.ToBytes();

        Assert.Equal("0000000000000009" + "02" + "000000000000000104" + "0000000000000002FF", Convert.ToHexString(bytes));
        Assert.Equal(list.Memberships, MembershipList.Read(bytes).Memberships);
        Assert.Throws<MalformedDataException>(() => MembershipList.Read(bytes.AsSpan(..^1)));
    }

    private IStorageWriter Writer => new WriterAtOnce(Node.Engine);

    private LostMemberships Load(long loss) => new(Node.Self, loss, Node.Engine, Writer);

    private void StoreTerm(GroupStore store)
    {
        var batch = new StorageBatch();
        store.Append(batch, new RaftWrite(new HardState(1, 0), []));
        Assert.True(Node.Engine.CommitAsync(batch).AsTask().IsCompletedSuccessfully);
    }

    private void Answer(int peer, params GroupMembership[] memberships) => _answers[_group[peer].Self] = new(0, memberships.ToHashSet());

    private async Task<LostMemberships> SurveyedAsync(params GroupMembership[] reported)
    {
        var lost = Load(Loss);
        await using var survey = Survey(lost);
        Answer(1);
        Answer(2, reported);
        Pass();
        Assert.True(lost.AreKnown);
        return lost;
    }

    /// <summary>Lets the survey run several rounds.</summary>
    private void Pass()
    {
        for (var round = 0; round < 4; round++)
        {
            Node.Time.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.Empty(_failures);
    }

    private MembershipSurvey Survey(LostMemberships lost)
    {
        var context = new ClusterContext
        {
            Self = Node.Self,
            Messenger = new ScriptedMessenger((node, _, _) =>
                _answers.TryGetValue(node, out var answer) ? (ReplyStatus.Ok, answer.ToBytes()) : (ReplyStatus.Unreachable, [])),
            Metadata = Node,
            CatchUpAsync = static () => default,
            Maps = new ReplicaMaps(Node, "dc1"),
            Liveness = Node,
            Time = Node.Time,
            Receipts = new(Node.Time),
            Ids = null!,
        };
        var survey = new MembershipSurvey(context, lost, static () => []);
        survey.Start(Node.Time, _failures.Add);
        return survey;
    }

    private sealed class FullWriter(IStorageWriter writer) : IStorageWriter
    {
        public bool HasRoom { get; set; }

        public bool TryEnqueue(IPendingWrite write) => HasRoom && writer.TryEnqueue(write);
    }
}
