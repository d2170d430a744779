using Coterie.Storage.Memory;

namespace Coterie.Host.Start;

/// <summary>What a node inside a test has that others have not: cables to peers and clients, a clock for TTLs, and perhaps a disk in memory. It outlives the node's restarts.</summary>
/// <param name="isInMemory">False: the node has the store of production.</param>
/// <param name="expiry">The clock by which values expire.</param>
internal sealed class TestRig(bool isInMemory, TimeProvider expiry)
{
    public MemoryDisk? Disk { get; } = isInMemory ? new MemoryDisk() : null;

    public TimeProvider Expiry => expiry;
}
