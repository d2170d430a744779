using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Replica.Mutations;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// One Paxos request for a partition, from arrival to reply. It runs on the receiving thread, or on the I/O pool if it needs the disk. A
/// step that changes the state queues itself for the writer loop, and is notified when it is durable.
/// </summary>
internal abstract class PaxosStep(PaxosHandler owner, byte[] key, ReplyTo reply) : IStorageWork, IPendingWrite, IProposalWaiter
{
    private Partition? _partition;
    private bool _isAppended;
    private bool _hasWaited;

    public abstract int Bytes { get; }

    public virtual bool IsNewLoad => false;

    public bool ResumesOnTimeout => true;

    protected PaxosHandler Owner => owner;

    /// <summary>Whether the step should wait briefly for a pending proposal to end. Such a proposal would block the step, but usually commits soon.</summary>
    protected virtual bool WaitsForProposal => false;

    /// <summary>Whether the step concerns the order of only one serial level.</summary>
    protected abstract bool IsOfOneLevel { get; }

    /// <summary>The partition's Paxos state. Valid from the first <see cref="TryRun"/> until the reply.</summary>
    protected Partition Partition => _partition!;

    protected bool IsGranted { get; private set; }

    /// <summary>Set by <see cref="Transition"/> if the step must answer that the proposal's rows cannot be written.</summary>
    protected WriteVerdict Verdict { get; set; }

    /// <summary>The partition's Paxos state after this step.</summary>
    protected PartitionOrders State { get; private set; } = PartitionOrders.Initial;

    /// <summary>Starts the step. The reply is sent either at once or later.</summary>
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
            // No exception may escape into the I/O pool.
            Fail(exception);
        }
    }

    public void AppendTo(StorageBatch batch)
    {
        // A step that changes nothing also leaves the orders as they are stored, so that a lost state stays unknown.
        var before = ForStep(Partition.State);
        (var after, IsGranted) = Transition(before, batch);
        State = ReferenceEquals(after, before) ? Partition.State : after;
        owner.States.Put(Partition, State, batch);
        _isAppended = true;
    }

    public void Completed(WriteResult result)
    {
        if (_isAppended)
        {
            owner.States.CompleteWrite(Partition, State, isDurable: result == WriteResult.Durable);
        }

        if (result == WriteResult.Durable && Verdict is WriteVerdict.NoTable or WriteVerdict.Moved)
        {
            End(Verdict == WriteVerdict.Moved ? ReplyStatus.Moved : ReplyStatus.Stale, []);
        }
        else if (result == WriteResult.Durable && Verdict != WriteVerdict.Allowed)
        {
            owner.Parts.Counters.MutationsTooOld.Increment();
            var table = DataKey.TableOf(key.AsSpan(PartitionStates.PrefixBytes));
            End(ReplyStatus.Stale, StaleWrite.Body(owner.Parts.Horizons.IsFloorAhead(table)));
        }
        else if (result == WriteResult.Durable && Answer() is { } answer)
        {
            End(ReplyStatus.Ok, answer);
        }
        else
        {
            End(ReplyStatus.Failed, []);
        }
    }

    /// <summary>Continues the step after the partition's Paxos state was recovered or its pending proposal ended.</summary>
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
        ReplicaLog.PaxosFailed(owner.Parts.Logger, exception);
        End(ReplyStatus.Failed, []);
    }

    /// <summary>Called if this replica lost its store and could not recover the partition's Paxos state from all others.</summary>
    public virtual void NotRecalled() => End(ReplyStatus.Failed, []);

    /// <summary>Whether a proposal writes nothing. Its age then does not matter, so it can always displace one that is stuck.</summary>
    protected static bool IsEmpty(Proposal proposal) => !new MutationReader(proposal.Mutation.Span).MoveNext();

    /// <summary>Runs the step. Returns false if it needs the disk but may use only cached data.</summary>
    protected virtual bool TryRun(bool cachedOnly)
    {
        Enqueue();
        return true;
    }

    /// <summary>Computes the new Paxos state and whether the request is granted. Runs on the writer loop.</summary>
    protected abstract (PartitionOrders State, bool IsGranted) Transition(PartitionOrders state, StorageBatch batch);

    /// <summary>Builds the reply once the step is durable. Returns null if the step failed.</summary>
    protected abstract byte[]? Answer();

    /// <summary>The state as this step sees it: with an order for each level, if the step concerns only one.</summary>
    protected PartitionOrders ForStep(PartitionOrders state) =>
        IsOfOneLevel && owner.Parts.Engine.Format >= PartitionOrders.SeparateSince ? state.Separated() : state;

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

        if (WaitsForProposal && !_hasWaited)
        {
            _hasWaited = true;
            if (owner.Parts.PendingProposals.TryHold(key.AsSpan(PartitionStates.PrefixBytes), this))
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
