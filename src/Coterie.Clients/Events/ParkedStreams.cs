using System.Text;
using Coterie.Model.Feeds;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Time;

namespace Coterie.Clients.Events;

/// <summary>The parked streams that one delivery knows, and when each is tried again. It is thread-safe.</summary>
internal sealed class ParkedStreams(int shards, int countMax, Backoff pauses, TimeProvider time)
{
    /// <summary>For each shard, its streams with the number of failures in a row and the time of the last. Access locks it.</summary>
    private readonly Dictionary<string, (int Failures, long Failed)>[] _shards =
        [.. Enumerable.Range(0, shards).Select(static _ => new Dictionary<string, (int, long)>())];

    public bool IsEmpty
    {
        get
        {
            lock (_shards)
            {
                return Array.TrueForAll(_shards, static shard => shard.Count == 0);
            }
        }
    }

    public static Token TokenOf(string stream) => Partitioner.TokenOf(Encoding.UTF8.GetBytes(stream));

    public int ShardOf(string stream) => Feed.ShardOf(TokenOf(stream), shards);

    public bool Contains(string stream)
    {
        lock (_shards)
        {
            return _shards[ShardOf(stream)].ContainsKey(stream);
        }
    }

    /// <summary>Adds a stream that is stored as parked, whatever the limit. If it is new here, it is due at once.</summary>
    public void AddStored(string stream)
    {
        lock (_shards)
        {
            _shards[ShardOf(stream)].TryAdd(stream, default);
        }
    }

    /// <summary>Counts a stream's failure. Returns false if the stream is not parked yet and its shard is at the limit.</summary>
    public bool TryAddFailure(string stream)
    {
        lock (_shards)
        {
            var shard = _shards[ShardOf(stream)];
            if (!shard.TryGetValue(stream, out var earlier) && shard.Count >= countMax)
            {
                return false;
            }

            shard[stream] = (earlier.Failures + 1, time.GetTimestamp());
            return true;
        }
    }

    public void Remove(string stream)
    {
        lock (_shards)
        {
            _shards[ShardOf(stream)].Remove(stream);
        }
    }

    /// <summary>Returns the streams whose pause is over, or all.</summary>
    public List<string> Due(bool all)
    {
        lock (_shards)
        {
            var due = _shards.SelectMany(static shard => shard).Where(one => all || IsDue(one.Value.Failures, one.Value.Failed));
            return [.. due.Select(static one => one.Key).Order(StringComparer.Ordinal)];
        }
    }

    private bool IsDue(int failures, long failed) => failures == 0 || time.GetElapsedTime(failed) >= pauses.After(failures - 1);
}
