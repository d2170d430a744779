using System.Collections.Concurrent;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Server;

/// <summary>
/// Counts clients' reads and writes by table. Only the first <see cref="TablesMax"/> tables that get requests have their own counts, so
/// that the number of a node's series is bounded. The others are counted together, under empty names.
/// </summary>
public sealed class TableRequests
{
    public const int TablesMax = 100;

    private readonly ConcurrentDictionary<Guid, TableCounts> _tables = [];
    private readonly TableCounts _others = new("", "");

    // The dictionary's own count takes all of its locks.
    private volatile bool _isFull;

    /// <summary>Returns the counts of each table, and forgets those of tables that no longer exist.</summary>
    public IReadOnlyList<TableCounts> Of(ClusterMetadata metadata)
    {
        foreach (var (id, counts) in _tables)
        {
            if (metadata.Table(counts.Keyspace, counts.Table)?.Id != id)
            {
                _tables.TryRemove(id, out _);
                _isFull = false;
            }
        }

        return [.. _tables.Values, _others];
    }

    internal void Record(TableSchema table, RequestKind kind, TimeSpan elapsed) =>
        (_tables.TryGetValue(table.Id, out var counts) ? counts : _isFull ? _others : Add(table)).Of(kind).Record(elapsed);

    private TableCounts Add(TableSchema table)
    {
        var counts = _tables.GetOrAdd(table.Id, new TableCounts(table.Keyspace, table.Name));
        _isFull = _tables.Count >= TablesMax;
        return counts;
    }
}

/// <summary>The reads and the writes of one table.</summary>
public sealed class TableCounts(string keyspace, string table)
{
    private readonly RequestTimes _reads = new();
    private readonly RequestTimes _writes = new();

    public string Keyspace => keyspace;

    public string Table => table;

    public RequestTimes Of(RequestKind kind) => kind == RequestKind.Read ? _reads : _writes;
}

/// <summary>The number and duration of requests. It is much coarser than <see cref="RequestLatencies"/>, as each table has two.</summary>
public sealed class RequestTimes
{
    private static readonly TimeSpan[] Bounds = [TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1)];

    private readonly long[] _slower = new long[Bounds.Length];
    private long _count;
    private long _ticks;

    public long Count => Interlocked.Read(ref _count);

    public TimeSpan Total => TimeSpan.FromTicks(Interlocked.Read(ref _ticks));

    /// <summary>For each of a few durations, the number of requests that took longer.</summary>
    public IEnumerable<(TimeSpan Bound, long Count)> Slower => Bounds.Select((bound, i) => (bound, Interlocked.Read(ref _slower[i])));

    internal void Record(TimeSpan elapsed)
    {
        Interlocked.Increment(ref _count);
        Interlocked.Add(ref _ticks, elapsed.Ticks);
        for (var i = 0; i < Bounds.Length && elapsed > Bounds[i]; i++)
        {
            Interlocked.Increment(ref _slower[i]);
        }
    }
}
