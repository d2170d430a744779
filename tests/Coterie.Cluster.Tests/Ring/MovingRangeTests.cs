using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests how many replicas must answer while a range moves, and when a new replica has all the data.</summary>
public sealed class MovingRangeTests
{
    /// <summary>Any set of the required size must satisfy the consistency level among both the old and the new replicas.</summary>
    [Theory]
    [InlineData("123", "124")]
    [InlineData("123", "145")]
    [InlineData("123", "456")]
    [InlineData("12345", "12346")]
    [InlineData("12", "123")]
    [InlineData("1", "2")]
    [InlineData("1", "123")]
    [InlineData("123", "12")]
    [InlineData("123", "1")]
    [InlineData("123", "14567")]
    [InlineData("12345", "167")]
    public void The_required_count_satisfies_both_the_current_and_the_pending_replicas(string present, string toCome)
    {
        var moving = ReplicaSet.Moving(Set(present), Set(toCome), answerTogether: true, "dc1");
        for (var level = 1; level <= Math.Min(present.Length, toCome.Length); level++)
        {
            AssertHeard(moving, present, toCome, moving.Required(new ReplicaRequirement(RequirementScope.Anywhere, level)), level, level);
        }

        var quorum = new ReplicaRequirement(RequirementScope.Anywhere, ReplicaCounts.Majority(present.Length)) { Share = ReplicaShare.Majority };
        Assert.Equal(moving.Majority, moving.Required(quorum));
        Assert.Equal(moving.Count, moving.Required(quorum with { Share = ReplicaShare.All }));

        AssertHeard(moving, present, toCome, moving.Majority, ReplicaCounts.Majority(present.Length), ReplicaCounts.Majority(toCome.Length));
    }

    [Fact]
    public void Replicas_that_are_still_being_filled_do_not_count()
    {
        var filling = ReplicaSet.Moving(Set("123"), Set("145"), answerTogether: false, "dc1");
        Assert.Equal((5, 3, 1, 2), (filling.Count, filling.Answering, filling.Required(new ReplicaRequirement(RequirementScope.Anywhere, 1)), filling.Majority));
        Assert.Equal([0, 1, 2], filling.LocalIndexes);
    }

    [Theory]
    [InlineData("", "1 2 3")]
    [InlineData("1", "2 3")]
    [InlineData("1 2", "3")]
    [InlineData("3", "1 2")]
    [InlineData("3 1", "")]
    [InlineData("5", "1 2 3")]
    public void A_new_replica_is_complete_after_syncing_with_the_leaving_replicas_and_a_majority(string exchanged, string missing)
    {
        var group = new ReplicaGroup([.. Ids("1345"), .. Ids("2")], []) { Joining = [.. Ids("45")], Leaving = [.. Ids("3")] };
        Assert.Equal(missing, Names(group.Missing(Ids("4").Single(), [.. Ids(exchanged)])));
    }

    [Theory]
    [InlineData("4", "3", "", true)]
    [InlineData("4", "1", "2", true)]
    [InlineData("4", "1", "23", false)]
    [InlineData("4", "5", "", false)]
    [InlineData("1", "3", "", false)]
    [InlineData("1", "4", "", false)]
    public void Only_a_new_replica_waits_for_a_refill_and_only_for_one_that_can_happen(string node, string lost, string gone, bool waits)
    {
        var group = new ReplicaGroup([.. Ids("12345")], []) { Joining = [.. Ids("45")], Leaving = [.. Ids("3")], Gone = [.. Ids(gone)] };
        Assert.Equal(waits, group.AwaitsRefill(Ids(node).Single(), Ids(lost).Single()));
    }

    /// <summary>A data centre that is being added has no old replicas, and one that is being removed has no new replicas.</summary>
    [Fact]
    public void Each_data_centre_is_counted_where_it_has_replicas()
    {
        var present = new ReplicaSet([.. Ids("123")], ["a", "a", "a"], "b", Copies(("a", 3)));
        var toCome = new ReplicaSet([.. Ids("12345")], ["a", "a", "a", "b", "b"], "b", Copies(("a", 3), ("b", 2)));
        var moving = ReplicaSet.Moving(present, toCome, answerTogether: true, "b");
        Assert.Equal([new("a", 2), new("b", 2)], moving.MajorityByDatacenter!);
        var local = new ReplicaRequirement(RequirementScope.LocalDatacenter, 1);
        Assert.True(moving.Required(local with { Share = ReplicaShare.Majority }) > moving.LocalIndexes.Length);
        Assert.Equal(2, toCome.Required(local with { Share = ReplicaShare.Majority }));
    }

    /// <summary>The statement was compiled for a replication factor of three, which has since become five.</summary>
    [Fact]
    public void A_quorum_is_based_on_the_actual_number_of_replicas()
    {
        var quorum = new ReplicaRequirement(RequirementScope.Anywhere, 2) { Share = ReplicaShare.Majority };
        Assert.Equal(3, new ReplicaSet([.. Ids("12345")], [.. "aaaaa".Select(static _ => "a")], "a", new SimpleStrategy(5)).Required(quorum));
    }

    /// <summary>
    /// With fewer copies, reads ask fewer replicas. So each remaining replica must get the data that only the leaving ones have.
    /// </summary>
    [Fact]
    public void Remaining_replicas_also_sync_when_the_replication_factor_drops()
    {
        var group = new ReplicaGroup([.. Ids("12345")], []) { Leaving = [.. Ids("45")] };
        Assert.Equal("1 2 3", Names(group.Receiving));
        Assert.Equal("2 3 5", Names(group.Missing(Ids("1").Single(), [.. Ids("4")], hasLost: false)));
        Assert.Equal("", Names(group.Missing(Ids("1").Single(), [.. Ids("45")], hasLost: false)));
        Assert.Equal("2 3", Names(group.Missing(Ids("1").Single(), [.. Ids("45")])));
    }

    [Fact]
    public void A_move_does_not_wait_for_a_permanently_lost_replica()
    {
        var group = new ReplicaGroup([.. Ids("1234")], []) { Joining = [.. Ids("4")], Leaving = [.. Ids("3")], Gone = [.. Ids("3")] };
        Assert.Equal("", Names(group.Missing(Ids("4").Single(), [.. Ids("12")])));
        Assert.Equal("1 2", Names(group.Missing(Ids("4").Single(), [])));
    }

    [Fact]
    public void A_replica_that_lost_writes_must_sync_with_all_previous_replicas()
    {
        var group = new ReplicaGroup([.. Ids("1234")], []) { Joining = [.. Ids("4")], Leaving = [.. Ids("3")] };
        Assert.Equal("3", Names(group.Missing(Ids("1").Single(), [.. Ids("2")])));
        Assert.Equal("", Names(group.Missing(Ids("1").Single(), [.. Ids("23")])));
    }

    [Theory]
    [InlineData("", "", false, "", "1 2 3 4")]
    [InlineData("4", "", true, "4", "1 2 3")]
    [InlineData("", "3", true, "1 2 4", "1 2 4")]
    [InlineData("4", "3", true, "4", "1 2")]
    public void Joining_and_leaving_replicas_decide_which_ones_receive_rows_and_which_ones_stay(
        string joining, string leaving, bool isMoving, string receiving, string staying)
    {
        var group = new ReplicaGroup([.. Ids("1234")], []) { Joining = [.. Ids(joining)], Leaving = [.. Ids(leaving)] };
        Assert.Equal((isMoving, receiving, staying), (group.IsMoving, Names(group.Receiving), Names(Ids("12345").Where(group.Stays))));
    }

    [Fact]
    public void A_quorum_counts_all_data_centres_and_a_local_quorum_only_one_before_and_during_a_move()
    {
        var present = new ReplicaSet([.. Ids("123")], ["a", "a", "a"], "a", Copies(("a", 3)));
        var toCome = new ReplicaSet([.. Ids("123456")], ["a", "a", "a", "b", "b", "b"], "a", Copies(("a", 3), ("b", 3)));
        var moving = ReplicaSet.Moving(present, toCome, answerTogether: true, "a");
        var quorum = new ReplicaRequirement(RequirementScope.Anywhere, 0) { Share = ReplicaShare.Majority };
        var local = quorum with { Scope = RequirementScope.LocalDatacenter };
        Assert.Equal((4, 2), (toCome.Required(quorum), toCome.Required(local)));
        Assert.Equal((5, 2), (moving.Required(quorum), moving.Required(local)));

        // The old replicas need no reply from the new data centre, so its own majority is enough.
        Assert.Equal([new("a", 2), new("b", 2)], moving.MajorityByDatacenter!);
    }

    [Fact]
    public void Replica_sets_have_the_same_quorums_only_with_the_same_nodes_and_factor()
    {
        Assert.True(Set("123").HasSameQuorums(Set("312")));
        Assert.False(Set("123").HasSameQuorums(Set("423")));
        Assert.False(Set("123").HasSameQuorums(Set("1234")));
        Assert.False(Set("123").HasSameQuorums(new([.. Ids("123")], ["dc1", "dc1", "dc1"], "dc1", new SimpleStrategy(5))));
    }

    [Fact]
    public void A_moving_replica_set_has_the_same_quorums_only_as_itself()
    {
        var moving = ReplicaSet.Moving(Set("123"), Set("124"), answerTogether: true, "dc1");
        Assert.True(moving.HasSameQuorums(moving));
        Assert.False(moving.HasSameQuorums(Set("1234")));
        Assert.False(Set("1234").HasSameQuorums(moving));
    }

    private static void AssertHeard(ReplicaSet moving, string present, string toCome, int answers, int old, int next)
    {
        for (var some = 0; some < 1 << moving.Count; some++)
        {
            var answered = moving.Nodes.Where((_, slot) => (some & (1 << slot)) != 0).ToList();
            if (answered.Count == answers)
            {
                Assert.True(answered.Count(Ids(present).Contains) >= old, $"{answers} of {moving.Count}");
                Assert.True(answered.Count(Ids(toCome).Contains) >= next, $"{answers} of {moving.Count}");
            }
        }
    }

    private static NetworkTopologyStrategy Copies(params (string Datacenter, int Copies)[] factors) =>
        new(factors.ToImmutableSortedDictionary(static factor => factor.Datacenter, static factor => factor.Copies, StringComparer.Ordinal));

    private static ReplicaSet Set(string nodes) => new([.. Ids(nodes)], [.. nodes.Select(static _ => "dc1")], "dc1");

    private static List<NodeId> Ids(string nodes) => [.. nodes.Where(char.IsDigit).Select(static digit => new NodeId(new Guid(digit - '0', 0, 0, new byte[8])))];

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(' ', nodes.Order().Select(static node => node.Value.ToByteArray()[0]));
}
