using System.Buffers;
using System.Collections.Immutable;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>
/// One order of a partition on a replica: the last proposal known to be decided, and the promise and accepted value for the next.
/// Immutable: each step returns a new state, which must be durable before a reply is sent.
/// </summary>
/// <remarks>
/// Each proposal is decided by its own single-decree Paxos instance (<see cref="Paxos.Acceptor"/>), identified by its predecessor.
/// Invariant: a replica accepts a proposal only after applying the previous one. So a majority stores each decided write before the next is
/// decided, and a majority read finds all of them except perhaps the last. Promises carry over between instances and only rise.
/// </remarks>
/// <param name="Next">
/// The acceptor state for the next proposal. Its value is an encoded <see cref="Proposal"/>.
/// Invariant: an accepted proposal directly follows <paramref name="Committed"/>. A newer commit clears it, and keeps the promise.
/// </param>
/// <param name="Committed">
/// The last proposal known to be decided, already applied here; null if none. Its mutation is emptied if all replicas accepted it, since
/// none will need it.
/// </param>
/// <param name="Earlier">The ids of <paramref name="Committed"/> and its predecessors, newest first.</param>
public sealed record PartitionState(AcceptorState Next, Proposal? Committed, ImmutableArray<ProposalName> Earlier) : IWritable
{
    private const byte Version = 2;

    /// <summary>How long a proposal's id is kept, in microseconds counted back from the latest commit. No proposer asks about older ids.</summary>
    private const long RememberedFor = 60_000_000;

    /// <summary>How many committed proposal ids are kept. After this many later commits, a proposer can no longer learn its outcome.</summary>
    private const int EarlierMax = 32;

    public static PartitionState Initial { get; } = new(AcceptorState.Initial, null, []);

    /// <summary>The newest write timestamp of any decided proposal, in microseconds. The next proposal writes above it.</summary>
    /// <remarks>Invariant: no prepare, accept or commit lowers it.</remarks>
    public long Written { get; private init; }

    /// <summary>The sequence number of the last proposal known to be decided; 0 if there is none.</summary>
    /// <remarks>Invariant: no prepare, accept or commit lowers it. It may skip proposals that this replica has missed.</remarks>
    public long CommittedStamp => Committed?.Stamp ?? 0;

    /// <summary>The pending proposal, which was accepted and may have been decided; null if there is none.</summary>
    public Proposal? Pending => HasPending ? Proposal.Read(Next.Value) : null;

    public bool HasPending => Next.Accepted != Ballot.None;

    /// <summary>The highest ballot round or proposal sequence number that is known here.</summary>
    public long HighestRound => Math.Max(Next.Promised.Round, Math.Max(CommittedStamp, Pending?.Stamp ?? 0));

    /// <summary>A copy that retains the promise but has no accepted proposal.</summary>
    public PartitionState WithoutPending => HasPending ? this with { Next = new AcceptorState(Next.Promised, Ballot.None, default) } : this;

    /// <summary>A copy that retains only the promise and the newest timestamp.</summary>
    public PartitionState WithoutProposals => WithoutPending with { Committed = null, Earlier = [] };

    /// <summary>The combined size, in bytes, of the accepted value and the last committed mutation.</summary>
    public int ValueBytes => Next.Value.Length + (Committed?.Mutation.Length ?? 0);

    /// <summary>Phase 1b: promises to reject lower ballots.</summary>
    public (PartitionState State, bool IsGranted) Prepare(Ballot ballot)
    {
        var (next, reply) = Acceptor.Prepare(Next, ballot);
        return (reply.Granted ? this with { Next = next } : this, reply.Granted);
    }

    /// <summary>
    /// Phase 2b: accepts the proposal, unless a higher ballot was promised, the proposal does not follow the last commit known here, or it
    /// has a fast ballot while another proposal is pending.
    /// </summary>
    public (PartitionState State, bool IsGranted) Accept(Ballot ballot, Proposal proposal)
    {
        if (proposal.After != CommittedStamp || (FastBallots.IsFast(ballot) && HasPending))
        {
            return (this, false);
        }

        var (next, reply) = Acceptor.Accept(Next, ballot, proposal.ToBytes());
        return (reply.Granted ? this with { Next = next } : this, reply.Granted);
    }

    /// <summary>Commits a decided proposal. If it is older than the last known commit, only its id is recorded.</summary>
    /// <param name="isAcceptedByAll">Whether every replica accepted the proposal, and so has its mutation.</param>
    public PartitionState Commit(Proposal proposal, bool isAcceptedByAll = false)
    {
        var isLate = proposal.Stamp <= CommittedStamp;
        if (isLate && HasCommitted(proposal.Id))
        {
            return this;
        }

        if (isLate)
        {
            return this with { Earlier = WithName(proposal) };
        }

        return new PartitionState(new AcceptorState(Next.Promised, Ballot.None, default), isAcceptedByAll ? proposal.WithoutEntries() : proposal, WithName(proposal))
        {
            Written = Math.Max(Written, NewestTimestamp.OfMutation(proposal.Mutation.Span).Microseconds),
        };
    }

    /// <summary>Returns a state that has promised at least this ballot.</summary>
    public PartitionState WithPromise(Ballot ballot) => Prepare(ballot).State;

    /// <summary>Returns a state that also has another order's promise, and knows the outcomes of its proposals.</summary>
    public PartitionState Absorbing(PartitionState other)
    {
        var names = Earlier.Union(other.Earlier).OrderByDescending(static name => name.After).ToList();

        // Names with the same predecessor stay or go together: one alone would say that the other was not decided.
        var kept = names.Count <= EarlierMax ? names : names.FindAll(name => name.After > names[EarlierMax].After);
        return WithPromise(other.Next.Promised) with { Earlier = [.. kept], Written = Math.Max(Written, other.Written) };
    }

    /// <summary>Returns a copy with the given proposal as the accepted value.</summary>
    public PartitionState WithPending(Ballot accepted, ReadOnlyMemory<byte> proposal) =>
        this with { Next = new AcceptorState(accepted > Next.Promised ? accepted : Next.Promised, accepted, proposal) };

    /// <summary>Rebuilds lost Paxos state from the other replicas: the latest commit, the highest promise, and any pending proposal that this replica may also
    /// have accepted. Without that proposal, this replica could make an acknowledged fast-path write appear undecided.</summary>
    /// <param name="others">The states of the other replicas; empty if none is left.</param>
    /// <param name="present">How many of the first states are from replicas that get fast ballots, which future replicas do not.</param>
    public static PartitionState Recovered(IReadOnlyList<PartitionState> others, int present = int.MaxValue)
    {
        if (others.MaxBy(static state => state.CommittedStamp) is not { } newest)
        {
            return Initial;
        }

        var recalled = new PartitionState(new AcceptorState(others.Max(static state => state.Next.Promised), Ballot.None, default), newest.Committed, newest.Earlier)
        {
            Written = others.Max(static state => state.Written),
        };

        // Ignore the pending proposal of a replica that lacks the latest commit: that Paxos instance is already decided.
        List<PartitionState> current = [.. others.Select(state => state.CommittedStamp == newest.CommittedStamp ? state : state.WithoutPending)];
        return FastBallots.Pending(current, [.. current.Take(present)]) is { } pending
            ? recalled.WithPending(pending.Next.Accepted, pending.Next.Value)
            : recalled;
    }

    /// <summary>
    /// Brings a state that may be outdated up to one that was <see cref="Recovered"/>: the later commit, the higher promise, and the
    /// pending proposal that a proposer would choose. It keeps what only this replica knows, which with one copy is everything.
    /// </summary>
    public PartitionState Merged(PartitionState recalled)
    {
        var isRecalledLater = recalled.CommittedStamp == CommittedStamp
            ? Rank(recalled).CompareTo(Rank(this)) > 0
            : recalled.CommittedStamp > CommittedStamp;
        return isRecalledLater ? recalled.Absorbing(this) : Absorbing(recalled);

        // An ordinary ballot comes before any fast one. A replica accepts only one fast ballot after a commit, so its own one stays.
        static (int, Ballot) Rank(PartitionState state) => !state.HasPending ? (0, Ballot.None)
            : FastBallots.IsFast(state.Next.Accepted) ? (1, Ballot.None)
            : (2, state.Next.Accepted);
    }

    /// <summary>Whether the proposal is among the recent commits known here.</summary>
    public bool HasCommitted(Guid id)
    {
        foreach (var name in Earlier)
        {
            if (name.Id == id)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the request's proposal was decided after <paramref name="after"/>; null if no longer known.</summary>
    public bool? HasDecided(Guid request, long after)
    {
        if (HasCommitted(request))
        {
            return true;
        }

        return Earlier.Any(name => name.After == after) ? false : null;
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Version);
        Next.Promised.Write(destination);
        Next.Accepted.Write(destination);
        destination.WriteBlock(Next.Value.Span);
        destination.WriteVariable((uint)(Committed?.Bytes ?? 0));
        Committed?.Write(destination);
        destination.WriteVariable((uint)Earlier.Length);
        foreach (var name in Earlier)
        {
            destination.WriteInt64(name.After);
            destination.WriteGuid(name.Id);
        }

        destination.WriteInt64(Written);
    }

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Write"/>.</exception>
    public static PartitionState Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        if (reader.ReadByte() is var version && version is not (1 or Version))
        {
            throw new MalformedDataException($"state of a partition's agreement: version {version} is not known");
        }

        var promised = Ballot.Read(ref reader);
        var accepted = Ballot.Read(ref reader);
        var value = reader.ReadBlock(Proposal.BytesMax, "accepted proposal").ToArray();
        var settled = reader.ReadBlock(Proposal.BytesMax, "committed proposal").ToArray();
        var earlier = new ProposalName[reader.ReadCount(EarlierMax, "names of proposals")];
        for (var i = 0; i < earlier.Length; i++)
        {
            earlier[i] = new ProposalName(reader.ReadInt64(), reader.ReadGuid());
        }

        var last = settled.Length == 0 ? null : Proposal.Read(settled);
        var written = version == Version ? reader.ReadInt64() : last is null ? 0 : NewestTimestamp.OfMutation(last.Mutation.Span).Microseconds;
        reader.ExpectEnd("the state of a partition's agreement");
        return new PartitionState(new AcceptorState(promised, accepted, value), last, [.. earlier]) { Written = written };
    }

    private ImmutableArray<ProposalName> WithName(Proposal proposal)
    {
        var place = 0;
        while (place < Earlier.Length && Earlier[place].After > proposal.After)
        {
            place++;
        }

        // Always keep the two newest ids: the older one's proposer may still ask for its outcome, however long before the newest it was committed.
        var names = Earlier.Insert(place, new ProposalName(proposal.After, proposal.Id));
        var kept = Math.Min(2, names.Length);
        var newest = Math.Max(proposal.Stamp, CommittedStamp);
        while (kept < names.Length && kept < EarlierMax && newest - names[kept - 1].After <= RememberedFor)
        {
            kept++;
        }

        return names[..kept];
    }
}

/// <summary>Identifies a proposal.</summary>
/// <param name="After">The sequence number of the previous proposal.</param>
/// <param name="Id">The id of the originating request.</param>
public readonly record struct ProposalName(long After, Guid Id);
