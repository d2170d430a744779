using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>
/// Planted mistake: reports a batch as durable before its sync ends, like a disk with a hidden write cache that a crash loses. Batches with
/// the node's own state still wait, since losing that state would cause other failures first.
/// </summary>
public sealed class EarlyAcknowledgement(IStorageEngine inner) : WrappedEngine(inner)
{
    private Task _earlier = Task.CompletedTask;

    public override async ValueTask CommitAsync(StorageBatch batch)
    {
        var copy = new StorageBatch();
        var hasLocal = false;
        foreach (var item in batch)
        {
            Append(copy, item);
            hasLocal |= item.Area == StorageArea.Local;
        }

        var commit = CommitInOrderAsync(_earlier, copy);
        _earlier = commit;
        if (hasLocal)
        {
            await commit;
        }
    }

    private async Task CommitInOrderAsync(Task earlier, StorageBatch batch)
    {
        await earlier;
        try
        {
            await Inner.CommitAsync(batch);
        }
        catch (Exception e) when (e is StorageFullException or StorageFailedException)
        {
            // Swallowing the error is part of the planted mistake.
        }
    }
}
