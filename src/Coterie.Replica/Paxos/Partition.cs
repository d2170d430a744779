using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model;
using Coterie.Model.Threading;

namespace Coterie.Replica.Paxos;

/// <summary>One partition whose agreement somebody works with, or has of late.</summary>
/// <param name="name">The hash of its key.</param>
/// <param name="key">Under which its state is stored.</param>
internal sealed class Partition(UInt128 name, byte[] key)
{
    /// <summary>Of itself, its state, and its places in tables.</summary>
    private const int ObjectBytes = 1024;

    private readonly TrackedLock _loading = new();
    private volatile PartitionState? _state;
    private PartitionState _durable = PartitionState.Initial;
    private long _applied;

    public UInt128 Name => name;

    public byte[] Key => key;

    /// <summary>Kept by <see cref="PartitionStates"/>, as is <see cref="Uses"/>: who works with it now.</summary>
    public int Users { get; set; }

    /// <summary>How often it has been rented.</summary>
    public int Uses { get; set; }

    /// <summary>About what it takes in memory now.</summary>
    public int Bytes => ObjectBytes + key.Length + State.ValueBytes;

    public bool IsLoaded => _state is not null;

    /// <summary>With all that is on its way to the disk. Changed by the writer loop alone.</summary>
    public PartitionState State
    {
        get => _state!;
        set => _state = value;
    }

    /// <summary>Nothing is stored: nobody has asked this replica for anything, or it has lost it.</summary>
    public bool IsUnknown => ReferenceEquals(_state, PartitionState.Initial);

    /// <summary>Where what is in doubt is stored (<see cref="AcceptedRecords"/>); 0: nothing is in doubt. Changed by the writer loop alone.</summary>
    public long Record { get; private set; }

    /// <summary>The last decree whose rows can be read.</summary>
    public long AppliedStamp => Volatile.Read(ref _applied);

    /// <summary>False: the disk is needed, and may not be waited for.</summary>
    /// <exception cref="MalformedDataException">What is stored is damaged.</exception>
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
                _applied = state.SettledStamp;
                _state = state;
            }

            return _state is not null;
        }
    }

    /// <summary>On the writer loop, for each step in their order. What never came to the disk is not remembered either: its rows are not there.</summary>
    /// <param name="record">Where it is stored if it was accepted now.</param>
    public void Ended(PartitionState state, bool isDurable, long record)
    {
        if (isDurable)
        {
            Record = !state.HasDoubt ? 0 : state.Next.Accepted == _durable.Next.Accepted ? Record : record;
            _durable = state;
            Atomic.Raise(ref _applied, state.SettledStamp);
        }
        else
        {
            _state = _durable;
        }
    }

    /// <summary>After a start: with what was in doubt when the node stopped.</summary>
    public void Found(PartitionState state, long record) => (_state, _durable, Record) = (state, state, record);
}
