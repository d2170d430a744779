using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// One request about a partition's agreement, from its arrival to its answer. It is worked on by the thread that received it, or by the I/O pool if the disk is needed; what changes the state waits for
/// the writer loop as itself, and is told of when it is durable.
/// </summary>
internal abstract class AgreementStep(AgreementHandler owner, byte[] key, ReplyTo reply) : IStorageWork, IPendingWrite, IHeld
{
    private Partition? _partition;
    private bool _isAppended;
    private bool _hasWaited;

    public abstract int Bytes { get; }

    public bool GoesOn => true;

    protected AgreementHandler Owner => owner;

    /// <summary>Whether it gets nowhere while another decree is in doubt, whose end is most often on its way.</summary>
    protected virtual bool WaitsForDoubt => false;

    /// <summary>From the first <see cref="TryRun"/> to the answer.</summary>
    protected Partition Partition => _partition!;

    /// <summary>Whether the replica did what it was asked for.</summary>
    protected bool IsGranted { get; private set; }

    /// <summary>After the step.</summary>
    protected PartitionState State { get; private set; } = PartitionState.Initial;

    /// <summary>Answers, now or later.</summary>
    public void Start()
    {
        if (!TryBegin(cachedOnly: true) && !owner.Parts.Engine.TrySchedule(this))
        {
            Refuse();
        }
    }

    public void Run()
    {
        try
        {
            TryBegin(cachedOnly: false);
        }
        catch (Exception exception)
        {
            // The edge of the I/O pool, which no exception may pass.
            Fail(exception);
        }
    }

    public void AppendTo(StorageBatch batch)
    {
        (State, IsGranted) = Take(Partition.State, batch);
        owner.States.Put(Partition, State, batch);
        _isAppended = true;
    }

    public void Completed(WriteResult result)
    {
        if (_isAppended)
        {
            owner.States.Ended(Partition, State, isDurable: result == WriteResult.Durable);
        }

        if (result == WriteResult.Durable && Answer() is { } answer)
        {
            End(ReplyStatus.Ok, answer);
        }
        else
        {
            End(ReplyStatus.Failed, []);
        }
    }

    /// <summary>What this replica may have promised in the partition is known again, or what was in doubt has come to its end.</summary>
    public void Resume()
    {
        if (!owner.Parts.Engine.TrySchedule(this))
        {
            Refuse();
        }
    }

    public void GiveUp() => Refuse();

    public void Fail(Exception exception)
    {
        ReplicaLog.AgreementFailed(owner.Parts.Logger, exception);
        End(ReplyStatus.Failed, []);
    }

    /// <summary>This replica has lost its store, and not all others can say what it may have promised in this partition.</summary>
    public virtual void NotRecalled() => End(ReplyStatus.Failed, []);

    /// <summary>False: the disk is needed, and may not be waited for.</summary>
    protected virtual bool TryRun(bool cachedOnly)
    {
        Enqueue();
        return true;
    }

    /// <summary>On the writer loop: what follows from the state, and whether that is what was asked for.</summary>
    protected abstract (PartitionState State, bool IsGranted) Take(PartitionState state, StorageBatch batch);

    /// <summary>Once it is durable. Null: it could not be done.</summary>
    protected abstract byte[]? Answer();

    protected void Enqueue()
    {
        if (!owner.Parts.Writer.TryEnqueue(this))
        {
            Refuse();
        }
    }

    protected void End(ReplyStatus status, ReadOnlySpan<byte> answer)
    {
        if (_partition is { } partition)
        {
            _partition = null;
            owner.States.Return(partition);
        }

        reply.Send(status, answer);
    }

    private bool TryBegin(bool cachedOnly)
    {
        _partition ??= owner.States.Rent(key);
        if (!owner.States.TryLoad(_partition, cachedOnly))
        {
            return false;
        }

        if (owner.MustRecall(_partition))
        {
            _ = owner.RecallAsync(_partition, this);
            return true;
        }

        if (WaitsForDoubt && !_hasWaited)
        {
            _hasWaited = true;
            if (owner.Parts.Doubts.TryHold(key.AsSpan(PartitionStates.PrefixBytes), this))
            {
                return true;
            }
        }

        return TryRun(cachedOnly);
    }

    private void Refuse()
    {
        owner.Parts.Counters.Overloaded.Increment();
        End(ReplyStatus.Overloaded, []);
    }
}
