using System.Buffers;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Checkers;

/// <summary>Reads a node's store past the disk's damage, which a checker must neither meet nor make known.</summary>
internal static class StoredKeys
{
    public static T Undamaged<T>(SimulatedNode node, Func<IStorageEngine, T> read)
    {
        var damage = node.Disk.IsDamaged;
        node.Disk.IsDamaged = null;
        var result = read(node.Engine!);
        node.Disk.IsDamaged = damage;
        return result;
    }

    public static bool Has(SimulatedNode node, byte[] key) =>
        Undamaged(node, engine => engine.Get(StorageArea.Data, key, new ArrayBufferWriter<byte>(), cachedOnly: false) == GetResult.Found);
}
