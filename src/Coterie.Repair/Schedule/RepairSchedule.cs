namespace Coterie.Repair.Schedule;

/// <summary>Picks the next comparison: first those that a range move is waiting for, then the longest overdue. Times are monotonic.</summary>
internal sealed class RepairSchedule(NodeId self, RepairOptions options)
{
    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly AwaitedPairs _awaited = new(self);

    /// <summary>Replaces the set of targets. A new target is due at once. But if its ranges are moving and the move does not need that comparison,
    /// <see cref="Next"/> delays it by one interval, by which time the move may be over.</summary>
    public void Update(IReadOnlyList<RepairTarget> targets, TimeSpan now)
    {
        var known = targets.Select(static target => target.Key).ToHashSet(StringComparer.Ordinal);
        foreach (var gone in _entries.Keys.Where(key => !known.Contains(key)).ToList())
        {
            _entries.Remove(gone);
        }

        _awaited.Keep(targets);
        foreach (var target in targets)
        {
            _entries[target.Key] = _entries.TryGetValue(target.Key, out var entry) ? entry with { Target = target } : new Entry(target, now, IsNew: true);
        }
    }

    /// <summary>The target to compare next; null if none is ready.</summary>
    /// <param name="mayStart">Whether a target may start beside the comparisons that are running; null if all may.</param>
    public RepairTarget? Next(TimeSpan now, Func<NodeId, bool> isAlive, Func<RepairTarget, bool>? mayStart = null)
    {
        RepairTarget? first = null;
        var order = (int.MaxValue, TimeSpan.MaxValue);
        foreach (var entry in _entries.Values.Where(entry => entry.Due <= now && mayStart?.Invoke(entry.Target) != false))
        {
            var rank = _awaited.RankOf(entry.Target);
            var place = (Rank: rank ?? int.MaxValue, Due: entry.IsNew && entry.Target.Group.IsMoving && rank is null ? entry.Due + options.Interval : entry.Due);
            if (place.Due <= now && place.CompareTo(order) < 0 && isAlive(entry.Target.Peer) && _awaited.IsTurnOf(entry.Target, isAlive))
            {
                (first, order) = (entry.Target, place);
            }
        }

        return first;
    }

    /// <summary>Whether a range move is waiting for this comparison.</summary>
    public bool IsAwaited(RepairTarget target) => _awaited.IsAwaited(target);

    /// <summary>Records a completed comparison that counts towards a range move.</summary>
    public void Exchanged(RepairTarget target) => _awaited.Exchanged(target);

    /// <inheritdoc cref="AwaitedPairs.AbandonRelay"/>
    public void AbandonRelay(RepairTarget forerunner) => _awaited.AbandonRelay(forerunner);

    public void Ended(RepairTarget target, bool succeeded, TimeSpan now)
    {
        if (_entries.TryGetValue(target.Key, out var entry))
        {
            var pause = IsAwaited(target) ? options.AwaitedRetryPause : succeeded ? options.Interval : options.RetryPause;
            _entries[target.Key] = entry with { Due = now + pause, IsNew = entry.IsNew && !succeeded };
        }
    }

    /// <summary>Schedules all targets shared with a returning peer soon, since it has missed writes.</summary>
    public void Returned(NodeId peer, TimeSpan now)
    {
        foreach (var (key, entry) in _entries.Where(pair => pair.Value.Target.Peer == peer).ToList())
        {
            var due = now + options.PauseAfterReturn;
            _entries[key] = entry with { Due = entry.Due < due ? entry.Due : due };
        }
    }

    /// <param name="IsNew">Whether the target has not been compared successfully yet.</param>
    private sealed record Entry(RepairTarget Target, TimeSpan Due, bool IsNew);
}
