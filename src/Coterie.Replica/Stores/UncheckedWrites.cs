using Coterie.Replica.Local;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Stores;

/// <summary>
/// Keeps a durable note that the store has accepted rows, hints or batches before all witnesses had answered. If the store then proves to
/// be old, it may have the only copy of acknowledged writes. Register it with the storage writer, both as a follower and as a listener.
/// </summary>
/// <remarks>The note is part of the batch of the first such write, so it needs no sync and cannot be lost without that write.</remarks>
public sealed class UncheckedWrites(LocalState state) : IBatchFollower, IWriteListener
{
    private volatile Change _due;
    private volatile bool _exist = state.HasUncheckedWrites();
    private Change _inBatch;

    private enum Change
    {
        None,
        Add,
        Remove,
    }

    internal bool Exist => _exist;

    public void Follow(StorageBatch batch)
    {
        _inBatch = _due switch
        {
            Change.Add when !_exist && HasWrites(batch) => Change.Add,
            Change.Remove when _exist => Change.Remove,
            _ => Change.None,
        };
        if (_inBatch != Change.None)
        {
            LocalState.SetUncheckedWrites(batch, exist: _inBatch == Change.Add);
        }
    }

    public void BeginWrite(StorageBatch batch)
    {
    }

    public void EndWrite(StorageBatch batch, bool isApplied)
    {
        if (isApplied && _inBatch != Change.None)
        {
            _exist = _inBatch == Change.Add;
        }
    }

    /// <summary>
    /// Sets whether all witnesses have answered. If so, the store is not old and the note is removed; if not, the next write adds the note.
    /// Call it before the gate opens.
    /// </summary>
    internal void SetWitnesses(bool haveAllAnswered) => _due = haveAllAnswered ? Change.Remove : Change.Add;

    private static bool HasWrites(StorageBatch batch)
    {
        foreach (var item in batch)
        {
            // Count only ordinary merges. Rows that are merged as settled come from another replica, so this store is not their only copy.
            if (item is { Area: StorageArea.Data, Operation: BatchOperation.Merge }
                or { Area: StorageArea.Hints, Operation: BatchOperation.Put })
            {
                return true;
            }
        }

        return false;
    }
}
