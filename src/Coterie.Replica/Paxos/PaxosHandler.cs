using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Replica.Completeness;
using Coterie.Replica.Mutations;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>The Paxos acceptor for conditional writes to leaderless tables. Each prepare, accept or commit is a <see cref="PaxosStep"/>. The acceptor replies
/// only when the step is durable, in every sync mode.</summary>
/// <remarks>A replica that loses its store loses its promises. It stays out of Paxos until it has recovered its rows from all other replicas
/// (docs/decisions/0007-complete-or-incomplete.md). That recovery begins only when no proposer can still rely on the lost promises. Afterwards, the replica
/// fetches a partition's Paxos state from all other replicas before its first use (<see cref="RecallAsync"/>).</remarks>
public sealed class PaxosHandler : IRequestHandler
{
    private static readonly TimeSpan RecallTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Loads the pending proposals from the store, before any read is served.</summary>
    public PaxosHandler(PaxosParts parts)
    {
        Parts = parts;
        States = new PartitionStates(parts.Engine, parts.PendingProposals);
        States.FindPendingProposals();
        parts.PendingProposals.HasMajority = HasMajority;
    }

    /// <summary>The records of accepted proposals. Must be registered as a batch follower of the writer.</summary>
    public IBatchFollower Accepted => States.Accepted;

    internal PaxosParts Parts { get; }

    internal PartitionStates States { get; }

    public void Handle(in Request request)
    {
        PaxosStep? step = null;
        try
        {
            step = StepOf(request);
            step?.Start();
        }
        catch (MalformedDataException exception) when (step is null)
        {
            Parts.Counters.Malformed.Increment();
            ReplicaLog.Malformed(Parts.Logger, request.Verb.ToString(), request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
        catch (Exception exception) when (step is not null)
        {
            // Stored data may be corrupt. Whatever the cause, fail only this request.
            step.Fail(exception);
        }
    }

    /// <inheritdoc cref="PartitionStates.Evict"/>
    public void Evict(KeyRange range) => States.Evict(range);

    /// <summary>Whether this replica has lost the partition's Paxos state and must fetch it from the other replicas.</summary>
    internal bool MustRecall(Partition partition) => Parts.Memory.IsLost && !partition.IsRecalled;

    /// <summary>Asks <see cref="WriteRule"/> about a proposal's mutation.</summary>
    internal WriteVerdict Judge(in MutationReader mutation, in RowOrigin origin) => WriteRule.Decide(
        origin, Parts.Tables.StatusOf(mutation.Table), Parts.Horizons.BoundsOf(mutation.Table, mutation.Token), Parts.Horizons.Now);

    /// <summary>Adds a decided proposal's mutation to the batch, if that is allowed. Runs on the writer loop.</summary>
    internal WriteVerdict AddRows(StorageBatch batch, Proposal proposal, bool wasAccepted)
    {
        var mutation = new MutationReader(proposal.Mutation.Span);
        var verdict = Judge(mutation, RowOrigin.Commit(mutation.Created, wasAccepted));
        if (verdict == WriteVerdict.Allowed)
        {
            MutationBatch.Add(batch, mutation, States.KeyBuffer);
        }

        return verdict;
    }

    /// <summary>Recovers the partition's Paxos state from all other replicas, then resumes the step.</summary>
    internal async Task RecallAsync(Partition partition, PaxosStep step)
    {
        try
        {
            if (await TryRecallAsync(partition))
            {
                step.Resume();
            }
            else
            {
                step.NotRecalled();
            }
        }
        catch (Exception exception)
        {
            step.Fail(exception);
        }
    }

    private bool HasMajority(ReadOnlyMemory<byte> partition, bool isLocal)
    {
        var voters = Parts.Horizons.ReplicasOf(partition.Span).Where(node => !isLocal || !Parts.IsFar(node)).ToList();
        return voters.Count(Parts.Liveness.IsAlive) >= ReplicaCounts.Majority(voters.Count);
    }

    /// <summary>Recovers the partition's Paxos state. Returns false unless all other replicas replied. Removed nodes are not asked, so any state that only they
    /// had is lost.</summary>
    internal async Task<bool> TryRecallAsync(Partition partition)
    {
        var body = partition.Key.AsMemory(PartitionStates.PrefixBytes);
        if (Parts.Horizons.GroupOf(body.Span) is not { } group)
        {
            return false;
        }

        var others = group.Nodes.Remove(Parts.Self).Except(group.Gone).ToList();
        var asked = others.ConvertAll(node => Parts.Messenger.AskAsync(node, Verb.PartitionRecall, body.Span, RecallTimeout, CancellationToken.None));
        var states = new List<RecalledState>();
        foreach (var (node, one) in others.Zip(asked))
        {
            var reply = await one;
            if (reply.Status is ReplyStatus.Ok or ReplyStatus.Incomplete)
            {
                var mayLack = reply.Status == ReplyStatus.Incomplete || group.Joining.Contains(node);
                states.Add(new RecalledState(PartitionOrders.Read(reply.Body), Parts.IsFar(node), mayLack));
            }
        }

        if (states.Count < others.Count)
        {
            return false;
        }

        var areSeparate = Parts.Engine.Format >= PartitionOrders.SeparateSince && others.Exists(node => Parts.IsFar(node));
        var write = new RecallWrite(this, partition, RecalledState.Combine(states, areSeparate));
        return Parts.Writer.TryEnqueue(write) && await write.Done == WriteResult.Durable;
    }

    /// <summary>Creates the step for a request. Returns null if the request was refused, with the reply already sent.</summary>
    private PaxosStep? StepOf(in Request request)
    {
        switch (request.Verb)
        {
            case Verb.PartitionPrepare:
                var prepare = PartitionPrepare.Decode(request.Body);
                var read = new ReadCommandReader(prepare.Read.Span);
                if (!read.IsSingle)
                {
                    throw new MalformedDataException("an agreement on more than one partition");
                }

                return IsRefused(request, read.Table, read.Token) ? null : new PrepareStep(this, PartitionStates.KeyOf(read.Table, read.Token, read.PartitionKey), prepare, request.Reply);
            case Verb.PartitionAccept:
                var accept = PartitionAccept.Decode(request.Body);
                return KeyOf(accept.Proposal, request) is { } accepted ? new AcceptStep(this, accepted, accept, request.Reply, request.Epoch) : null;
            case Verb.PartitionCommit:
                var proposal = Proposal.Read(request.Body.ToArray());
                return KeyOf(proposal, request) is { } settled ? new CommitStep(this, settled, proposal.Id, proposal, request.Reply) : null;
            default:
                var (id, partition) = AcceptedProposal.Decode(request.Body);
                return IsRefused(request, DataKey.TableOf(partition.Span), DataKey.TokenOf(partition.Span))
                    ? null
                    : new CommitStep(this, PartitionStates.KeyOf(partition.Span), id, given: null, request.Reply);
        }
    }

    private byte[]? KeyOf(Proposal proposal, in Request request)
    {
        var mutation = new MutationReader(proposal.Mutation.Span);
        if (IsRefused(request, mutation.Table, mutation.Token))
        {
            return null;
        }

        Parts.Outliers?.Requests.Observe(mutation.Table, mutation.Token, mutation.PartitionKey);
        return PartitionStates.KeyOf(mutation.Table, mutation.Token, mutation.PartitionKey);
    }

    private bool IsRefused(in Request request, StorageId table, Token token)
    {
        // A dropped table takes part, so that its accepted proposals are finished. Its rows cannot be read, and it accepts no new proposal.
        var refusal = !Parts.Tables.Keeps(table) ? ReplyStatus.Stale
            : Parts.Engine.Format < StorageAreas.PaxosSince ? ReplyStatus.Failed
            : RangeStates.AnswerTo(Parts.Ranges.Of(table, token));
        if (refusal != ReplyStatus.Ok)
        {
            request.Reply.Send(refusal, []);
        }

        return refusal != ReplyStatus.Ok;
    }
}
