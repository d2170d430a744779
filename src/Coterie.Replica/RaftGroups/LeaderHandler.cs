using System.Diagnostics.CodeAnalysis;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Outliers;
using Coterie.Replica.RaftGroups.StateMachine;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Handles coordinators' requests to a Raft leader: writes, compare-and-sets and read barriers. A member that does not lead replies with
/// the leader. Every write is fully validated before it enters the log.
/// </summary>
public sealed class LeaderHandler(GroupMembers members, LiveTables tables, TimeProvider time, ReplicaCounters counters, PartitionOutliers outliers, ILogger<LeaderHandler> logger) : IRequestHandler
{
    public void Handle(in Request request)
    {
        try
        {
            if (time.GetTimestamp() > request.Deadline)
            {
                counters.Expired.Increment();
                Answer(request, LeaderVerdict.Busy);
                return;
            }

            var reader = new ByteReader(request.Body);
            var member = members.Find(new GroupId(reader.ReadUInt64()));
            switch (request.Verb)
            {
                case Verb.LeaderWriteOnce:
                    Write(request, member, OnceOf(request, ref reader), reader.ReadBytes(reader.Remaining));
                    break;
                case Verb.LeaderCompareAndSetOnce:
                    CompareAndSet(request, member, OnceOf(request, ref reader), Model.Messages.CompareAndSet.Read(reader.ReadBytes(reader.Remaining)));
                    break;
                case Verb.GroupProgress:
                    reader.ExpectEnd("the question for progress");
                    request.Reply.Send(member is null ? ReplyStatus.Stale : ReplyStatus.Ok, member?.Progress.ToBytes());
                    break;
                default:
                    reader.ExpectEnd("the question for the leader");
                    if (member is null)
                    {
                        Answer(request, LeaderVerdict.NotLeader);
                    }
                    else
                    {
                        member.Barrier(request.Deadline, request.Reply);
                    }

                    break;
            }
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            ReplicaLog.Malformed(logger, "request for the leader", request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }

    private OnceWrite OnceOf(in Request request, ref ByteReader reader)
    {
        var asked = RetryableWrite.Read(ref reader);
        return new OnceWrite(asked.Id, request.Deadline - time.UnitsOf(asked.Span), asked.IsRetry, asked.IsOfRestore);
    }

    private void Write(in Request request, GroupMember? member, OnceWrite? once, ReadOnlySpan<byte> mutation)
    {
        MutationReader.Validate(mutation);
        var reader = new MutationReader(mutation);
        if (IsHere(request, member, reader.Table))
        {
            outliers.Requests.Observe(reader.Table, reader.Token, reader.PartitionKey);
            member.Write(mutation, once, request.Deadline, request.Reply);
        }
    }

    private void CompareAndSet(in Request request, GroupMember? member, OnceWrite? once, CompareAndSet.Parts parts)
    {
        var read = new ReadCommandReader(parts.Read);
        if (!read.IsSingle)
        {
            throw new MalformedDataException("a compare-and-set of more than one partition");
        }

        MutationReader.Validate(parts.Mutation);
        var mutation = new MutationReader(parts.Mutation);
        if (mutation.Table != read.Table || !mutation.PartitionKey.SequenceEqual(read.PartitionKey))
        {
            throw new MalformedDataException("a compare-and-set that writes another partition than it compares");
        }

        if (IsHere(request, member, read.Table))
        {
            outliers.Requests.Observe(read.Table, read.Token, read.PartitionKey);
            member.CompareAndSet(parts, once, request.Deadline, request.Reply);
        }
    }

    /// <summary>Whether this node has the table and a member of the group. If not, the refusal has been sent.</summary>
    private bool IsHere(in Request request, [NotNullWhen(true)] GroupMember? member, StorageId table)
    {
        if (!tables.Contains(table))
        {
            // If this node has not learned of the table yet, the coordinator retries.
            counters.Stale.Increment();
            Answer(request, tables.IsNotYetKnown(table) ? LeaderVerdict.Busy : LeaderVerdict.Stale);
            return false;
        }

        if (member is null)
        {
            Answer(request, LeaderVerdict.NotLeader);
            return false;
        }

        return true;
    }

    private static void Answer(in Request request, LeaderVerdict verdict) => request.Reply.Send(ReplyStatus.Ok, new LeaderReply(verdict).ToBytes());
}
