using System.Globalization;
using System.Numerics;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>
/// A model checker for Paxos on one partition. It explores a few write attempts, each with its own proposer, whose messages arrive in any
/// order, late, repeatedly or never. Replicas and proposers use the production classes; the model adds only what the handler and the
/// coordinators do around them.
/// </summary>
/// <remarks>
/// A crashed node simply sends nothing more, which the model already covers. A model state is a string, so that it can be a dictionary key.
/// It holds: per replica, its state number and which attempts' writes are in its rows; whether a store was lost; per attempt, its phase,
/// its proposal, the replicas that accepted it, the writes it has read, and the replies to its prepare.
/// </remarks>
/// <param name="replicas">The number of replicas.</param>
/// <param name="attempts">The ballot number of each attempt. Even ballots have a prepare phase; odd (fast) ballots skip it.</param>
internal sealed class PartitionModel(int replicas, params long[] attempts) : ExhaustiveSearch<string>
{
    private const char Asking = '\0';
    private const char Accepting = '\u0001';
    private const char Over = '\u0002';

    /// <summary>The phase of an attempt that has ended: its write stays if it was decided and applied, and none of its messages is in flight.</summary>
    private const char Ended = '\u0003';

    private readonly Numbered<PartitionState> _states = new(PartitionState.Initial);
    private readonly Numbered<Proposal> _proposals = new(TestProposals.New(0, 1, 0));
    private readonly Dictionary<(int, int, char), (char State, bool IsGranted)> _steps = [];
    private readonly Dictionary<string, string?> _judged = [];

    /// <summary>
    /// Whether one replica may lose its store, once. It rejoins after it has the rows and Paxos state of all other replicas, and every
    /// attempt that held its promise has ended.
    /// </summary>
    public bool LosesStore { get; init; }

    /// <summary>A planted bug: the replica that lost its store does not fetch the other replicas' accepted proposals.</summary>
    public bool ForgetsPendingProposals { get; init; }

    /// <summary>Whether to check that any majority can make progress.</summary>
    public bool AsksForProgress { get; init; } = true;

    /// <summary>Whether to check that proposers learn the true outcome of their earlier proposals.</summary>
    public bool AsksForFates { get; init; } = true;

    private int Majority => (replicas / 2) + 1;

    private int Lost => 2 * replicas;

    protected override string Start() => new('\0', At(attempts.Length));

    protected override IEnumerable<Successor> Next(string state) =>
        Steps(state).Select(static step => new Successor(step.Step, step.Next, step.Mistake));

    protected override string? Wrong(string state) => Judge(state);

    /// <summary>
    /// The offset of an attempt's fields in the state string. They are: phase, proposal, acceptors and writes read; then each replica's reply; then
    /// the writes that each reply's rows contain.
    /// </summary>
    private int At(int attempt) => Lost + 1 + (attempt * (4 + (2 * replicas)));

    private IEnumerable<(string Next, string Step, string? Mistake)> Steps(string state)
    {
        for (var slot = 0; slot < replicas; slot++)
        {
            for (var attempt = 0; attempt < attempts.Length; attempt++)
            {
                var at = At(attempt);
                if (state[at] == Asking && state[at + 4 + slot] == '\0')
                {
                    yield return Prepare(state, attempt, slot);
                }
                else if (state[at] == Accepting)
                {
                    yield return Accept(state, attempt, slot);
                }

                if (IsDecided(state, attempt) && (state[at] == Accepting || IsKnown(state, _proposals[state[at + 1]])))
                {
                    yield return Settle(state, attempt, slot);
                }
            }

            if (LosesStore && state[Lost] == '\0')
            {
                yield return (Lose(state, slot), IsTracing ? $"replica {slot} loses its store, and gets back the rows of the others" : "", null);
            }
        }
    }

    private string Lose(string state, int lost)
    {
        var recalled = PartitionState.Recovered([.. Enumerable.Range(0, replicas).Where(slot => slot != lost).Select(slot => _states[state[slot]])]);
        var next = With(state, (lost, _states.NumberOf(ForgetsPendingProposals ? recalled.WithoutPending : recalled)), (Lost, '\u0001')).ToCharArray();
        next[replicas + lost] = (char)Enumerable.Range(0, replicas).Where(slot => slot != lost).Aggregate(0, (all, slot) => all | state[replicas + slot]);
        for (var attempt = 0; attempt < attempts.Length; attempt++)
        {
            var at = At(attempt);
            var bit = state[at] == Accepting ? BitOf(_proposals[state[at + 1]]) : 0;
            var hasBegun = state[at] != Asking || state.AsSpan(at + 4, replicas).ContainsAnyExcept('\0');

            // If all replicas have accepted, the client gets the acknowledgement before any replica has applied the write.
            var isAcknowledged = IsDecided(state, attempt)
                && (FastBallots.IsFast(BallotOf(attempt)) || Enumerable.Range(0, replicas).Count(slot => (state[replicas + slot] & bit) != 0) >= Majority);
            next.AsSpan(at + 4, 2 * replicas).Clear();
            (next[at], next[at + 2]) = (isAcknowledged ? Ended : hasBegun ? Over : Asking, isAcknowledged ? state[at + 2] : '\0');
        }

        return new string(next);
    }

    private bool IsKnown(string state, Proposal proposal) => Enumerable.Range(0, replicas).Any(slot => _states[state[slot]].Committed?.Id == proposal.Id);

    private (string, string, string?) Prepare(string state, int attempt, int slot)
    {
        var ballot = BallotOf(attempt);
        if (FastBallots.IsFast(ballot))
        {
            return Look(state, attempt, slot);
        }

        var (after, isGranted) = Step(0, attempt, state, slot, was => was.Prepare(ballot));
        var next = state.ToCharArray();
        next[slot] = after;
        next[At(attempt) + 4 + slot] = (char)(1 + (after * 2) + (isGranted ? 1 : 0));
        next[At(attempt) + 4 + replicas + slot] = state[replicas + slot];
        var mistake = Conclude(next, attempt);
        return (new string(next), IsTracing ? $"replica {slot} is asked for ballot {ballot.Round}, and {(isGranted ? "answers" : "refuses")}" : "", mistake);
    }

    /// <summary>Starts an attempt with a fast ballot, which reads from a single replica instead of running the prepare phase.</summary>
    private (string, string, string?) Look(string state, int attempt, int slot)
    {
        var (at, seen) = (At(attempt), _states[state[slot]]);
        var proposal = _proposals.NumberOf(TestProposals.New(seen.CommittedStamp, Math.Max(seen.CommittedStamp, BallotOf(attempt).Round) + 1, attempt + 1));
        var next = seen.HasPending ? With(state, (at, Over)) : With(state, (at, Accepting), (at + 1, proposal), (at + 3, state[replicas + slot]));
        return (next, IsTracing ? $"replica {slot} alone is asked for ballot {BallotOf(attempt).Round}" : "", null);
    }

    /// <summary>Applies the proposer's decision on the replies so far. Returns a violation, or null.</summary>
    private string? Conclude(char[] state, int attempt)
    {
        var at = At(attempt);
        var replies = Enumerable.Range(0, replicas).Where(slot => state[at + 4 + slot] > '\0').Select(slot => (Slot: slot, Reply: ReplyOf(state, at, slot))).ToList();
        var tally = new PromiseTally(replicas);
        var outcome = PromiseOutcome.Pending;
        replies.ForEach(one => outcome = tally.Add(one.Slot, one.Reply));
        if (outcome == PromiseOutcome.Pending)
        {
            return null;
        }

        var ballot = BallotOf(attempt);
        var read = tally.Granted.Aggregate(0, (all, one) => all | state[at + 4 + replicas + one.Slot]);
        Array.Clear(state, at + 4, 2 * replicas);
        state[at] = Over;
        if (outcome == PromiseOutcome.Clear)
        {
            var after = tally.Newest?.Stamp ?? 0;
            (state[at], state[at + 3]) = (Accepting, (char)read);
            state[at + 1] = _proposals.NumberOf(TestProposals.New(after, Math.Max(tally.HighestRound, ballot.Round) + 1, attempt + 1));
            return AsksForFates ? FalseFate(new string(state), tally, after) : null;
        }

        if (outcome == PromiseOutcome.HasPending)
        {
            (state[at], state[at + 1]) = (Accepting, _proposals.NumberOf(tally.Pending!));
        }

        return null;
    }

    private PartitionReply ReplyOf(char[] state, int at, int slot) =>
        new(((state[at + 4 + slot] - 1) & 1) != 0, new(_states[(state[at + 4 + slot] - 1) / 2]), default);

    /// <summary>Checks that a proposer whose proposal was superseded learns correctly whether it was decided or lost.</summary>
    private string? FalseFate(string state, PromiseTally tally, long after)
    {
        var decided = DecidedBits(state);
        for (var tried = 0; tried < attempts.Length; tried++)
        {
            var proposal = _proposals[state[At(tried) + 1]];
            if (state[At(tried)] != Accepting || proposal.After == after)
            {
                continue;
            }

            var fate = tally.Granted.Select(one => one.State.HasDecided(proposal.Id, proposal.After)).FirstOrDefault(static known => known is not null);
            if (fate is { } told && told != ((decided & BitOf(proposal)) != 0))
            {
                return $"{Name(proposal)} is {(told ? "not " : "")}decided, and its proposer takes it for {(told ? "decided" : "lost")}";
            }
        }

        return null;
    }

    private (string, string, string?) Accept(string state, int attempt, int slot)
    {
        var (at, ballot) = (At(attempt), BallotOf(attempt));
        var proposal = _proposals[state[at + 1]];
        var (after, isGranted) = Step(1 + state[at + 1], attempt, state, slot, was => was.Accept(ballot, proposal));
        var next = With(state, (slot, after), (at + 2, (char)(state[at + 2] | (isGranted ? 1 << slot : 0))));
        return (next, IsTracing ? $"replica {slot} accepts {Name(proposal)} in ballot {ballot.Round}" : "", null);
    }

    private (string, string, string?) Settle(string state, int attempt, int slot)
    {
        var number = state[At(attempt) + 1];
        var (proposal, isFast) = (_proposals[number], FastBallots.IsFast(BallotOf(attempt)));
        var key = (-1 - number, isFast ? 1 : 0, state[slot]);
        if (!_steps.TryGetValue(key, out var result))
        {
            _steps.Add(key, result = (_states.NumberOf(_states[state[slot]].Commit(proposal, isAcceptedByAll: isFast)), true));
        }

        // The commit of a proposal that all replicas accepted carries only its id. A replica that no longer holds the proposal cannot apply its write.
        var rows = replicas + slot;
        var learned = isFast && _states[state[slot]].Pending?.Id != proposal.Id ? 0 : BitOf(proposal);
        return (With(state, (slot, result.State), (rows, (char)(state[rows] | learned))), IsTracing ? $"replica {slot} learns that {Name(proposal)} is decided" : "", null);
    }

    /// <summary>Returns the first violation in a state, or null if there is none.</summary>
    private string? Judge(string state)
    {
        var bits = 0;
        for (var one = 0; one < attempts.Length; one++)
        {
            if (!IsDecided(state, one))
            {
                continue;
            }

            var proposal = _proposals[state[At(one) + 1]];
            bits |= BitOf(proposal);
            for (var other = 0; other < one; other++)
            {
                if (IsDecided(state, other) && _proposals[state[At(other) + 1]] is var rival && rival.Id != proposal.Id && !HasRead(state, proposal, rival) && !HasRead(state, rival, proposal))
                {
                    return $"{Name(proposal)} and {Name(rival)} are both decided, and neither has read the other";
                }
            }
        }

        var key = $"{(char)bits}{state[..Lost]}";
        if (!_judged.TryGetValue(key, out var wrong))
        {
            _judged.Add(key, wrong = JudgeReads(state, bits) ?? (AsksForProgress ? JudgeProgress(state) : null));
        }

        return wrong;
    }

    private bool HasRead(string state, Proposal reader, Proposal written) => (state[At(BitOperations.Log2((uint)BitOf(reader))) + 3] & BitOf(written)) != 0;

    /// <summary>Checks that if a majority reports no pending proposal, a read of any majority finds every decided write.</summary>
    private string? JudgeReads(string state, int decided)
    {
        foreach (var asked in Majorities())
        {
            var tally = new PromiseTally(replicas);
            var outcome = PromiseOutcome.Pending;
            asked.ForEach(slot => outcome = tally.Add(slot, new PartitionReply(true, new(_states[state[slot]]), default)));
            if (outcome == PromiseOutcome.Clear && Majorities().Find(read => (decided & ~read.Aggregate(0, (all, slot) => all | state[replicas + slot])) != 0) is { } blind)
            {
                return $"replicas {string.Join(", ", asked)} have nothing in doubt, and {string.Join(", ", blind)} lack what is decided";
            }
        }

        return null;
    }

    /// <summary>Checks that an uncontended proposer can reach the next proposal with any majority.</summary>
    private string? JudgeProgress(string state) =>
        Majorities().Find(alive => !CanGoOn(state, alive)) is { } stuck ? $"replicas {string.Join(", ", stuck)} alone come to no end" : null;

    private bool CanGoOn(string state, List<int> alive)
    {
        var now = Enumerable.Range(0, replicas).Select(slot => _states[state[slot]]).ToArray();
        for (var round = 1_000; round < 1_016; round += 2)
        {
            var ballot = new Ballot(round, NodeOf(99));
            var tally = new PromiseTally(replicas);
            var outcome = PromiseOutcome.Pending;
            foreach (var slot in alive)
            {
                (now[slot], var isGranted) = now[slot].Prepare(ballot);
                outcome = tally.Add(slot, new PartitionReply(isGranted, new(now[slot]), default));
            }

            if (outcome == PromiseOutcome.Clear)
            {
                return true;
            }

            var proposal = outcome == PromiseOutcome.Behind ? tally.Newest! : tally.Pending!;
            var accepted = 0;
            foreach (var slot in alive)
            {
                (now[slot], var isGranted) = outcome == PromiseOutcome.HasPending ? now[slot].Accept(ballot, proposal) : (now[slot], true);
                accepted += isGranted ? 1 : 0;
            }

            foreach (var slot in accepted == alive.Count ? alive : [])
            {
                now[slot] = now[slot].Commit(proposal);
            }
        }

        return false;
    }

    private List<List<int>> Majorities() =>
        [.. Enumerable.Range(0, 1 << replicas).Where(set => BitOperations.PopCount((uint)set) == Majority)
            .Select(set => Enumerable.Range(0, replicas).Where(slot => (set & (1 << slot)) != 0).ToList())];

    private bool IsDecided(string state, int attempt) =>
        BitOperations.PopCount(state[At(attempt) + 2]) >= (FastBallots.IsFast(BallotOf(attempt)) ? replicas : Majority);

    private int DecidedBits(string state) => Enumerable.Range(0, attempts.Length).Where(attempt => IsDecided(state, attempt))
        .Aggregate(0, (all, attempt) => all | BitOf(_proposals[state[At(attempt) + 1]]));

    /// <summary>The bit of the attempt that created the proposal.</summary>
    private static int BitOf(Proposal proposal) => 1 << (RequestOf(proposal) - 1);

    private static int RequestOf(Proposal proposal)
    {
        Span<byte> id = stackalloc byte[16];
        return proposal.Id.TryWriteBytes(id) ? id[0] : 0;
    }

    /// <summary>Applies a step to a replica's state, and memoizes the result.</summary>
    private (char State, bool IsGranted) Step(int kind, int attempt, string state, int slot, Func<PartitionState, (PartitionState, bool)> step)
    {
        var number = state[slot];
        if (!_steps.TryGetValue((kind, attempt, number), out var result))
        {
            var (after, isGranted) = step(_states[number]);
            _steps.Add((kind, attempt, number), result = (_states.NumberOf(after), isGranted));
        }

        return result;
    }

    private Ballot BallotOf(int attempt) => new(attempts[attempt], NodeOf(attempt + 1));

    private static NodeId NodeOf(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private static string Name(Proposal proposal) => string.Create(CultureInfo.InvariantCulture, $"decree {RequestOf(proposal)} ({proposal.Stamp} after {proposal.After})");

    private static string With(string state, params ReadOnlySpan<(int At, char Value)> changes)
    {
        var next = state.ToCharArray();
        foreach (var (at, value) in changes)
        {
            next[at] = value;
        }

        return new string(next);
    }
}
