using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Replica.Deletes;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// This replica's part in the agreement on conditional writes of leaderless tables: promises, accepts, and applies what is decided, each an <see cref="AgreementStep"/>. Answers when it is durable, in
/// every mode of syncing.
/// </summary>
/// <remarks>
/// A replica that has lost its store has lost what it promised. It takes no part until it has its rows back from all others (docs/decisions/0007-complete-or-incomplete.md), which begins when nobody can
/// go by its promises any more; and then it first asks all others what they remember of a partition (<see cref="RecallAsync"/>).
/// </remarks>
public sealed class AgreementHandler : IRequestHandler
{
    private static readonly TimeSpan RecallTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Finds what is in doubt, before anybody reads.</summary>
    public AgreementHandler(AgreementParts parts)
    {
        Parts = parts;
        States = new PartitionStates(parts.Engine, parts.Doubts);
        States.FindDoubts();
        parts.Doubts.HasMajority = HasMajority;
    }

    /// <summary>To be among the writer's followers.</summary>
    public IBatchFollower Accepted => States.Accepted;

    internal AgreementParts Parts { get; }

    internal PartitionStates States { get; }

    public void Handle(in Request request)
    {
        AgreementStep? step = null;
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
            // What is stored may be damaged: whatever it was, this request has failed and the next has not.
            step.Fail(exception);
        }
    }

    /// <summary>Whether it must be asked of others what this replica has promised in the partition.</summary>
    internal bool MustRecall(Partition partition) => partition.IsUnknown && Parts.Memory.IsLost;

    /// <summary>On the writer loop: what a decree writes into its table, as any other mutation; unless it is so old that deletions have been forgotten since.</summary>
    /// <param name="wasAccepted">Here. While it was in doubt no later deletion was forgotten (<see cref="ExchangeLedger.OldestDoubt"/>), however long that was: a cluster may have been off meanwhile.</param>
    internal void AddRows(StorageBatch batch, Decree decree, bool wasAccepted)
    {
        var mutation = new MutationReader(decree.Mutation.Span);
        if (!(wasAccepted ? Parts.Horizons.IsBelowFloor(mutation.Table, mutation.Formed) : Parts.Horizons.RefusesMutation(mutation.Table, mutation.Formed)))
        {
            MutationBatch.Add(batch, mutation, States.KeyBuffer);
        }
    }

    /// <summary>Goes on with the step when all others have said what they remember.</summary>
    internal async Task RecallAsync(Partition partition, AgreementStep step)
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

    private bool HasMajority(ReadOnlyMemory<byte> partition)
    {
        var replicas = Parts.Horizons.ReplicasOf(partition.Span);
        return replicas.Count(Parts.Liveness.IsAlive) >= ReplicaCounts.Majority(replicas.Count);
    }

    /// <summary>False: not all others have said what they remember. What only a removed node knew is given up with it.</summary>
    internal async Task<bool> TryRecallAsync(Partition partition)
    {
        var body = partition.Key.AsMemory(PartitionStates.PrefixBytes);
        if (Parts.Horizons.GroupOf(body.Span) is not { } group)
        {
            return false;
        }

        var others = group.Nodes.Remove(Parts.Self).Except(group.Gone).OrderBy(group.Joining.Contains).ToList();
        var asked = others.ConvertAll(node => Parts.Messenger.AskAsync(node, Verb.PartitionRecall, body.Span, RecallTimeout, CancellationToken.None));
        var states = new List<PartitionState>();
        foreach (var one in asked)
        {
            var reply = await one;
            if (reply.Status == ReplyStatus.Ok)
            {
                states.Add(PartitionState.Read(reply.Body));
            }
        }

        if (states.Count < others.Count)
        {
            return false;
        }

        var write = new RecallWrite(this, partition, PartitionState.Recalled(states, present: others.Count(node => !group.Joining.Contains(node))));
        return Parts.Writer.TryEnqueue(write) && await write.Done == WriteResult.Durable;
    }

    /// <summary>Null: it has been refused.</summary>
    private AgreementStep? StepOf(in Request request)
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
                return KeyOf(accept.Decree, request) is { } accepted ? new AcceptStep(this, accepted, accept, request.Reply, request.Epoch) : null;
            case Verb.PartitionSettle:
                var decree = Decree.Read(request.Body.ToArray());
                return KeyOf(decree, request) is { } settled ? new SettleStep(this, settled, decree.Id, decree, request.Reply) : null;
            default:
                var (id, partition) = AcceptedDecree.Decode(request.Body);
                return IsRefused(request, DataKey.TableOf(partition.Span), DataKey.TokenOf(partition.Span)) ? null : new SettleStep(this, PartitionStates.KeyOf(partition.Span), id, given: null, request.Reply);
        }
    }

    private byte[]? KeyOf(Decree decree, in Request request)
    {
        var mutation = new MutationReader(decree.Mutation.Span);
        if (IsRefused(request, mutation.Table, mutation.Token))
        {
            return null;
        }

        Parts.Outliers?.Requests.Look(mutation.Table, mutation.Token, mutation.PartitionKey);
        return PartitionStates.KeyOf(mutation.Table, mutation.Token, mutation.PartitionKey);
    }

    private bool IsRefused(in Request request, StorageId table, Token token)
    {
        // What is decided is written also where the table was dropped a moment ago: a client may have been told.
        var isDecided = request.Verb is Verb.PartitionSettle or Verb.PartitionSettleAccepted;
        var refusal = !(isDecided ? Parts.Tables.Keeps(table) : Parts.Tables.Contains(table)) ? ReplyStatus.Stale
            : Parts.Engine.Format < StorageAreas.AgreementsSince ? ReplyStatus.Failed
            : Parts.Horizons.AnswersReads(table, token);
        if (refusal != ReplyStatus.Ok)
        {
            request.Reply.Send(refusal, []);
        }

        return refusal != ReplyStatus.Ok;
    }
}
