using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model.Threading;

namespace Coterie.Replica.Paxos.State;

/// <summary>The in-memory Paxos state of a partition that is in use or was used recently.</summary>
/// <param name="key">The key under which the state is stored.</param>
internal sealed class Partition(UInt128 name, byte[] key)
{
    /// <summary>The estimated overhead of this object, its state and its entries in collections.</summary>
    private const int ObjectBytes = 1024;

    private readonly TrackedLock _loading = new();
    private volatile PartitionState? _state;

    /// <summary>The state after the last write that succeeded.</summary>
    /// <remarks>
    /// Invariant: a promise or an acceptance is confirmed to its proposer only after it is here, synced. A commit may be here unsynced.
    /// </remarks>
    private PartitionState _durable = PartitionState.Initial;

    private long _applied;

    public UInt128 Name => name;

    public byte[] Key => key;

    /// <summary>The number of current users. <see cref="PartitionStates"/> maintains this and <see cref="Uses"/>.</summary>
    public int Users { get; set; }

    public int Uses { get; set; }

    /// <summary>Whether the state was discarded or deleted from the store. This object is then not cached after its last use.</summary>
    public bool IsObsolete { get; set; }

    public int Bytes => ObjectBytes + key.Length + State.ValueBytes;

    public bool IsLoaded => _state is not null;

    /// <summary>The Paxos state, including changes that are not yet durable. Only the writer loop changes it.</summary>
    public PartitionState State
    {
        get => _state!;
        set => _state = value;
    }

    /// <summary>True if no state is stored: this replica has had no Paxos request for the partition, or lost the state.</summary>
    public bool IsUnknown => ReferenceEquals(_state, PartitionState.Initial);

    /// <summary>The record in <see cref="AcceptedRecords"/> with the pending proposal, or 0. Only the writer loop changes it.</summary>
    public long Record { get; private set; }

    /// <summary>The stamp of the last committed proposal whose rows are readable.</summary>
    /// <remarks>Invariant: it never decreases, and rises only after the write of a commit has succeeded.</remarks>
    public long AppliedStamp => Volatile.Read(ref _applied);

    /// <summary>Loads the state if necessary. Returns false if that needs the disk but only cached data may be used.</summary>
    /// <exception cref="MalformedDataException">The stored state is corrupt.</exception>
    public bool TryLoad(Func<PartitionState?> load, bool cachedOnly)
    {
        if (_state is not null)
        {
            return true;
        }

        TrackedLock.Scope held;
        if (!cachedOnly)
        {
            held = _loading.Enter();
        }
        else if (!_loading.TryEnter(out held))
        {
            return false;
        }

        using (held)
        {
            if (_state is null && load() is { } state)
            {
                _durable = state;
                _applied = state.CommittedStamp;
                _state = state;
            }

            return _state is not null;
        }
    }

    /// <summary>Records the outcome of a state write, in write order, on the writer loop. A failed write rolls back to the last durable state.</summary>
    /// <param name="record">The record that stores the proposal, if this write accepted one.</param>
    public void CompleteWrite(PartitionState state, bool isDurable, long record)
    {
        if (isDurable)
        {
            Record = !state.HasPending ? 0 : state.Next.Accepted == _durable.Next.Accepted ? Record : record;
            _durable = state;
            Atomic.Raise(ref _applied, state.CommittedStamp);
        }
        else
        {
            _state = _durable;
        }
    }

    /// <summary>Restores, at startup, the proposal that was pending when the node stopped.</summary>
    public void Restore(PartitionState state, long record) => (_state, _durable, Record) = (state, state, record);
}
