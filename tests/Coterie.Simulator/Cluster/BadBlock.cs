using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Memory;

namespace Coterie.Simulator.Cluster;

/// <summary>Keys of one disk that can never be read again, like those of a block of a table file whose checksum is wrong.</summary>
public sealed class BadBlock(MemoryDisk disk, StorageArea area, KeyRange keys)
{
    public MemoryDisk Disk => disk;

    /// <summary>The damage that the running process has found; null if it has found none yet.</summary>
    public StorageCorruptException? Found { get; private set; }

    /// <summary>Whether a read of the key fails. The process then knows of the damage, as it does with a real store.</summary>
    public bool Fails(StorageArea read, byte[] key)
    {
        var fails = read == area && keys.Contains(key);
        if (fails)
        {
            Find();
        }

        return fails;
    }

    /// <summary>Makes the damage known, as the scrub does.</summary>
    public void Find() => Found ??= new StorageCorruptException($"A block of the simulated disk is damaged, in the area {area}.");

    public void Forget() => Found = null;
}
