using System.Buffers.Binary;
using Coterie.Cluster.Membership;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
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

    /// <summary>The last position that the witnesses had of the member's previous store; none if they had none.</summary>
    public LostStore Previous { get; private set; }

    /// <summary>Whether this store was found to be the lost one of ranges that have no other copy, and is not in service yet.</summary>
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
        if (state.PreviousStore() is { } previous)
        {
            var reader = new ByteReader(previous);
            Previous = AsLost(StorePosition.Read(ref reader));
        }

        (IsNew, _count, _startedAt) = (isNew, _history.Starts[^1].Count, time.GetTimestamp());
    }

    /// <summary>Notes that a value of <see cref="NextCount"/> is durable.</summary>
    public void Reached(long count) => Volatile.Write(ref _count, count);

    /// <summary>Turns an old store into the member's latest one, so that what its witnesses remember no longer counts.</summary>
    /// <remarks>Its own memories go too. They would count again from now on, and may be of states that a rollback has undone.</remarks>
    /// <exception cref="IOException">The change could not be made durable.</exception>
    public async Task AcceptAsync()
    {
        await ForgetPeersAsync();
        await SaveAsync(new StoreHistory(Math.Max(Now, _history.Created + 1), [_history.Starts[^1]]));
        IsNew = true;
        await state.SetPutBackAsync(false);
    }

    /// <summary>The records of lost ranges whose rows this store has: it is their lost store itself, and no earlier copy of it.</summary>
    public List<RangeLoss> LossesMended(ClusterMetadata metadata, NodeId self) =>
    [
        .. from loss in metadata.Losses
           let lost = new StorePosition(loss.Store.Created, new StoreProgress(loss.Store.Start, loss.Store.Count))
           where loss.Kind == LossKind.AllCopies && loss.Reporter == self && _history.Lists(lost.Progress.Start)
               && !_history.IsBehind(lost, witnessHasRunSince: true, Position.Progress.Count)
           select loss,
    ];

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
    /// Notes what a witness remembers of an earlier store of this member. It also raises this store's creation time above that one's, which
    /// is needed if the earlier store was created under a clock that was ahead.
    /// </summary>
    internal async Task FollowAsync(StorePosition earlier)
    {
        if (earlier == StorePosition.None || _history.Lists(earlier.Progress.Start))
        {
            return;
        }

        if (Previous == default || (earlier.Created, earlier.Progress.Count).CompareTo((Previous.Created, Previous.Count)) > 0)
        {
            await state.SetPreviousStoreAsync(earlier.ToBytes());
            Previous = AsLost(earlier);
        }

        if (earlier.Created >= _history.Created)
        {
            await SaveAsync(_history with { Created = earlier.Created + 1 });
        }
    }

    internal Task MarkOldAsync(NodeId witness) => SaveAsync(_history with { FoundOldBy = witness });

    internal Task MarkPutBackAsync() => state.SetPutBackAsync(true);

    private static LostStore AsLost(StorePosition position) => new(position.Created, position.Progress.Start, position.Progress.Count);

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    private async Task SaveAsync(StoreHistory history)
    {
        await state.SetStoreHistoryAsync(history.ToBytes());
        _history = history;
    }
}
