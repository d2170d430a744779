namespace Coterie.Raft.Tests;

/// <summary>Tests the small components of the Raft core.</summary>
public sealed class PiecesTests
{
    [Fact]
    public void The_quorum_index_is_the_highest_that_a_majority_has_reached()
    {
        Assert.Equal(7, Quorum.CommonTo([7]));
        Assert.Equal(3, Quorum.CommonTo([9, 1, 3]));
        Assert.Equal(1, Quorum.CommonTo([9, 1]));
        Assert.Equal(4, Quorum.CommonTo([0, 9, 4, 4, 2]));
        Assert.Equal(2, Quorum.CommonTo([0, 9, 4, 2]));
    }

    [Fact]
    public void A_tally_counts_each_member_once_and_a_missing_vote_is_not_a_rejection()
    {
        var tally = new VoteTally(Membership.Of(5), 0);
        tally.Count(1, isGranted: false);
        tally.Count(1, isGranted: true);
        tally.Count(2, isGranted: true);
        Assert.False(tally.IsWon || tally.IsLost);
        tally.Count(3, isGranted: true);
        Assert.True(tally.IsWon);
        var lost = new VoteTally(Membership.Of(3), 2);
        lost.Count(0, isGranted: false);
        Assert.False(lost.IsLost);
        lost.Count(1, isGranted: false);
        Assert.True(lost.IsLost);
        Assert.True(new VoteTally(Membership.Of(1), 0).IsWon);
    }

    [Fact]
    public void Reads_that_come_during_a_round_wait_for_the_next()
    {
        var rounds = new ReadRounds(0, new RaftLog(default, Membership.Of(3), []), RaftRules.All);
        Assert.False(rounds.TryBegin(5));
        rounds.Add(1);
        Assert.True(rounds.TryBegin(5));
        rounds.Add(2);
        Assert.False(rounds.TryBegin(6));
        Assert.Empty(Confirmed(rounds));
        rounds.Answered(1, rounds.Round - 1);
        Assert.Empty(Confirmed(rounds));
        rounds.Answered(1, rounds.Round);
        Assert.Equal([new ConfirmedRead(1, 5)], Confirmed(rounds));
        Assert.Empty(Confirmed(rounds));
        Assert.Equal([2L], rounds.All());
        Assert.True(rounds.TryBegin(7));
        rounds.Answered(2, rounds.Round - 1);
        Assert.Empty(Confirmed(rounds));
        rounds.Answered(2, rounds.Round);
        Assert.Equal([new ConfirmedRead(2, 7)], Confirmed(rounds));
        Assert.Equal(0, rounds.Count);
    }

    [Fact]
    public void A_follower_whose_log_is_not_known_gets_one_message_at_a_time()
    {
        var follower = new FollowerProgress(next: 10);
        Assert.True(follower.CanSend(4));
        follower.Sent(3);
        Assert.False(follower.CanSend(4));
        Assert.Equal(10, follower.Next);
        Assert.True(follower.OnRejected(refused: 9, lastPossibleMatch: 4));
        Assert.Equal(5, follower.Next);
        follower.Sent(3);
        follower.Accepted(7);
        Assert.Equal((ProgressState.Stream, 7, 8), (follower.State, follower.Match, follower.Next));
        Assert.False(follower.OnRejected(refused: 7, lastPossibleMatch: 2), "an old refusal");
    }

    [Fact]
    public void Appends_are_pipelined_up_to_the_in_flight_limit()
    {
        var follower = Streaming();
        follower.Sent(2);
        follower.Sent(2);
        Assert.Equal((12, 2), (follower.Next, follower.InFlight));
        Assert.False(follower.CanSend(2));
        follower.Accepted(9);
        Assert.True(follower.CanSend(2));
        follower.Accepted(3);
        Assert.Equal(9, follower.Match);
    }

    [Fact]
    public void Lost_entries_are_resent_even_after_duplicate_acknowledgements()
    {
        var follower = Streaming();
        follower.Sent(2);
        follower.Sent(2);
        follower.Accepted(9);
        follower.Accepted(9);
        Assert.Equal(0, follower.InFlight);
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal(ProgressState.Stream, follower.State);
            follower.OnHeartbeatReply();
        }

        Assert.Equal((ProgressState.Probe, 10), (follower.State, follower.Next));
    }

    [Fact]
    public void A_follower_gets_no_entries_until_it_has_installed_its_snapshot()
    {
        var follower = Streaming();
        follower.AwaitSnapshot(20);
        Assert.False(follower.CanSend(4));
        follower.Accepted(8);
        Assert.Equal(ProgressState.Snapshot, follower.State);
        follower.Accepted(20);
        Assert.Equal((ProgressState.Stream, 21), (follower.State, follower.Next));
    }

    [Fact]
    public void A_lost_disk_resets_the_progress_of_the_follower()
    {
        var follower = Streaming();
        follower.Forget();
        Assert.Equal((ProgressState.Probe, 0, 1, true), (follower.State, follower.Match, follower.Next, follower.IsPassive));
    }

    private static List<ConfirmedRead> Confirmed(ReadRounds rounds)
    {
        var confirmed = new List<ConfirmedRead>();
        rounds.TakeConfirmed(confirmed);
        return confirmed;
    }

    /// <summary>Creates a follower whose log matches up to index 7.</summary>
    private static FollowerProgress Streaming()
    {
        var follower = new FollowerProgress(next: 8);
        follower.Sent(0);
        follower.Accepted(7);
        return follower;
    }
}
