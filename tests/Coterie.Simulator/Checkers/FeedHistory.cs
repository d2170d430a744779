namespace Coterie.Simulator.Checkers;

/// <summary>Checks what all readers of a feed get: numbers are dense and never change, and a write keeps its shard and its id.</summary>
/// <param name="isOrdered">Whether a partition's records must be in the order of their timestamps.</param>
/// <param name="allowsRepeats">Whether a write may appear again, with the same id.</param>
public sealed class FeedHistory(int shards, bool isOrdered, bool allowsRepeats)
{
    /// <summary>The records by their numbers. Null is a break.</summary>
    private readonly List<FeedRecord?>[] _shards = [.. Enumerable.Range(0, shards).Select(static _ => new List<FeedRecord?>())];
    private readonly Dictionary<int, FeedRecord> _writes = [];
    private readonly Dictionary<int, List<FeedRecord>> _partitions = [];

    /// <summary>The first violation; null if there is none.</summary>
    public string? Wrong { get; private set; }

    public int Repeats { get; private set; }

    public long NewestOf(int shard) => _shards[shard].Count;

    public bool Has(int write) => _writes.ContainsKey(write);

    public FeedRecord? RecordOf(int write) => _writes.GetValueOrDefault(write);

    /// <summary>The number of the first break after the cursor; null if none has been seen.</summary>
    public long? BreakAfter(int shard, long cursor) => _shards[shard].IndexOf(null, (int)cursor) is >= 0 and var place ? place + 1 : null;

    public IReadOnlyList<FeedRecord> Of(int partition) => _partitions.GetValueOrDefault(partition) ?? [];

    /// <summary>Records the answer to a read after the cursor, which is at most <see cref="NewestOf"/>.</summary>
    public void Observe(int shard, long cursor, IEnumerable<FeedRecord> records)
    {
        foreach (var record in records.TakeWhile(_ => Wrong is null))
        {
            Wrong = record.FeedSeq != ++cursor ? $"a gap: {record} was read after {cursor - 1}"
                : cursor > NewestOf(shard) ? Add(record)
                : _shards[shard][(int)cursor - 1] is var known && known?.ToString() != record.ToString()
                    ? $"a number has changed: {known} is now {record}"
                : null;
        }
    }

    /// <summary>Records that a read after the cursor was refused because of a break.</summary>
    public void ObserveBreak(int shard, long cursor)
    {
        if (cursor == NewestOf(shard))
        {
            _shards[shard].Add(null);
        }

        Wrong ??= _shards[shard][(int)cursor] is { } known ? $"a number has changed: {known} is now a break" : null;
    }

    private string? Add(FeedRecord record)
    {
        var before = Of(record.P) is [.., var last] ? last : record;
        _shards[record.FeedShard].Add(record);
        _partitions.TryAdd(record.P, []);
        _partitions[record.P].Add(record);
        if (record.Write is { } write && !_writes.TryAdd(write, record))
        {
            Repeats++;
            if (!allowsRepeats || _writes[write].FeedId != record.FeedId)
            {
                return $"a write appears twice: {_writes[write]} and {record}";
            }
        }

        return before.FeedShard != record.FeedShard ? $"a partition is in two shards: {before} and {record}"
            : isOrdered && before.FeedTimestamp > record.FeedTimestamp ? $"out of order: {record} follows {before}"
            : null;
    }
}
