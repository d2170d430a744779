using Coterie.Model.Ids;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Schema;
using Coterie.Raft;
using Coterie.Replica.Completeness;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Recovery;
using Coterie.Replica.Tables;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Recovery;

/// <summary>Whether the first of three nodes may give up a damaged store with one Raft group, which has committed 10 entries.</summary>
public sealed class DamagedStoreRuleTests
{
    private const long Committed = 10;

    [Theory]
    [InlineData("complete", 3, null)]
    [InlineData("complete", 2, "no majority")]
    [InlineData("complete", 1, "the only copy of rows of ks.t")]
    [InlineData("silent", 3, "down or starting")]
    [InlineData("starting", 3, "down or starting")]
    [InlineData("emptied", 3, "down or starting")]
    [InlineData("ahead in the metadata", 3, "down or starting")]
    [InlineData("passive", 3, "no majority")]
    [InlineData("fetching", 3, "no majority")]
    [InlineData("behind", 3, "no majority")]
    [InlineData("no member", 3, "no majority")]
    [InlineData("lost with this node", 3, "not accepted")]
    [InlineData("has removed this node", 3, "was removed")]
    public void The_store_stays_unless_the_others_can_go_on(string second, int copies, string? obstacle)
    {
        var replica = new ReplicaFixture { IsBootstrapped = true };
        replica.ChangeKeyspace(keyspace => keyspace with { Replication = new SimpleStrategy(copies) });
        RangeLoss[] losses = second == "lost with this node" ? [new(LossKind.Quorum, [Self, Second], [Table.Value])] : [];
        var metadata = replica.Current with { Epoch = new Epoch(5), Losses = [.. losses] };
        metadata = metadata with { Ring = metadata.Ring with { Gone = second == "has removed this node" ? [Self] : [] } };
        var group = replica.GroupAt(0);
        var copy = new GroupCopy(
            group.Id, Term: 1, new LogPosition(second == "behind" ? Committed - 1 : Committed, 1), Membership.Of(copies),
            IsPassive: second == "passive", NeedsRows: second == "fetching");
        var reports = new Dictionary<NodeId, StoreReport>
        {
            [Second] = new(
                new Epoch(second switch { "starting" => 0, "ahead in the metadata" => 6, _ => 5 }),
                second == "emptied" ? null : Epoch.Zero,
                Incarnation: 0,
                second == "no member" ? [] : [copy]),
            [Third] = new(metadata.Epoch, Epoch.Zero, 0, [new(group.Id, 1, new(Committed, 1), Membership.Of(copies), false, false)]),
        };
        reports.Remove(second == "silent" ? Second : Self);

        var found = DamagedStoreRule.Obstacle(
            metadata, Self, [new HeldRange(Table, group, IsLeaderBased: true, RangeState.Complete)],
            new Dictionary<GroupId, long> { [group.Id] = Committed }, reports);

        Assert.Matches(obstacle ?? "^$", found ?? "");
    }
}
