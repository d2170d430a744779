using Coterie.Raft;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>A Raft group removes the members that its roster no longer wants.</summary>
public sealed class MemberRemovalTests
{
    private readonly TestGroup _group = new(5);
    private readonly TestMember _leader;
    private readonly List<TestMember> _followers;

    public MemberRemovalTests()
    {
        _leader = _group.Elect();
        _group.Tick(5);
        _followers = _group.Followers;
    }

    [Fact]
    public void The_leader_stays_when_another_member_is_removed()
    {
        var term = _leader.Status.Term;

        Remove(_followers[0]);
        _group.Tick(5);

        Assert.Equal((RaftRole.Leader, term, 4), (_leader.Status.Role, _leader.Status.Term, VotersAt(_leader)));
    }

    /// <summary>If it removed itself, writes would wait for an election timeout.</summary>
    [Fact]
    public void A_leader_is_removed_by_its_successor()
    {
        Remove(_leader);
        _group.Tick(1);

        Assert.NotSame(_leader, _group.Leader);
        _group.Tick(5);
        Assert.Equal(4, VotersAt(_group.Leader));
    }

    /// <summary>The successor cannot store its vote, so it cannot campaign.</summary>
    [Fact]
    public void A_leader_removes_itself_if_its_successor_does_not_take_over()
    {
        _followers[0].IsFull = true;
        Remove(_leader);

        _group.Tick(1);
        Assert.Same(_leader, _group.Leader);
        for (var ticks = 0; VotersAt(_leader) == 5; ticks++)
        {
            Assert.True(ticks < 100 && _leader.Status.Role == RaftRole.Leader);
            _group.Tick(1);
        }
    }

    [Fact]
    public void Replies_from_before_an_earlier_removal_do_not_allow_the_next()
    {
        Remove(_followers[0]);
        _group.Tick(5);

        // The leader and the next one to go are now the only members that store entries.
        _followers[2].RefusesLog = _followers[3].RefusesLog = true;
        Remove(_followers[0], _followers[1]);
        _group.Tick(3);
        Assert.Equal(4, VotersAt(_leader));

        _followers[2].RefusesLog = false;
        _group.Tick(10);
        Assert.Equal(3, VotersAt(_leader));
    }

    private static int VotersAt(TestMember member) => member.Member.Copy.Membership.Voters.Length;

    private void Remove(params TestMember[] members)
    {
        var roster = members.Aggregate(_group.Group.Roster, static (rest, member) => rest.Replace(member.Self, null)!);
        foreach (var member in _followers.Append(_leader))
        {
            member.Member.Regroup(_group.Group with { Roster = roster }, dividedAt: null);
        }
    }
}
