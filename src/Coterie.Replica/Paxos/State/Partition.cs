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
    private volatile PartitionOrders? _state;
    private volatile PartitionOrders _applied = PartitionOrders.Initial;

    /// <summary>For each serial level, the record in <see cref="AcceptedRecords"/> with its pending proposal, or 0.</summary>
    private (long Global, long Local) _records;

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
    public PartitionOrders State
    {
        get => _state!;
        set => _state = value;
    }

    /// <summary>True if no state is stored: this replica has had no Paxos request for the partition, or lost the state.</summary>
    public bool IsUnknown => ReferenceEquals(_state, PartitionOrders.Initial);

    /// <summary>
    /// Whether the other replicas' state was added since this object was loaded. It matters only while the replica recovers its Paxos
    /// state: a stored state does not show that, since it may come from an earlier copy of the store.
    /// </summary>
    public bool IsRecalled { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The state after the last write that succeeded. The rows of its commits are readable.</summary>
    /// <remarks>
    /// Invariant: a promise or an acceptance is confirmed to its proposer only after it is here, synced. A commit may be here unsynced.
    /// </remarks>
    public PartitionOrders Applied => _applied;

    /// <summary>Loads the state if necessary. Returns false if that needs the disk but only cached data may be used.</summary>
    /// <exception cref="MalformedDataException">The stored state is corrupt.</exception>
    public bool TryLoad(Func<PartitionOrders?> load, bool cachedOnly)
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
                _applied = state;
                _state = state;
            }

            return _state is not null;
        }
    }

    /// <summary>Records that a state is in the store. Called in write order, on the writer loop or at startup.</summary>
    /// <param name="records">Its last record has the proposals that this state has newly accepted.</param>
    public void Apply(PartitionOrders state, AcceptedRecords records)
    {
        _records = (Move(_records.Global, isLocal: false), Move(_records.Local, isLocal: true));
        _applied = state;

        long Move(long before, bool isLocal)
        {
            var accepted = state.PendingOf(isLocal)?.Accepted;
            var now = accepted is null ? 0 : accepted == _applied.PendingOf(isLocal)?.Accepted ? before : records.Last;
            records.Move(before, now);
            return now;
        }
    }
}
