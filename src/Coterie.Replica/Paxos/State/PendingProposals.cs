using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Membership;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Replica.Paxos;

/// <summary>Tracks partitions with a pending Paxos proposal: one that this replica accepted without learning the outcome. Such a proposal may already be
/// committed and acknowledged to a client, so reads of the partition wait for the outcome. The wait is brief, unless the proposer is gone and another node must
/// finish the proposal (<see cref="Awaited"/>).</summary>
public sealed class PendingProposals : IDisposable
{
    /// <summary>The time that a proposer gets for its commit, beside round trips. Waiting work is checked at this interval.</summary>
    private static readonly TimeSpan CommitTime = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan HeldFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly TrackedLock _lock = new();
    private readonly Dictionary<(StorageId Table, Token Token), PendingProposal> _pendingProposals = [];
    private volatile bool _isEmpty = true;
    private int _held;

    public PendingProposals(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(static pendingProposals => ((PendingProposals)pendingProposals!).CheckWaiters(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Raised when a read has waited unusually long for the outcome of a pending proposal.</summary>
    public event Action? Awaited;

    /// <summary>Whether enough of a partition's replicas are up to resolve a pending proposal. If not, reads return the local data without waiting. That is
    /// safe, since a read that must see every write would fail for lack of replicas anyway.</summary>
    /// <remarks>The arguments are the partition, and whether the proposal is local to this data centre.</remarks>
    public Func<ReadOnlyMemory<byte>, bool, bool> HasMajority { get; set; } = static (_, _) => true;

    /// <summary>The distance to the proposers; null if there is no network.</summary>
    public Distances? Distances { get; init; }

    /// <summary>True if no proposal is pending. Checked on every read.</summary>
    public bool IsEmpty => _isEmpty;

    public void Dispose() => _timer.Dispose();

    /// <param name="partition">The partition's data key prefix.</param>
    /// <param name="proposal">The accepted proposal, encoded.</param>
    internal void Add(ReadOnlyMemory<byte> partition, ReadOnlyMemory<byte> proposal)
    {
        using (_lock.Enter())
        {
            if (!_pendingProposals.TryGetValue(NameOf(partition.Span), out var pending))
            {
                _pendingProposals.Add(NameOf(partition.Span), pending = new PendingProposal());
            }

            var accepted = new Accepted(partition, proposal, _time.GetTimestamp());
            foreach (var earlier in pending.Partitions)
            {
                accepted = earlier.Is(partition) && earlier.HasWriteOf(accepted) ? accepted with { First = earlier.First } : accepted;
            }

            pending.Partitions.RemoveAll(one => one.Is(partition) && one.IsLocal == accepted.IsLocal);
            pending.Partitions.Add(accepted);
            _isEmpty = false;
        }
    }

    /// <summary>Removes a partition's proposals that are no longer pending in its state, and resumes waiting work.</summary>
    internal void RemoveEnded(ReadOnlyMemory<byte> partition, PartitionOrders state)
    {
        List<Held> free;
        using (_lock.Enter())
        {
            if (!_pendingProposals.TryGetValue(NameOf(partition.Span), out var pending)
                || pending.Partitions.RemoveAll(one => one.Is(partition) && state.PendingOf(one.IsLocal) is null) == 0
                || pending.Partitions.Count > 0)
            {
                return;
            }

            free = End(NameOf(partition.Span));
        }

        free.ForEach(static held => held.Work.Resume());
    }

    /// <summary>Whether a proposal is pending at this token.</summary>
    internal bool Contains(StorageId table, Token token)
    {
        using (_lock.Enter())
        {
            return _pendingProposals.ContainsKey((table, token));
        }
    }

    /// <summary>Parks a read that covers a pending proposal, to be resumed or failed later. Returns false if it covers none.</summary>
    internal bool TryHold(in ReadCommandReader command, IProposalWaiter read)
    {
        using (_lock.Enter())
        {
            if (command.IsSingle)
            {
                return _pendingProposals.TryGetValue((command.Table, command.Token), out var pending) && Hold([pending], read);
            }

            var (table, first, last) = (command.Table, command.Token, command.EndToken);
            var found = _pendingProposals.Where(one => one.Key.Table == table && one.Key.Token.Value >= first.Value && one.Key.Token.Value <= last.Value).Select(static one => one.Value).ToList();
            return found.Count > 0 && Hold(found, read);
        }
    }

    /// <summary>Parks a Paxos step briefly behind the partition's pending proposal. Returns false if there is none.</summary>
    internal bool TryHold(ReadOnlySpan<byte> partition, IProposalWaiter step)
    {
        using (_lock.Enter())
        {
            return _pendingProposals.TryGetValue(NameOf(partition), out var pending) && Hold([pending], step);
        }
    }

    /// <summary>Discards the pending proposals of dropped tables, and of ranges that moved to other nodes.</summary>
    /// <returns>The partitions whose proposals were discarded.</returns>
    internal List<ReadOnlyMemory<byte>> Forget(Func<StorageId, Token, bool> isThere)
    {
        var forgotten = new List<ReadOnlyMemory<byte>>();
        var free = new List<Held>();
        using (_lock.Enter())
        {
            foreach (var (name, pending) in _pendingProposals.Where(one => !isThere(one.Key.Table, one.Key.Token)).ToList())
            {
                forgotten.AddRange(pending.Partitions.Select(static one => one.Key));
                free.AddRange(End(name));
            }
        }

        free.ForEach(static held => held.Work.Resume());
        return forgotten;
    }

    /// <summary>The creation time of the table's oldest pending proposal; null if there is none. A proposal that stays pending for long although a majority is
    /// up is ignored, since those replicas may have lost writes and need an exchange, which the proposal would otherwise hold up.</summary>
    public CreationTime? OldestOf(StorageId table) => Oldest((of, pending) => of == table && !IsStuck(pending));

    /// <summary>The creation time of the oldest pending proposal, stuck or not, in Unix milliseconds.</summary>
    public long OldestCreated() => Oldest(static (_, _) => true)?.Milliseconds ?? long.MaxValue;

    private CreationTime? Oldest(Func<StorageId, PendingProposal, bool> counts)
    {
        if (_isEmpty)
        {
            return null;
        }

        using (_lock.Enter())
        {
            var formed = _pendingProposals.Where(one => counts(one.Key.Table, one.Value)).SelectMany(static one => one.Value.Partitions)
                .Select(static one => new MutationReader(Proposal.Read(one.Value).Mutation.Span).Created).ToList();
            return formed.Count == 0 ? null : formed.Min();
        }
    }

    /// <summary>Returns the tokens whose proposals were pending at the given time (<see cref="TimeProvider.GetTimestamp"/>) and still are. This replica's rows
    /// at those tokens may lack an acknowledged write.</summary>
    /// <param name="isOfDatacenter">Leaves out proposals at SERIAL that cannot end, as when the other data centres are cut off.</param>
    public IReadOnlyList<(StorageId Table, Token Token)> PendingSince(long moment, bool isOfDatacenter)
    {
        if (_isEmpty)
        {
            return [];
        }

        using (_lock.Enter())
        {
            return [.. _pendingProposals.Where(one => one.Value.Partitions.Exists(Counts)).Select(static one => one.Key)];
        }

        bool Counts(Accepted accepted) =>
            accepted.First <= moment && (!isOfDatacenter || accepted.IsLocal || HasMajority(accepted.Key, false));
    }

    /// <summary>Returns the pending proposals that block a read or have reached the given age, oldest first.</summary>
    internal List<PendingPartition> Overdue(TimeSpan age, int most)
    {
        using (_lock.Enter())
        {
            return [.. _pendingProposals.Values
                .SelectMany(pending => pending.Partitions.Where(HasHadTime).Select(one => new PendingPartition(
                    one.Key, one.IsLocal, pending.IsAwaited ? TimeSpan.MaxValue : _time.GetElapsedTime(one.Since))))
                .Where(one => one.Age >= age)
                .OrderByDescending(static one => one.Age)
                .Take(most)];
        }
    }

    /// <summary>Whether the proposer has had time to send the proposal. Taking it over sooner would send it again.</summary>
    private bool HasHadTime(Accepted accepted) => _time.GetElapsedTime(accepted.Since) >= TransferTime.Of(accepted.Value.Length);

    private bool CanEnd(PendingProposal pending) => pending.Partitions.Exists(one => HasMajority(one.Key, one.IsLocal));

    private bool IsStuck(PendingProposal pending)
    {
        if (!CanEnd(pending))
        {
            pending.CanEndSince = null;
            return false;
        }

        pending.CanEndSince ??= _time.GetTimestamp();
        return _time.GetElapsedTime(pending.CanEndSince.Value) > StuckAfter;
    }

    private static (StorageId Table, Token Token) NameOf(ReadOnlySpan<byte> partition) => (DataKey.TableOf(partition), DataKey.TokenOf(partition));

    private bool Hold(List<PendingProposal> pendingProposals, IProposalWaiter work)
    {
        var held = new Held(work, pendingProposals.Count, _time.GetTimestamp());
        pendingProposals.ForEach(pending => pending.Waiting.Add(held));
        if (_held++ == 0)
        {
            _timer.Change(CommitTime, Timeout.InfiniteTimeSpan);
        }

        return true;
    }

    /// <returns>The parked reads and Paxos steps that can resume, because they wait for no other proposal.</returns>
    private List<Held> End((StorageId Table, Token Token) name)
    {
        _pendingProposals.Remove(name, out var pending);
        _isEmpty = _pendingProposals.Count == 0;
        return [.. pending!.Waiting.Where(held => --held.Left == 0 && End(held))];
    }

    /// <summary>Marks a parked read or Paxos step as released. Returns false if it was already released.</summary>
    private bool End(Held held)
    {
        if (held.HasEnded)
        {
            return false;
        }

        held.HasEnded = true;
        _held--;
        return true;
    }

    private void CheckWaiters()
    {
        // A commit follows its accept after one round trip, or after three if the fast path fails.
        var maxWait = Distances?.Wait(CommitTime, trips: 3) ?? CommitTime;
        var (free, hopeless, isAwaited) = (new List<Held>(), new List<Held>(), false);
        using (_lock.Enter())
        {
            foreach (var pending in _pendingProposals.Values.Where(static pending => pending.Waiting.Count > 0))
            {
                var late = pending.Waiting.FindAll(held => !held.HasEnded && _time.GetElapsedTime(held.Since) >= maxWait);
                var canEnd = late.Count > 0 && CanEnd(pending);
                free.AddRange(late.Where(held => (held.Work.ResumesOnTimeout || !canEnd) && End(held)));
                hopeless.AddRange(late.Where(held => _time.GetElapsedTime(held.Since) >= HeldFor && End(held)));
                pending.Waiting.RemoveAll(static held => held.HasEnded);
                pending.IsAwaited |= canEnd && late.Exists(static held => !held.HasEnded);
                isAwaited |= pending.IsAwaited;
            }

            if (_held > 0)
            {
                _timer.Change(CommitTime, Timeout.InfiniteTimeSpan);
            }
        }

        free.ForEach(static held => held.Work.Resume());
        hopeless.ForEach(static held => held.Work.GiveUp());
        if (isAwaited)
        {
            LockOrder.CheckNoneHeld();
            Awaited?.Invoke();
        }
    }

    private readonly record struct Accepted(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, long Since)
    {
        /// <summary>When the write was first accepted. A node that finishes it has it accepted again, under a new ballot.</summary>
        public long First { get; init; } = Since;

        public bool IsLocal => Proposal.IsLocalOf(Value.Span);

        public bool HasWriteOf(Accepted other) =>
            Proposal.Read(Value).Mutation.Span.SequenceEqual(Proposal.Read(other.Value).Mutation.Span);

        public bool Is(ReadOnlyMemory<byte> partition) => Key.Span.SequenceEqual(partition.Span);
    }

    /// <summary>The pending proposals at one token. Each partition has at most one for each serial level.</summary>
    private sealed class PendingProposal
    {
        public List<Accepted> Partitions { get; } = [];

        public List<Held> Waiting { get; } = [];

        public bool IsAwaited { get; set; }

        /// <summary>The time since which a majority of the replicas has been up, as checked by <see cref="OldestOf"/>; null if no majority was up.</summary>
        public long? CanEndSince { get; set; }
    }

    /// <param name="left">The number of pending proposals that the work waits for.</param>
    private sealed class Held(IProposalWaiter work, int left, long since)
    {
        public IProposalWaiter Work => work;

        public int Left { get; set; } = left;

        public long Since => since;

        public bool HasEnded { get; set; }
    }
}

/// <summary>A read or Paxos step that waits for the outcome of a pending proposal.</summary>
internal interface IProposalWaiter
{
    /// <summary>True if the work resumes after a short timeout even if the proposal is still pending.</summary>
    bool ResumesOnTimeout { get; }

    void Resume();

    void GiveUp();
}
