using Coterie.Storage.Memory;

namespace Coterie.Host.Start;

/// <summary>Test-only components that survive a node's restarts: fault-injecting networks, a clock for TTLs, and optionally an in-memory disk.</summary>
/// <param name="isInMemory">False to use the production store.</param>
/// <param name="expiry">The clock by which values expire.</param>
internal sealed class TestRig(bool isInMemory, TimeProvider expiry)
{
    public MemoryDisk? Disk { get; } = isInMemory ? new MemoryDisk() : null;

    public TimeProvider Expiry => expiry;
}
