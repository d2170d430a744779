using System.Buffers;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a snapshot shows the current state, so disputed rows come from a later state than the first reply.</summary>
public sealed class IgnoredSnapshots(IStorageEngine inner) : WrappedEngine(inner)
{
    public override IEngineSnapshot OpenSnapshot() => new CurrentState(Inner);

    internal sealed class CurrentState(IStorageReader engine) : IEngineSnapshot
    {
        public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
            engine.Get(area, key, destination, cachedOnly);

        public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
            engine.Scan(area, lower, upper, reverse);

        public void Dispose()
        {
        }
    }
}
