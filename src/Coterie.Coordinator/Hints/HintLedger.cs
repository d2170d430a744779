using Coterie.Model.Messages;

namespace Coterie.Coordinator.Hints;

/// <summary>Why a hint was not stored, or was dropped later.</summary>
public enum HintDrop : byte
{
    /// <summary>Hints are switched off.</summary>
    Off = 0,

    /// <summary>The replica's downtime or the hint's age exceeds the hint window.</summary>
    Window,

    /// <summary>The byte limit for this replica, or for all hints, is reached.</summary>
    Full,

    /// <summary>Too many hints are being written to disk, or the store is overloaded.</summary>
    Overloaded,

    /// <summary>The store failed.</summary>
    Failed,

    /// <summary>The table has been dropped or truncated.</summary>
    Stale,

    /// <summary>The record on disk is damaged.</summary>
    Corrupt,

    /// <summary>The replica keeps refusing this hint while it accepts others.</summary>
    Refused,

    /// <summary>The replica no longer holds the row. The hint was copied for the current replicas.</summary>
    Moved,
}

/// <summary>
/// Accounts for hints per target replica, and decides which mutations get one. Space is reserved when a hint is sent to the store and
/// released if that fails, so the limits also cover hints in flight. Pure and not thread-safe: its owner holds a lock.
/// </summary>
/// <remarks>Invariant: a target's count is its stored hints plus those being written; the total is the sum over all targets.</remarks>
internal sealed class HintLedger(HintOptions options)
{
    private readonly SortedDictionary<NodeId, Target> _targets = [];
    private ulong _sequence;

    public long Count { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>The last sequence number assigned.</summary>
    public ulong LastSequence => _sequence;

    /// <summary>A lower bound on the creation times of all hints, in Unix milliseconds; the maximum value if there are none.</summary>
    public long OldestCreated => _targets.Values.Select(static target => target.OldestSinceEmpty).DefaultIfEmpty(long.MaxValue).Min();

    public long CountOf(NodeId node) => _targets.GetValueOrDefault(node)?.Count ?? 0;

    /// <summary>Adds the totals found in the store at startup.</summary>
    public void Load(IReadOnlyList<HintsOfTarget> found)
    {
        foreach (var one in found)
        {
            var target = Of(one.Target);
            target.Count += one.Count;
            target.Bytes += one.Bytes;
            target.Oldest = Math.Min(target.Oldest, one.OldestCreated);
            target.OldestSinceEmpty = Math.Min(target.OldestSinceEmpty, one.OldestCreated);
            Count += one.Count;
            Bytes += one.Bytes;

            // MaxValue is only an upper bound, reported when the disk could not be read to the end. Adopting it would exhaust the sequence.
            _sequence = one.Last == ulong.MaxValue ? _sequence : Math.Max(_sequence, one.Last);
        }
    }

    /// <summary>Records that the target is down, unless it already was.</summary>
    public void Down(NodeId node, long nowMilliseconds)
    {
        var target = Of(node);
        target.DownSince ??= nowMilliseconds;
    }

    public void Up(NodeId node)
    {
        if (_targets.TryGetValue(node, out var target))
        {
            target.DownSince = null;
        }
    }

    /// <summary>Reserves space and a sequence number for a hint, or returns why it is dropped. Times are Unix milliseconds.</summary>
    public HintDrop? TryTake(NodeId node, int bytes, long formed, long now, out ulong sequence)
    {
        sequence = 0;
        if (options.Window <= TimeSpan.Zero)
        {
            return HintDrop.Off;
        }

        var target = Of(node);
        var window = (long)options.Window.TotalMilliseconds;
        if (target.DownSince is { } since && now - Math.Min(since, target.Count > 0 ? target.Oldest : since) > window)
        {
            return HintDrop.Window;
        }

        if (now - formed > window)
        {
            return HintDrop.Window;
        }

        if (target.Bytes + bytes > options.BytesPerTargetMax || Bytes + bytes > options.BytesMax)
        {
            return HintDrop.Full;
        }

        // Based on the time in microseconds, so sequence numbers keep rising after a restart even if all hints were deleted.
        _sequence = Math.Max(_sequence + 1, (ulong)Math.Max(0, now) * 1_000);
        sequence = _sequence;
        Add(target, 1, bytes);
        target.Oldest = Math.Min(target.Oldest, formed);
        target.OldestSinceEmpty = Math.Min(target.OldestSinceEmpty, formed);
        return null;
    }

    /// <summary>Subtracts hints that failed to be stored or have been deleted.</summary>
    public void Remove(NodeId node, long count, long bytes)
    {
        if (_targets.TryGetValue(node, out var target))
        {
            Add(target, -Math.Min(count, target.Count), -Math.Min(bytes, target.Bytes));
            ResetOldestIfEmpty(target);
        }
    }

    /// <summary>Records the creation time of the oldest remaining hint, as seen by a replay.</summary>
    public void SetOldest(NodeId node, long formed)
    {
        if (_targets.TryGetValue(node, out var target) && target.Count > 0)
        {
            target.Oldest = formed;
        }
    }

    /// <summary>Resets the totals of a target that has no hints stored or in flight. Returns the outdated hint count that it had.</summary>
    public long Clear(NodeId node)
    {
        if (!_targets.TryGetValue(node, out var target))
        {
            return 0;
        }

        var count = target.Count;
        Add(target, -target.Count, -target.Bytes);
        ResetOldestIfEmpty(target);
        return count;
    }

    /// <summary>The targets that have hints, ordered by node id.</summary>
    public List<HintsWaiting> Waiting() =>
        [.. _targets.Where(static one => one.Value.Count > 0).Select(static one => new HintsWaiting(one.Key, one.Value.Count, one.Value.Bytes, one.Value.Oldest))];

    /// <summary>Whether the hint is too old to be replayed.</summary>
    public bool IsTooOld(long formed, long now) => now - formed > (long)options.Window.TotalMilliseconds;

    private static void ResetOldestIfEmpty(Target target)
    {
        if (target.Count == 0)
        {
            target.Oldest = target.OldestSinceEmpty = long.MaxValue;
        }
    }

    private void Add(Target target, long count, long bytes)
    {
        target.Count += count;
        target.Bytes += bytes;
        Count += count;
        Bytes += bytes;
    }

    private Target Of(NodeId node)
    {
        if (!_targets.TryGetValue(node, out var target))
        {
            _targets.Add(node, target = new Target());
        }

        return target;
    }

    private sealed class Target
    {
        public long Count { get; set; }

        public long Bytes { get; set; }

        /// <summary>A lower bound on the creation time of the oldest hint.</summary>
        public long Oldest { get; set; } = long.MaxValue;

        /// <summary>Unlike <see cref="Oldest"/>, a replay does not raise it: part of an old batch may wait behind newer hints.</summary>
        public long OldestSinceEmpty { get; set; } = long.MaxValue;

        public long? DownSince { get; set; }
    }
}

/// <summary>The backlog of hints for one replica.</summary>
/// <param name="OldestCreated">The creation time of the oldest hint, in Unix milliseconds.</param>
public readonly record struct HintsWaiting(NodeId Target, long Count, long Bytes, long OldestCreated)
{
    /// <summary>The age of the oldest hint; zero if it is unknown or the clock has gone back.</summary>
    public TimeSpan AgeAt(DateTimeOffset now) =>
        OldestCreated == long.MaxValue ? TimeSpan.Zero : TimeSpan.FromMilliseconds(Math.Max(0, now.ToUnixTimeMilliseconds() - OldestCreated));
}
