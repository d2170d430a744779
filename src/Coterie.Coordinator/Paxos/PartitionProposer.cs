using System.Buffers.Binary;
using Coterie.Cluster;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Paxos;

/// <summary>Sends the phases of an agreement to the replicas of a partition, and waits for as many as decide it. What follows is <see cref="PromiseTally"/>'s to say.</summary>
internal sealed class PartitionProposer(ClusterContext cluster, Random random)
{
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(200);

    /// <summary>For replicas that must all answer: without them there is a longer way.</summary>
    private static readonly TimeSpan FastPatience = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Of this proposer since its start, so that no ballot is ever used for a second time.</summary>
    private readonly NodeId _name = new(cluster.Ids.NextGuid());

    private readonly TrackedLock _randomLock = new();
    private long _highestRound;

    /// <summary>A number above all that were told of, for a ballot or a decree.</summary>
    public long Next()
    {
        while (true)
        {
            var highest = Volatile.Read(ref _highestRound);
            var next = Math.Max(highest + 1, cluster.Time.Microseconds());
            if (Interlocked.CompareExchange(ref _highestRound, next, highest) == highest)
            {
                return next;
            }
        }
    }

    /// <summary>A decree after the other, with an id that nobody else gives: of this proposer since its start, and the decree's number.</summary>
    public Decree Form(long after, ReadOnlyMemory<byte> mutation, bool isLocal)
    {
        var stamp = Next();
        return new Decree(after, stamp, IdOf(stamp), mutation, isLocal);
    }

    public Ballot NextBallot() => NextBallot(isFast: false);

    /// <summary>For a decree that is proposed without promises (<see cref="FastBallots"/>).</summary>
    public Ballot NextFastBallot() => NextBallot(isFast: true);

    private Guid IdOf(long stamp)
    {
        Span<byte> id = stackalloc byte[16];
        _name.Value.TryWriteBytes(id);
        BinaryPrimitives.WriteInt64LittleEndian(id, stamp);
        return new Guid(id);
    }

    private Ballot NextBallot(bool isFast)
    {
        while (true)
        {
            var ballot = new Ballot(Next(), _name);
            if (FastBallots.IsFast(ballot) == isFast)
            {
                return ballot;
            }
        }
    }

    public int CountAlive(Voters voters)
    {
        var alive = 0;
        foreach (var voter in voters.Nodes)
        {
            alive += cluster.Liveness.IsAlive(voter) ? 1 : 0;
        }

        return alive;
    }

    /// <summary>Asks one replica what is there: this node's, if it has one.</summary>
    public Task<(PromiseOutcome Outcome, PromiseTally Tally)> LookAsync(Voters voters, ReadOnlyMemory<byte> read, TimeSpan timeout) =>
        PrepareAsync(new Voters([voters.Nodes[FirstToAsk(voters)]], 1, 1, voters.Placed), Ballot.None, read, withRows: true, timeout);

    /// <param name="ballot">None: the replicas only tell, and a majority of them is asked.</param>
    /// <param name="withRows">Whether the rows are read, too: by one replica, and digests by the others.</param>
    public async Task<(PromiseOutcome Outcome, PromiseTally Tally)> PrepareAsync(
        Voters voters, Ballot ballot, ReadOnlyMemory<byte> read, bool withRows, TimeSpan timeout)
    {
        var first = FirstToAsk(voters);
        var round = new PrepareRound(new PromiseTally(voters.Count, voters.Majority) { SlotOfRows = first, Present = voters.Present });
        var isQuestion = ballot == Ballot.None;
        var left = isQuestion ? voters.Majority : voters.Count;
        var patience = isQuestion && timeout > FastPatience ? FastPatience : timeout;
        for (var i = 0; i < voters.Count; i++)
        {
            var slot = (first + i) % voters.Count;
            if (left == 0 || (isQuestion && !cluster.Liveness.IsAlive(voters.Nodes[slot])))
            {
                round.OnReply(slot, ReplyStatus.Unreachable, []);
                continue;
            }

            left--;
            ReadRequestHead? rows = !withRows ? null : slot == first ? ReadRequestHead.Data : ReadRequestHead.Digest | ReadRequestHead.ByMeaning | ReadRequestHead.WithNewest;
            cluster.Messenger.Send(voters.Nodes[slot], Verb.PartitionPrepare, new PartitionPrepare(ballot, rows, read).ToBytes(), patience, round, slot, voters.Placed);
        }

        var outcome = await round.Ended;
        Atomic.Raise(ref _highestRound, round.Tally.HighestRound);
        return (outcome, round.Tally);
    }

    /// <summary>True: the decree is decided. False: it may be, or may become so.</summary>
    /// <param name="expected">Null: the ballot has promises.</param>
    /// <param name="refused">Called if a replica says no, which is not the same as saying nothing.</param>
    public Task<bool> AcceptAsync(Voters voters, Ballot ballot, ExpectedRows? expected, Decree decree, TimeSpan timeout, Action? refused = null)
    {
        var isFast = FastBallots.IsFast(ballot);
        var round = new VoteRound(voters.Count, isFast ? voters.Count : voters.Majority, (status, body) =>
        {
            var reply = PrepareRound.Read(status, body);
            Atomic.Raise(ref _highestRound, reply?.HighestRound ?? 0);
            if (reply is { IsGranted: false })
            {
                refused?.Invoke();
            }

            return reply is { IsGranted: true };
        });
        var patience = isFast && timeout > FastPatience ? FastPatience : timeout;
        var body = new PartitionAccept(ballot, expected, decree).ToBytes();
        foreach (var voter in voters.Nodes)
        {
            // The own replica has told of its rows a moment ago.
            cluster.Messenger.Send(voter, Verb.PartitionAccept, expected is null || voter != cluster.Self ? body : new PartitionAccept(ballot, null, decree).ToBytes(), patience, round, slot: 0, voters.Placed);
        }

        return round.Ended;
    }

    /// <summary>Brings to its end what somebody else has left in doubt. True: it is decided.</summary>
    public async Task<bool> FinishAsync(Voters voters, Ballot ballot, Decree decree, TimeSpan timeout)
    {
        if (!await AcceptAsync(voters, ballot, null, decree, timeout))
        {
            return false;
        }

        await SettleAsync(voters, decree, timeout);
        return true;
    }

    /// <summary>Sees to it that what only some have accepted is never decided. True: it never will be.</summary>
    public Task<bool> EndAsync(Voters voters, Ballot ballot, Decree leftover, TimeSpan timeout)
    {
        var stamp = Next();
        return FinishAsync(voters, ballot, Decree.Nothing(stamp, IdOf(stamp), leftover), timeout);
    }

    /// <summary>Gives the replicas a decree that is decided. Ends when a majority has applied it, or cannot.</summary>
    public Task<bool> SettleAsync(Voters voters, Decree decree, TimeSpan timeout)
    {
        var round = new VoteRound(voters.Count, voters.Majority, static (status, _) => status == ReplyStatus.Ok);
        var body = decree.ToBytes();
        foreach (var voter in voters.Nodes)
        {
            cluster.Messenger.Send(voter, Verb.PartitionSettle, body, timeout, round, slot: 0);
        }

        return round.Ended;
    }

    /// <summary>Tells replicas that have all accepted a decree that it is decided. Who does not hear of it finds it out.</summary>
    public void SettleAccepted(Voters voters, AcceptedDecree decree)
    {
        var body = decree.ToBytes();
        foreach (var voter in voters.Nodes)
        {
            cluster.Messenger.Send(voter, Verb.PartitionSettleAccepted, body, SettleTimeout, NoReply.Instance, slot: 0);
        }
    }

    /// <summary>After a rival has won, or replicas did not answer: longer each time, and at random, so that the same do not meet again.</summary>
    public Task PauseAsync(int attempt)
    {
        double share;
        using (_randomLock.Enter())
        {
            share = random.NextDouble();
        }

        var longest = Math.Min(PauseMax.TotalMilliseconds, 1 << Math.Min(attempt, 10));
        return Task.Delay(TimeSpan.FromMilliseconds(longest * share), cluster.Time);
    }

    /// <summary>Who is asked for the rows themselves.</summary>
    private int FirstToAsk(Voters voters) =>
        Array.IndexOf(voters.Nodes, cluster.Self) is >= 0 and var own ? own : Math.Max(0, Array.FindIndex(voters.Nodes, cluster.Liveness.IsAlive));
}
