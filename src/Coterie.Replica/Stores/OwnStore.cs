using System.Buffers.Binary;
using Coterie.Cluster.Membership;
using Coterie.Model.Wire;
using Coterie.Replica.Local;

namespace Coterie.Replica.Stores;

/// <summary>
/// The record of this node's own store: its history of starts, and its count, which is its total running time in milliseconds.
/// </summary>
/// <remarks>Invariant: <see cref="Position"/> is durable, so a witness never learns of a position that a crash could undo.</remarks>
public sealed class OwnStore(LocalState state, TimeProvider time)
{
    private volatile StoreHistory _history = new(0, []);
    private long _count;
    private long _startedAt;

    public StoreHistory History => _history;

    /// <summary>
    /// Whether the store was created during this start, or was an old store that the operator has accepted during it. No witness can
    /// then know a later state of it.
    /// </summary>
    public bool IsNew { get; private set; }

    public StandIn StandIn { get; } = new(state);

    /// <summary>Whether this store was found to be the one that a stand-in had replaced, and is not in service yet.</summary>
    public bool IsPutBack => _history.FoundOldBy is not null && state.IsPutBack();

    public StorePosition Position => new(_history.Created, new StoreProgress(_history.Starts[^1].Start, Volatile.Read(ref _count)));

    /// <summary>The store's total running time up to now, in milliseconds. It is the next count to be stored.</summary>
    public long NextCount => _history.Starts[^1].Count + (long)time.GetElapsedTime(_startedAt).TotalMilliseconds;

    /// <summary>Records this start. It must complete before anything else is used.</summary>
    /// <param name="isNew">Whether the store is empty.</param>
    /// <exception cref="IOException">The start could not be made durable.</exception>
    /// <exception cref="MalformedDataException">The stored history is corrupt.</exception>
    public async Task StartAsync(IdSource ids, bool isNew)
    {
        var history = isNew ? new StoreHistory(Now, []) : state.StoreHistory() is { } stored ? StoreHistory.Read(stored) : _history;
        var id = BinaryPrimitives.ReadInt64BigEndian(ids.NextGuid().ToByteArray(bigEndian: true));
        await SaveAsync(history.Started(id == 0 ? 1 : id, state.StoreCount()));
        StandIn.Load();
        (IsNew, _count, _startedAt) = (isNew, _history.Starts[^1].Count, time.GetTimestamp());
    }

    /// <summary>Whether the store had this table before it was found to be old.</summary>
    public bool Knew(StorageId table) => table.Value < state.KnownTables();

    /// <summary>Notes that a value of <see cref="NextCount"/> is durable.</summary>
    public void Reached(long count) => Volatile.Write(ref _count, count);

    /// <summary>Turns an old store into the member's latest one, so that what its witnesses remember no longer counts.</summary>
    /// <remarks>Its own memories go too. They would count again from now on, and may be of states that a rollback has undone.</remarks>
    /// <exception cref="IOException">The change could not be made durable.</exception>
    public async Task AcceptAsync()
    {
        await ForgetPeersAsync();
        await StandIn.SetAsync(isActive: false);
        await SaveAsync(new StoreHistory(Math.Max(Now, _history.Created + 1), [_history.Starts[^1]]));
        IsNew = true;
        await state.SetPutBackAsync(false);
    }

    /// <summary>Deletes what this store remembers as a witness. Call it before the node listens.</summary>
    /// <exception cref="IOException">The change could not be made durable.</exception>
    public Task ForgetPeersAsync() => state.SetRememberedStoresAsync(new RememberedStores().ToBytes());

    /// <summary>Withdraws the verdict that the store is old, because the operator has declared it part of a rollback.</summary>
    /// <exception cref="IOException">The change could not be made durable.</exception>
    public Task ClearVerdictAsync() => SaveAsync(_history with { FoundOldBy = null });

    /// <summary>Reads what this store durably remembers as a witness.</summary>
    /// <exception cref="MalformedDataException">The stored value is corrupt.</exception>
    internal RememberedStores ReadPeers() => state.RememberedStores() is { } stored ? RememberedStores.Read(stored) : new();

    /// <summary>
    /// Raises a new store's creation time above that of an earlier store of this member, which a witness remembers. That is needed if the
    /// earlier store was created under a clock that was ahead.
    /// </summary>
    internal Task FollowAsync(StorePosition earlier) => earlier.Created < _history.Created || _history.Lists(earlier.Progress.Start)
        ? Task.CompletedTask
        : SaveAsync(_history with { Created = earlier.Created + 1 });

    /// <param name="nextStorageId">That of the store's own metadata. A held store goes on to learn of later tables.</param>
    internal async Task MarkOldAsync(NodeId witness, uint nextStorageId = 0)
    {
        await state.SetKnownTablesAsync(nextStorageId);
        await SaveAsync(_history with { FoundOldBy = witness });
    }

    internal Task MarkPutBackAsync() => state.SetPutBackAsync(true);

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    private async Task SaveAsync(StoreHistory history)
    {
        await state.SetStoreHistoryAsync(history.ToBytes());
        _history = history;
    }
}
