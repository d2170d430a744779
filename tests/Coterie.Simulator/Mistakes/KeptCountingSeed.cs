using System.Buffers;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a node always uses its node id as its counting identity, even after a data loss.</summary>
public sealed class KeptCountingSeed(IStorageEngine inner) : WrappedEngine(inner)
{
    public override GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        Inner.Get(area, area == StorageArea.Local && key.SequenceEqual("node/counting"u8) ? "node/id"u8 : key, destination, cachedOnly);
}
