using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Replica.Paxos;

/// <summary>
/// Partitions in which this replica has accepted a decree and has not heard what became of it. It may be decided, and its client may have been told: so nobody reads such a partition here before its end is
/// known. That takes a moment, or, if whoever proposed it is gone, until another has brought it to its end (<see cref="Awaited"/>).
/// </summary>
public sealed class Doubts : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan HeldFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly TrackedLock _lock = new();
    private readonly Dictionary<(StorageId Table, Token Token), Doubt> _doubts = [];
    private volatile bool _isEmpty = true;
    private int _held;

    public Doubts(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(static doubts => ((Doubts)doubts!).Look(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Somebody has waited for the end of one for longer than it takes.</summary>
    public event Action? Awaited;

    /// <summary>
    /// Whether so many replicas of a partition are up that its end can be found out. Otherwise reads get what there is: none that must find everything has enough replicas either.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, bool> HasMajority { get; set; } = static _ => true;

    /// <summary>Asked for each read.</summary>
    public bool IsEmpty => _isEmpty;

    public void Dispose() => _timer.Dispose();

    /// <param name="partition">As keys of its data begin.</param>
    /// <param name="decree">What was accepted.</param>
    internal void Add(ReadOnlyMemory<byte> partition, ReadOnlyMemory<byte> decree)
    {
        using (_lock.Enter())
        {
            if (!_doubts.TryGetValue(NameOf(partition.Span), out var doubt))
            {
                _doubts.Add(NameOf(partition.Span), doubt = new Doubt());
            }

            doubt.Partitions.RemoveAll(one => one.Key.Span.SequenceEqual(partition.Span));
            doubt.Partitions.Add(new Accepted(partition, decree, _time.GetTimestamp()));
            _isEmpty = false;
        }
    }

    /// <summary>Its end is known, and what follows from it can be read.</summary>
    internal void Remove(ReadOnlyMemory<byte> partition)
    {
        List<Held> free;
        using (_lock.Enter())
        {
            if (!_doubts.TryGetValue(NameOf(partition.Span), out var doubt) || doubt.Partitions.RemoveAll(one => one.Key.Span.SequenceEqual(partition.Span)) == 0 || doubt.Partitions.Count > 0)
            {
                return;
            }

            free = End(NameOf(partition.Span));
        }

        free.ForEach(static held => held.Work.Resume());
    }

    /// <summary>False: nothing that it reads is in doubt. Else it goes on, or fails, by itself.</summary>
    internal bool TryHold(in ReadCommandReader command, IHeld read)
    {
        using (_lock.Enter())
        {
            if (command.IsSingle)
            {
                return _doubts.TryGetValue((command.Table, command.Token), out var doubt) && Hold([doubt], read);
            }

            var (table, first, last) = (command.Table, command.Token, command.EndToken);
            var found = _doubts.Where(one => one.Key.Table == table && one.Key.Token.Value >= first.Value && one.Key.Token.Value <= last.Value).Select(static one => one.Value).ToList();
            return found.Count > 0 && Hold(found, read);
        }
    }

    /// <summary>The same for a step of an agreement, which goes on after a moment in any case.</summary>
    internal bool TryHold(ReadOnlySpan<byte> partition, IHeld step)
    {
        using (_lock.Enter())
        {
            return _doubts.TryGetValue(NameOf(partition), out var doubt) && Hold([doubt], step);
        }
    }

    /// <summary>Tables are dropped, or ranges have gone to others, and what was in doubt there with them.</summary>
    /// <returns>The partitions.</returns>
    internal List<ReadOnlyMemory<byte>> Forget(Func<StorageId, Token, bool> isThere)
    {
        var forgotten = new List<ReadOnlyMemory<byte>>();
        var free = new List<Held>();
        using (_lock.Enter())
        {
            foreach (var (name, doubt) in _doubts.Where(one => !isThere(one.Key.Table, one.Key.Token)).ToList())
            {
                forgotten.AddRange(doubt.Partitions.Select(static one => one.Key));
                free.AddRange(End(name));
            }
        }

        free.ForEach(static held => held.Work.Resume());
        return forgotten;
    }

    /// <summary>
    /// When the oldest of what is in doubt in the table was formed; null: nothing is. What does not come to its end although a majority is up is left out after a while: that majority may need an exchange first,
    /// since it has lost writes.
    /// </summary>
    public FormationTime? OldestOf(StorageId table)
    {
        if (_isEmpty)
        {
            return null;
        }

        using (_lock.Enter())
        {
            var formed = _doubts.Where(one => one.Key.Table == table && !IsStuck(one.Value)).SelectMany(static one => one.Value.Partitions)
                .Select(static one => new MutationReader(Decree.Read(one.Decree).Mutation.Span).Formed).ToList();
            return formed.Count == 0 ? null : formed.Min();
        }
    }

    /// <summary>What was in doubt at a moment (<see cref="TimeProvider.GetTimestamp"/>) and still is: a write may be missing there that a client has been told of.</summary>
    public IReadOnlyList<(StorageId Table, Token Token)> LeftOf(long moment)
    {
        if (_isEmpty)
        {
            return [];
        }

        using (_lock.Enter())
        {
            return [.. _doubts.Where(one => one.Value.Partitions.Exists(accepted => accepted.Since <= moment)).Select(static one => one.Key)];
        }
    }

    /// <summary>Those that somebody waits for, and those of such an age; the oldest first.</summary>
    internal List<PartitionDoubt> For(TimeSpan age, int most)
    {
        using (_lock.Enter())
        {
            return [.. _doubts.Values
                .SelectMany(doubt => doubt.Partitions.Select(one => new PartitionDoubt(one.Key, Decree.IsLocalOf(one.Decree.Span), doubt.IsAwaited ? TimeSpan.MaxValue : _time.GetElapsedTime(one.Since))))
                .Where(one => one.Age >= age)
                .OrderByDescending(static one => one.Age)
                .Take(most)];
        }
    }

    private bool IsStuck(Doubt doubt)
    {
        if (!doubt.Partitions.TrueForAll(one => HasMajority(one.Key)))
        {
            doubt.CanEndSince = null;
            return false;
        }

        doubt.CanEndSince ??= _time.GetTimestamp();
        return _time.GetElapsedTime(doubt.CanEndSince.Value) > StuckAfter;
    }

    private static (StorageId Table, Token Token) NameOf(ReadOnlySpan<byte> partition) => (DataKey.TableOf(partition), DataKey.TokenOf(partition));

    private bool Hold(List<Doubt> doubts, IHeld work)
    {
        var held = new Held(work, doubts.Count, _time.GetTimestamp());
        doubts.ForEach(doubt => doubt.Waiting.Add(held));
        if (_held++ == 0)
        {
            _timer.Change(Patience, Timeout.InfiniteTimeSpan);
        }

        return true;
    }

    /// <returns>Who has waited for it, and for nothing else.</returns>
    private List<Held> End((StorageId Table, Token Token) name)
    {
        _doubts.Remove(name, out var doubt);
        _isEmpty = _doubts.Count == 0;
        return [.. doubt!.Waiting.Where(held => --held.Left == 0 && End(held))];
    }

    /// <summary>False: it has gone on already.</summary>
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

    private void Look()
    {
        var (free, hopeless, isAwaited) = (new List<Held>(), new List<Held>(), false);
        using (_lock.Enter())
        {
            foreach (var doubt in _doubts.Values.Where(static doubt => doubt.Waiting.Count > 0))
            {
                var late = doubt.Waiting.FindAll(held => !held.HasEnded && _time.GetElapsedTime(held.Since) >= Patience);
                var canEnd = late.Count > 0 && doubt.Partitions.TrueForAll(one => HasMajority(one.Key));
                free.AddRange(late.Where(held => (held.Work.GoesOn || !canEnd) && End(held)));
                hopeless.AddRange(late.Where(held => _time.GetElapsedTime(held.Since) >= HeldFor && End(held)));
                doubt.Waiting.RemoveAll(static held => held.HasEnded);
                doubt.IsAwaited |= canEnd && late.Exists(static held => !held.HasEnded);
                isAwaited |= doubt.IsAwaited;
            }

            if (_held > 0)
            {
                _timer.Change(Patience, Timeout.InfiniteTimeSpan);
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

    private readonly record struct Accepted(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Decree, long Since);

    /// <summary>Most often one partition: two rarely have the same token.</summary>
    private sealed class Doubt
    {
        public List<Accepted> Partitions { get; } = [];

        public List<Held> Waiting { get; } = [];

        public bool IsAwaited { get; set; }

        /// <summary>As <see cref="OldestOf"/> has found it: since when a majority is up. Null: it was not.</summary>
        public long? CanEndSince { get; set; }
    }

    /// <param name="left">The doubts that it waits for.</param>
    private sealed class Held(IHeld work, int left, long since)
    {
        public IHeld Work => work;

        public int Left { get; set; } = left;

        public long Since => since;

        public bool HasEnded { get; set; }
    }
}

/// <summary>Waits for the end of a doubt.</summary>
internal interface IHeld
{
    /// <summary>Does not wait for more than a moment.</summary>
    bool GoesOn { get; }

    void Resume();

    void GiveUp();
}
