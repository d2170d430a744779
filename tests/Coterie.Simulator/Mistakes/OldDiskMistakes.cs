using System.Buffers;
using Coterie.Replica.Stores;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: at each start, the store claims to be newer than all before it. No old disk is then detected.</summary>
/// <param name="now">The simulation's time, which is later at each start.</param>
public sealed class EverNewStore(IStorageEngine inner, TimeSpan now) : WrappedEngine(inner)
{
    private const long AboveAllClocks = 1L << 50;

    public override GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
    {
        if (area != StorageArea.Local || !key.SequenceEqual("node/store-history"u8))
        {
            return Inner.Get(area, key, destination, cachedOnly);
        }

        new StoreHistory(AboveAllClocks + now.Ticks, []).Write(destination);
        return GetResult.Found;
    }
}

/// <summary>Planted mistake: a node that restarts forgets how far the other members' stores had come.</summary>
public sealed class ForgetfulWitness(IStorageEngine inner) : WrappedEngine(inner)
{
    public override GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        area == StorageArea.Local && key.SequenceEqual("node/remembered-stores"u8)
            ? GetResult.Absent
            : Inner.Get(area, key, destination, cachedOnly);
}
