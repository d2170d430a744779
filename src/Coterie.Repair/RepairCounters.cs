using Coterie.Model.Threading;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair;

/// <summary>Statistics of the repairs this node has driven since startup, and when each pair was last known to be equal.</summary>
public sealed class RepairCounters
{
    private readonly TrackedLock _lock = new();
    private readonly ExchangeFigures _total = new();
    private readonly SortedDictionary<string, LastEqual> _equal = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _failures = new(StringComparer.Ordinal);
    private Dictionary<string, DateTimeOffset> _created = [];

    public long Exchanges { get; private set; }

    public long ExchangesFailed { get; private set; }

    /// <summary>Passes over a Raft group's rows that found all members equal.</summary>
    public Counter GroupsEqual { get; } = new();

    /// <summary>Passes over a Raft group's rows that found a difference.</summary>
    public Counter GroupsDifferent { get; } = new();

    /// <summary>The number of refills requested for Raft members whose rows differed from the majority's.</summary>
    public Counter MembersRefilled { get; } = new();

    /// <summary>Returns a copy of the totals.</summary>
    public ExchangeFigures Total()
    {
        using (_lock.Enter())
        {
            var copy = new ExchangeFigures();
            copy.Add(_total);
            return copy;
        }
    }

    /// <summary>For each pair that this node drives, the time up to which both replicas are known to have the same writes.</summary>
    public IReadOnlyList<LastEqual> Equal()
    {
        using (_lock.Enter())
        {
            return [.. _equal.Values];
        }
    }

    internal void Ended(ExchangeFigures figures, bool succeeded)
    {
        using (_lock.Enter())
        {
            Exchanges++;
            ExchangesFailed += succeeded ? 0 : 1;
            _total.Add(figures);
        }
    }

    /// <summary>When the target's replicas were last known to be equal (null if never), and why their last comparison failed (null if it did not).</summary>
    internal (DateTimeOffset? EqualAt, string? Failure) StateOf(string key)
    {
        using (_lock.Enter())
        {
            return (_equal.TryGetValue(key, out var equal) ? equal.At : null, _failures.GetValueOrDefault(key));
        }
    }

    /// <summary>When this node began to drive the target. Null if background repair has not seen it.</summary>
    internal DateTimeOffset? CreatedAt(string key)
    {
        using (_lock.Enter())
        {
            return _created.TryGetValue(key, out var at) ? at : null;
        }
    }

    /// <param name="key">The repair target's key.</param>
    /// <param name="failure">The reason for the failure; null on success.</param>
    internal void Compared(string key, string? failure)
    {
        using (_lock.Enter())
        {
            if (failure is null)
            {
                _failures.Remove(key);
            }
            else
            {
                _failures[key] = failure;
            }
        }
    }

    internal void BecameEqual(string key, LastEqual equal)
    {
        using (_lock.Enter())
        {
            _equal[key] = equal;
        }
    }

    internal void Keep(IReadOnlySet<string> keys, DateTimeOffset now)
    {
        using (_lock.Enter())
        {
            _created = keys.ToDictionary(static key => key, key => _created.GetValueOrDefault(key, now), StringComparer.Ordinal);
            foreach (var gone in _equal.Keys.Where(key => !keys.Contains(key)).ToList())
            {
                _equal.Remove(gone);
            }

            foreach (var gone in _failures.Keys.Where(key => !keys.Contains(key)).ToList())
            {
                _failures.Remove(gone);
            }
        }
    }
}

/// <param name="Peer">The other replica.</param>
/// <param name="At">The start of the comparison that found the replicas equal or made them so.</param>
public sealed record LastEqual(string Keyspace, string Table, NodeId Peer, DateTimeOffset At);
