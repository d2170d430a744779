using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Workloads;

/// <summary>Tracks a feed that is turned off and on again, and checks that no cursor can pass from one period to another.</summary>
internal sealed class FeedSwitch(FeedHistory history, string table, int shards)
{
    /// <summary>For each time that the feed was turned off, the newest numbers that had been read by then.</summary>
    private readonly List<long[]> _ends = [];
    private int _successes;

    /// <summary>How often the feed has been turned on again; null while it may be off on some node.</summary>
    public int? Period => _successes == 2 * _ends.Count ? _ends.Count : null;

    /// <summary>Returns the statement to send, which stays the same until it has <see cref="Succeeded"/>.</summary>
    public string Next()
    {
        if (Period is not null)
        {
            _ends.Add([.. Enumerable.Range(0, shards).Select(history.NewestOf)]);
        }

        return $"ALTER TABLE {table} WITH feed = {{{(_successes % 2 == 0 ? "" : $"'shards': {shards}")}}}";
    }

    public void Succeeded() => _successes++;

    /// <summary>Describes a break that is missing before or after the record; null if none is missing.</summary>
    /// <param name="period">The period in which the record's write began and was acknowledged.</param>
    public string? Violation(FeedRecord record, int period) =>
        period > 0 && !(history.BreakAfter(record.FeedShard, _ends[period - 1][record.FeedShard]) < record.FeedSeq)
            ? $"no break precedes {record}, although the feed was off before it"
            : period < _ends.Count && history.BreakAfter(record.FeedShard, record.FeedSeq) is null
            ? $"no break follows {record}, although the feed was off after it"
            : null;
}
