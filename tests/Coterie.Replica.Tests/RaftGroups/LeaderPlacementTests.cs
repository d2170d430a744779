using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Replica.RaftGroups;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>When a leader transfers leadership, and to which member.</summary>
public sealed class LeaderPlacementTests
{
    private const int First = 20;
    private const int AfterAttempt = 600;
    private static readonly ImmutableArray<NodeId> Nodes = [.. Enumerable.Range(1, 3).Select(static number => new NodeId(new Guid(number, 0, 0, new byte[8])))];

    [Fact]
    public void Groups_prefer_each_of_their_members_about_as_often()
    {
        var preferred = Enumerable.Range(0, 3_000)
            .Select(static i => ReplicaGroup(i)).CountBy(static group => LeaderPlacement.PreferredOf(group, 3)).ToDictionary();
        Assert.All([0, 1, 2], member => Assert.InRange(preferred[member], 900, 1_100));
    }

    [Fact]
    public void A_leader_transfers_to_the_preferred_member_after_a_delay()
    {
        var placement = Placement(named: 2, self: 0);
        Assert.Equal(First, TicksUntil(placement, 2, isUnable: false, static member => member == 2));
    }

    [Fact]
    public void The_preferred_member_keeps_leadership() => Assert.Null(TicksUntil(Placement(named: 0, self: 0), null, isUnable: false, static _ => true));

    [Fact]
    public void Leadership_is_not_transferred_to_a_member_that_cannot_lead() => Assert.Null(TicksUntil(Placement(named: 2, self: 0), null, isUnable: false, static member => member == 1));

    [Fact]
    public void A_transfer_attempt_is_followed_by_a_long_backoff()
    {
        var placement = Placement(named: 2, self: 0);
        TicksUntil(placement, 2, isUnable: false, static _ => true);
        Assert.Equal(AfterAttempt, TicksUntil(placement, 2, isUnable: false, static _ => true));
    }

    [Fact]
    public void A_leader_that_stays_impaired_transfers_to_any_able_member()
    {
        var placement = Placement(named: 0, self: 0);
        Assert.Equal(First, TicksUntil(placement, 1, isUnable: true, static _ => true));
    }

    [Fact]
    public void A_briefly_impaired_leader_keeps_leadership()
    {
        var placement = Placement(named: 0, self: 0);
        for (var tick = 0; tick < 10 * First; tick++)
        {
            Assert.Null(placement.Next(isUnable: tick % First != 0, isSick: false, [0, 1, 2], static _ => true));
        }
    }

    [Fact]
    public void Losing_leadership_restarts_the_transfer_delay()
    {
        var placement = Placement(named: 2, self: 0);
        for (var tick = 0; tick < First - 1; tick++)
        {
            Assert.Null(placement.Next(isUnable: false, isSick: false, [0, 1, 2], static _ => true));
        }

        placement.Reset();
        Assert.Equal(First, TicksUntil(placement, 2, isUnable: false, static _ => true));
    }

    [Fact]
    public void A_sick_leader_transfers_at_once_and_tries_again_every_second()
    {
        var placement = Placement(named: 0, self: 0);
        var attempts = Enumerable.Range(0, 50).Where(_ => placement.Next(isUnable: false, isSick: true, [0, 1, 2], static one => one == 2) == 2);
        Assert.Equal([0, First, 2 * First], attempts.ToList());
    }

    private static GroupId ReplicaGroup(int number) =>
        GroupId.Of([.. Nodes[..2], new NodeId(new Guid(number, 1, 0, new byte[8]))]);

    /// <summary>The placement for member <paramref name="self"/> of a group whose preferred leader is <paramref name="named"/>.</summary>
    private static LeaderPlacement Placement(int named, int self) => new(new GroupId(30UL + (ulong)named), self);

    /// <summary>Returns the ticks until the transfer to <paramref name="target"/>, or null if there is none for a long time.</summary>
    private static int? TicksUntil(LeaderPlacement placement, int? target, bool isUnable, Func<int, bool> couldLead)
    {
        for (var ticks = 0; ticks < 3 * AfterAttempt; ticks++)
        {
            if (placement.Next(isUnable, isSick: false, [0, 1, 2], couldLead) is { } found)
            {
                Assert.Equal(target, found);
                return ticks;
            }
        }

        return null;
    }
}
