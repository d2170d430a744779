using System.Collections.Concurrent;
using Coterie.Model.Schema;

namespace Coterie.Coordinator.Reads.Ranking;

/// <summary>Decides when a read gets a speculative retry, from the table's option and its recent latencies.</summary>
internal sealed class SpeculationPolicy
{
    /// <summary>The threshold used until a table has enough latency samples.</summary>
    private static readonly TimeSpan InitialThreshold = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<uint, LatencyHistogram> _tables = new();

    public LatencyHistogram Of(StorageId table) =>
        _tables.TryGetValue(table.Value, out var found) ? found : _tables.GetOrAdd(table.Value, static _ => new LatencyHistogram());

    /// <summary>How long to wait before querying one more replica; null if speculative retry is off.</summary>
    public TimeSpan? SlowAfter(TableSchema table, TimeSpan timeout)
    {
        var option = table.Options.SpeculativeRetry;
        var slow = option.Kind switch
        {
            SpeculativeRetryKind.FixedMilliseconds => TimeSpan.FromMilliseconds(option.Value),
            SpeculativeRetryKind.Percentile => Of(table.StorageId).Percentile(option.Value) ?? InitialThreshold,
            _ => (TimeSpan?)null,
        };

        // After half the timeout, another replica could hardly reply in time.
        return slow > timeout / 2 ? timeout / 2 : slow;
    }

    /// <summary>Removes the histograms of dropped tables, so that memory stays bounded by the schema.</summary>
    public void Forget(Predicate<uint> isGone)
    {
        foreach (var table in _tables.Keys)
        {
            if (isGone(table))
            {
                _tables.TryRemove(table, out _);
            }
        }
    }
}
