using Coterie.Model.Threading;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair;

/// <summary>Statistics of the repairs this node has driven since startup, and the comparisons that have failed.</summary>
public sealed class RepairCounters
{
    private readonly TrackedLock _lock = new();
    private readonly ExchangeFigures _total = new();
    private readonly SortedDictionary<string, string> _failures = new(StringComparer.Ordinal);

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

    internal void Ended(ExchangeFigures figures, bool succeeded)
    {
        using (_lock.Enter())
        {
            Exchanges++;
            ExchangesFailed += succeeded ? 0 : 1;
            _total.Add(figures);
        }
    }

    /// <summary>Why the target's last comparison failed; null if it did not.</summary>
    internal string? FailureOf(string key)
    {
        using (_lock.Enter())
        {
            return _failures.GetValueOrDefault(key);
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

    internal void Keep(IReadOnlySet<string> keys)
    {
        using (_lock.Enter())
        {
            foreach (var gone in _failures.Keys.Where(key => !keys.Contains(key)).ToList())
            {
                _failures.Remove(gone);
            }
        }
    }
}
