using System.Buffers.Binary;
using Coterie.Cluster;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Paxos;

/// <summary>
/// The Paxos proposer: sends prepare, accept and commit messages to a partition's replicas and waits for a quorum.
/// <see cref="PromiseTally"/> decides the step after a prepare.
/// </summary>
internal sealed class PartitionProposer(ClusterContext cluster, Random random)
{
    private static readonly TimeSpan PauseFirst = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(200);

    /// <summary>The short timeout for rounds that need every contacted replica to reply. The slow path is the fallback.</summary>
    private static readonly TimeSpan FastTimeout = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(2);

    /// <summary>This proposer's id. It is new at each start, so that no ballot is ever reused.</summary>
    private readonly NodeId _name = new(cluster.Ids.NextGuid());

    private readonly TrackedLock _randomLock = new();
    private long _highestRound;

    /// <summary>Returns a number above all seen so far, for a ballot round or a proposal's sequence number.</summary>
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

    /// <summary>Creates a proposal that follows the given one. Its unique id combines the proposer's id and the sequence number.</summary>
    public Proposal CreateProposal(long after, ReadOnlyMemory<byte> mutation, Voters voters)
    {
        var stamp = Next();
        return new Proposal(after, stamp, IdOf(stamp), mutation, voters.IsLocal) { IsShared = voters.IsShared };
    }

    public Ballot NextBallot() => NextBallot(isFast: false);

    /// <summary>Returns a ballot for an accept that skips the prepare phase (<see cref="FastBallots"/>).</summary>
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

    public bool AreAllHealthy(Voters voters) => Array.TrueForAll(voters.Nodes, cluster.Liveness.IsHealthy);

    /// <summary>Reads the rows and Paxos state from one replica, preferably the local one, without asking for a promise.</summary>
    public Task<(PromiseOutcome Outcome, PromiseTally Tally)> QueryOneReplicaAsync(Voters voters, ReadOnlyMemory<byte> read, TimeSpan timeout) =>
        PrepareAsync(voters.Only(FirstToAsk(voters, ToAsk(voters))), Ballot.None, read, withRows: true, timeout);

    /// <summary>The Paxos prepare phase: collects promises and accepted proposals from a majority.</summary>
    /// <param name="ballot">If None, only a majority is contacted, and they report their state without promising.</param>
    /// <param name="withRows">Whether to read the rows too: data from one replica and digests from the others.</param>
    public async Task<(PromiseOutcome Outcome, PromiseTally Tally)> PrepareAsync(
        Voters voters, Ballot ballot, ReadOnlyMemory<byte> read, bool withRows, TimeSpan timeout)
    {
        var asked = ToAsk(voters);
        var first = FirstToAsk(voters, asked);
        var round = new PrepareRound(new PromiseTally(voters.Count, voters.Majority)
        {
            SlotOfRows = first,
            Present = voters.Present,
            IsLocal = voters.IsLocal,
            IsShared = voters.IsShared,
        });
        var isQuestion = ballot == Ballot.None;
        var left = isQuestion ? voters.Majority : voters.Count;
        var maxWait = isQuestion ? FastWait(voters, timeout) : timeout;
        for (var i = 0; i < voters.Count; i++)
        {
            var slot = (first + i) % voters.Count;
            if (left == 0 || !asked.Contains(voters.Nodes[slot]))
            {
                round.OnReply(slot, ReplyStatus.Unreachable, []);
                continue;
            }

            left--;
            ReadRequestHead? rows = !withRows ? null
                : slot == first ? ReadRequestHead.Data
                : ReadRequestHead.Digest | ReadRequestHead.ByMeaning | ReadRequestHead.WithNewest;
            var prepare = new PartitionPrepare(ballot, rows, read) { IsLocal = voters.IsSeparate ? voters.IsLocal : null };
            cluster.Messenger.Send(voters.Nodes[slot], Verb.PartitionPrepare, prepare.ToBytes(), maxWait, round, slot, voters.Placed);
        }

        var outcome = await round.Ended;
        Atomic.Raise(ref _highestRound, round.Tally.HighestRound);
        return (outcome, round.Tally);
    }

    /// <summary>The Paxos accept phase. Returns true if the proposal is decided. False means unknown: it may be decided now or later.</summary>
    /// <param name="expected">The rows that acceptors must have on the fast path; null if the ballot was prepared.</param>
    /// <param name="refused">Called when a replica rejects the proposal, but not when it fails to reply.</param>
    public Task<bool> AcceptAsync(
        Voters voters, Ballot ballot, ExpectedRows? expected, Proposal proposal, TimeSpan timeout, Action<AcceptRefusal>? refused = null)
    {
        var isFast = FastBallots.IsFast(ballot);
        var asked = isFast ? voters.Nodes : ToAsk(voters);
        var round = new AcceptRound(asked.Length, isFast ? voters.Count : voters.Majority, (status, body) =>
        {
            var reply = PrepareRound.Read(status, body);
            Atomic.Raise(ref _highestRound, reply?.Orders.HighestRound ?? 0);
            if (reply is { IsGranted: false })
            {
                refused?.Invoke(AcceptRefusal.Contention);
            }
            else if (status == ReplyStatus.Stale && StaleWrite.IsFloorAhead(body))
            {
                refused?.Invoke(AcceptRefusal.FloorAhead);
            }

            return reply is { IsGranted: true };
        });
        var maxWait = isFast ? FastWait(voters, timeout, proposal.Bytes) : timeout;
        var body = new PartitionAccept(ballot, expected, proposal).ToBytes();
        foreach (var voter in asked)
        {
            // The local replica has just supplied the rows, so it need not check them again.
            cluster.Messenger.Send(
                voter, Verb.PartitionAccept,
                expected is null || voter != cluster.Self ? body : new PartitionAccept(ballot, null, proposal).ToBytes(),
                maxWait, round, slot: 0, voters.Placed);
        }

        return round.Ended;
    }

    /// <summary>Runs the accept and commit phases for another proposer's pending proposal. Returns true if it is decided.</summary>
    public async Task<bool> FinishAsync(Voters voters, Ballot ballot, Proposal proposal, TimeSpan timeout)
    {
        if (!await AcceptAsync(voters, ballot, null, proposal, timeout))
        {
            if (TransferTime.Of(proposal.Bytes) > TimeSpan.Zero)
            {
                // A new ballot would overtake the winner's large accept, as the winner's ballot has overtaken this one.
                await PauseAsync(voters, attempt: 0, proposal.Bytes);
            }

            return false;
        }

        if (new MutationReader(proposal.Mutation.Span).MoveNext())
        {
            // The proposal's coordinator may be gone. Like a voter that misses the commit, a replica that misses this is repaired later.
            foreach (var other in voters.Others)
            {
                cluster.Messenger.Send(other, Verb.Mutate, proposal.Mutation.Span, timeout, NoReply.Instance, slot: 0, voters.Placed);
            }
        }

        await CommitAsync(voters, proposal, timeout);
        return true;
    }

    /// <summary>Proposes a no-op in place of a partly accepted proposal. Returns true if the replaced proposal can now never be decided.</summary>
    public Task<bool> AbandonAsync(Voters voters, Ballot ballot, Proposal leftover, TimeSpan timeout)
    {
        var stamp = Next();
        return FinishAsync(voters, ballot, Proposal.Nothing(stamp, IdOf(stamp), voters.Adopt(leftover)), timeout);
    }

    /// <summary>The Paxos commit phase: sends a decided proposal, and waits until a majority has applied it or cannot.</summary>
    public Task<bool> CommitAsync(Voters voters, Proposal proposal, TimeSpan timeout)
    {
        // A replica for which the rows are too old answers Stale, but records the commit.
        var round = new AcceptRound(voters.Count, voters.Majority, static (status, _) => status is ReplyStatus.Ok or ReplyStatus.Stale);
        var body = proposal.ToBytes();
        foreach (var voter in voters.Nodes)
        {
            cluster.Messenger.Send(voter, Verb.PartitionCommit, body, timeout, round, slot: 0);
        }

        return round.Ended;
    }

    /// <summary>Commits by id a proposal that all replicas have accepted. A replica that misses the message learns the outcome later itself.</summary>
    public void CommitAccepted(Voters voters, AcceptedProposal proposal)
    {
        var body = proposal.ToBytes();
        foreach (var voter in voters.Nodes)
        {
            cluster.Messenger.Send(voter, Verb.PartitionCommitAccepted, body, CommitTimeout, NoReply.Instance, slot: 0);
        }
    }

    /// <summary>Randomized exponential backoff after a lost or unanswered round, so that proposers do not collide again.</summary>
    /// <param name="bytes">The size of the proposals at stake. The winner needs the time to send them.</param>
    public Task PauseAsync(Voters voters, int attempt, int bytes)
    {
        double share;
        using (_randomLock.Enter())
        {
            share = random.NextDouble();
        }

        // The winner needs a round trip to a majority for each of its three phases, so one slow link must not lengthen the pause.
        NodeId[] nearest = [.. ToAsk(voters).OrderBy(cluster.Liveness.RoundTripTo).Take(voters.Majority)];
        var first = cluster.Distances.Wait(PauseFirst, trips: 1, nearest);
        var longest = cluster.Distances.Wait(PauseMax, trips: 3, nearest);
        return Task.Delay((new Backoff(first, longest).After(attempt) + TransferTime.Of(bytes)) * share, cluster.Time);
    }

    private TimeSpan FastWait(Voters voters, TimeSpan timeout, int bytes = 0)
    {
        var wait = cluster.Distances.Wait(FastTimeout, trips: 1, voters.Nodes) + TransferTime.Of(bytes);
        return wait < timeout ? wait : timeout;
    }

    /// <summary>
    /// The replicas of a round, at least a majority. A sick one is left out if possible: after a split vote among the others, the round
    /// would wait for it until the request's timeout.
    /// </summary>
    private NodeId[] ToAsk(Voters voters) =>
        !AreAllHealthy(voters) && cluster.Liveness.Preferred(voters.Nodes, voters.Majority) is var preferred && preferred.Count >= voters.Majority
            ? [.. preferred]
            : voters.Nodes;

    /// <summary>The index of the replica that is asked for full rows: this node if it takes part, else the first that does.</summary>
    private int FirstToAsk(Voters voters, NodeId[] asked) =>
        Math.Max(0, Array.IndexOf(voters.Nodes, asked.Contains(cluster.Self) ? cluster.Self : asked.FirstOrDefault()));
}
