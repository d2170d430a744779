namespace Coterie.Raft.Tests;

/// <summary>Tests logs that contradict each other, as they can after members have returned from copies of their disks.</summary>
public sealed class OtherHistoryTests
{
    /// <summary>The follower has committed three entries of term 1, each with the payload 0.</summary>
    [Theory]
    [InlineData(1, 0, 0, false)]
    [InlineData(1, 0, 3, false)]
    [InlineData(2, 0, 0, true)]
    [InlineData(2, 0, 3, true)]
    [InlineData(1, 7, 0, true)]
    public void A_follower_answers_no_leader_that_has_another_entry(long term, byte payload, long compacted, bool isDisputed)
    {
        var follower = Member(2, entries: 3);
        follower.Log.Include(new LogPosition(3, 1));
        follower.Log.DropUpTo(compacted);
        var heartbeat = new RaftMessage { Kind = RaftMessageKind.Heartbeat, From = 0, To = 2, Term = 2 };
        follower.Step(heartbeat with { Kind = RaftMessageKind.Append, Position = new(1, 1), Entries = [Entry(2, term, payload)] });
        follower.Step(heartbeat);
        Assert.Equal(isDisputed ? 0 : null, follower.DisputedLeader);
        Assert.Equal(isDisputed ? 0 : 2, Output(follower).Count);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(150)]
    public void A_leader_does_not_count_an_acknowledgement_of_an_entry_that_it_never_had(long index)
    {
        var leader = Member(0, entries: 1);
        while (leader.Role != RaftRole.PreCandidate)
        {
            leader.Tick();
        }

        var reply = new RaftMessage { Kind = RaftMessageKind.PreVoteReply, From = 1, To = 0, Term = 2 };
        leader.Step(reply);
        Output(leader);
        leader.Step(reply with { Kind = RaftMessageKind.VoteReply });
        Output(leader);
        leader.Step(reply with { Kind = RaftMessageKind.AppendReply, Position = new(index, 1) });
        Assert.Equal(0, leader.Log.Committed);
        leader.Step(reply with { Kind = RaftMessageKind.AppendReply, Position = new(2, 2) });
        Assert.Equal(2, leader.Log.Committed);
    }

    private static RaftEntry Entry(long index, long term, byte payload) => new(new(index, term), RaftEntryKind.Command, new[] { payload });

    private static RaftCore Member(int self, int entries)
    {
        var log = new RaftLog(default, Membership.Of(3), Enumerable.Range(1, entries).Select(static index => Entry(index, 1, 0)));
        return new(self, new HardState(1, HardState.Nobody), log, new RaftOptions(), new Random(1));
    }

    private static List<RaftMessage> Output(RaftCore core)
    {
        var (output, sent) = (new RaftReady(), new List<RaftMessage>());
        while (core.TryGetReady(output))
        {
            sent.AddRange([.. output.Send, .. output.SendAfterWrite]);
            if (output.Write is not null)
            {
                core.Written();
            }
        }

        return sent;
    }
}
