using System.Buffers;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a row cache that merges do not invalidate, so a cached read may return a stale row.</summary>
public sealed class StaleCache(IStorageEngine inner) : WrappedEngine(inner)
{
    private readonly SortedDictionary<string, byte[]> _rows = new(StringComparer.Ordinal);
    private int _reads;

    /// <summary>Reads during a batch use a snapshot, and must meet the stale cache too.</summary>
    public override IEngineSnapshot OpenSnapshot() => new IgnoredSnapshots.CurrentState(this);

    public override GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
    {
        if (area == StorageArea.Local || !cachedOnly)
        {
            return Inner.Get(area, key, destination, cachedOnly);
        }

        var name = Convert.ToHexString(key);

        // Evict occasionally, as a bounded cache would.
        if (++_reads % 7 != 0 && _rows.TryGetValue(name, out var row))
        {
            destination.Write(row);
            return GetResult.Found;
        }

        var read = new ArrayBufferWriter<byte>();
        var result = Inner.Get(area, key, read, cachedOnly);
        if (result == GetResult.Found)
        {
            _rows[name] = read.WrittenSpan.ToArray();
            destination.Write(read.WrittenSpan);
        }

        return result;
    }
}
