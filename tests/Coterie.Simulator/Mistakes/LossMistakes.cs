using System.Buffers;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: the loss of a store counts as one of its latest writes, so an empty copy needs no survivor.</summary>
public sealed class UnnoticedEmptying(IStorageEngine inner) : WrappedEngine(inner)
{
    public override GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        area == StorageArea.Local && key.SequenceEqual("losses/store"u8) ? GetResult.Absent : Inner.Get(area, key, destination, cachedOnly);
}
