namespace Coterie.Repair.Schedule;

/// <summary>Picks the next comparison: first those that a range move is waiting for, then the longest overdue. Times are monotonic.</summary>
/// <remarks>
/// A node has a target for each table, replica group and peer, which can be a hundred thousand. So targets wait in a few queues, one for
/// each <see cref="TargetClass"/>, and a choice reads only the heads of those.
/// </remarks>
internal sealed class RepairSchedule(NodeId self, RepairOptions options)
{
    private static readonly Comparer<Entry> ByTurn = Comparer<Entry>.Create(static (left, right) =>
        left.Turn != right.Turn ? left.Turn.CompareTo(right.Turn) : string.CompareOrdinal(left.Target.Key, right.Target.Key));

    private readonly Dictionary<TargetClass, SortedSet<Entry>> _queues = [];
    private readonly AwaitedPairs _awaited = new(self);
    private readonly ReturnedPeers _returned = new();
    private Dictionary<string, Entry> _entries = [];
    private ILookup<(StorageId, UInt128), Entry> _byRanges = Array.Empty<Entry>().ToLookup(RangesOf);

    /// <summary>Replaces the set of targets. A new target is due at once.</summary>
    public void Update(IReadOnlyList<RepairTarget> targets, TimeSpan now)
    {
        var before = _entries;
        _entries = new Dictionary<string, Entry>(StringComparer.Ordinal);
        _awaited.Keep(targets);
        _queues.Clear();
        foreach (var target in targets)
        {
            var entry = before.GetValueOrDefault(target.Key) ?? new Entry { Target = target, Due = now };
            entry.Target = target;
            Enqueue(_entries[target.Key] = entry);
        }

        _byRanges = _entries.Values.ToLookup(RangesOf);
    }

    /// <summary>The target to compare next; null if none is ready.</summary>
    /// <param name="running">The comparisons that the target must run beside.</param>
    public RepairTarget? Next(TimeSpan now, Func<NodeId, bool> isAlive, RunningComparisons running)
    {
        Entry? best = null;
        foreach (var (kind, queue) in _queues)
        {
            if (isAlive(kind.Peer) && kind.HasTurn(isAlive) && running.HasRoomFor(kind)
                && queue.TakeWhile(entry => entry.Turn <= now).FirstOrDefault(entry => running.Admits(entry.Target, kind)) is { } head
                && (best is null || IsBefore(head, best)))
            {
                best = head;
            }
        }

        return best?.Target;
    }

    public TargetClass ClassOf(RepairTarget target) => _awaited.ClassOf(target);

    /// <inheritdoc cref="ReturnedPeers"/>
    public bool AwaitsHints(TargetClass kind) => _returned.Delays(kind);

    /// <summary>Records a completed comparison that counts towards a range move.</summary>
    public void Exchanged(RepairTarget target)
    {
        _awaited.Exchanged(target);
        RequeueRangesOf(target);
    }

    /// <inheritdoc cref="AwaitedPairs.AbandonRelay"/>
    public void AbandonRelay(RepairTarget relay)
    {
        _awaited.AbandonRelay(relay);
        RequeueRangesOf(relay);
    }

    /// <param name="wasTooSoon">Whether the comparison ran to its end but did not count.</param>
    public void Ended(RepairTarget target, bool succeeded, TimeSpan now, bool wasTooSoon = false)
    {
        if (_entries.TryGetValue(target.Key, out var entry))
        {
            entry.Due = now + (entry.Class.IsAwaited ? options.AwaitedRetryPause : succeeded ? options.Interval : options.RetryPause);
            entry.IsNew &= !succeeded;
            (entry.WasTooSoon, entry.IsPostponed) = (wasTooSoon, false);
            Requeue(entry);
        }
    }

    /// <summary>Records a comparison that was only begun. It is due when the hints have stopped, or after the usual interval.</summary>
    public void Postponed(RepairTarget target, TimeSpan now)
    {
        if (_entries.TryGetValue(target.Key, out var entry))
        {
            entry.IsPostponed = AwaitsHints(entry.Class);
            entry.Due = entry.IsPostponed ? now + options.Interval : now;
            Requeue(entry);
        }
    }

    /// <summary>Ends the delays of <see cref="ReturnedPeers"/> that are over, and makes their postponed comparisons due.</summary>
    public void ObserveHints(long hints, TimeSpan now)
    {
        if (!_returned.Observe(hints, now))
        {
            return;
        }

        foreach (var entry in _entries.Values.Where(entry => entry.IsPostponed && !AwaitsHints(entry.Class)))
        {
            (entry.Due, entry.IsPostponed) = (now, false);
            Requeue(entry);
        }
    }

    /// <summary>Schedules all targets shared with a returning peer soon, since it has missed writes.</summary>
    public void Returned(NodeId peer, TimeSpan now)
    {
        _returned.Returned(peer, now);
        var due = now + options.PauseAfterReturn;
        foreach (var entry in _entries.Values.Where(entry => entry.Target.Peer == peer && entry.Due > due))
        {
            entry.Due = due;
            Requeue(entry);
        }
    }

    private static (StorageId, UInt128) RangesOf(Entry entry) => entry.Target.TableRanges;

    private static bool IsBefore(Entry left, Entry right) =>
        left.Priority == right.Priority ? ByTurn.Compare(left, right) < 0 : left.Priority < right.Priority;

    /// <summary>A comparison with one peer changes what the move needs from the other peers of the same rows.</summary>
    private void RequeueRangesOf(RepairTarget target)
    {
        foreach (var entry in _byRanges[target.TableRanges])
        {
            Requeue(entry);
        }
    }

    private void Requeue(Entry entry)
    {
        _queues[entry.Class].Remove(entry);
        Enqueue(entry);
    }

    private void Enqueue(Entry entry)
    {
        entry.Class = _awaited.ClassOf(entry.Target);

        // A first comparison that a move does not need waits for one interval, by which time the move may be over.
        entry.Turn = entry is { IsNew: true, Target.Group.IsMoving: true, Class.IsAwaited: false } ? entry.Due + options.Interval : entry.Due;
        if (!_queues.TryGetValue(entry.Class, out var queue))
        {
            _queues[entry.Class] = queue = new SortedSet<Entry>(ByTurn);
        }

        queue.Add(entry);
    }

    private sealed class Entry
    {
        public required RepairTarget Target { get; set; }

        public required TimeSpan Due { get; set; }

        /// <summary>Whether the target has not been compared successfully yet.</summary>
        public bool IsNew { get; set; } = true;

        public bool WasTooSoon { get; set; }

        public bool IsPostponed { get; set; }

        /// <summary>
        /// The lowest goes first. A move's comparison that was too soon loses its rank, because it may be waiting for a refill. With many
        /// tables, its repetitions would otherwise leave no turn for that refill's comparisons.
        /// </summary>
        public int Priority => Class.Rank is { } rank && !WasTooSoon ? rank : int.MaxValue;

        /// <summary>The entry's queue. It changes only while the entry is in none.</summary>
        public TargetClass Class { get; set; }

        /// <summary>When the comparison may start, which orders the queue. It changes only while the entry is in none.</summary>
        public TimeSpan Turn { get; set; }
    }
}
