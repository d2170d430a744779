using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups;

/// <summary>Answers the node that compares a Raft group's members. See docs/decisions/0047-comparing-raft-members.md.</summary>
public sealed class RoundHandler(
    GroupMembers members, GroupTables tables, IStorageEngine engine, ReplicaCounters counters, ILogger<RoundHandler> logger)
    : IRequestHandler
{
    public void Handle(in Request request)
    {
        try
        {
            var reader = new ByteReader(request.Body);
            var group = new GroupId(reader.ReadUInt64());
            if (members.Find(group)?.Rounds is not { } member)
            {
                request.Reply.Send(ReplyStatus.Stale, []);
                return;
            }

            switch (request.Verb)
            {
                case Verb.GroupRoundBegin:
                    var status = member.Begin(RoundBegin.Read(request.Body), out var begun);
                    request.Reply.Send(status, status == ReplyStatus.Ok ? begun.ToBytes() : []);
                    break;
                case Verb.GroupRoundMark:
                    var mark = member.TryMark(RoundOf(request.Body));
                    request.Reply.Send(mark is null ? ReplyStatus.Stale : ReplyStatus.Ok, mark?.ToBytes());
                    break;
                case Verb.GroupDigest:
                    Digest(member, DigestRequest.Read(request.Body), request.Reply);
                    break;
                case Verb.GroupRoundEnd:
                    member.End(RoundOf(request.Body));
                    request.Reply.Send(ReplyStatus.Ok, []);
                    break;
                default:
                    reader.ExpectEnd("a request to refill");
                    request.Reply.Send(member.TryRefill() ? ReplyStatus.Ok : ReplyStatus.Overloaded, []);
                    break;
            }
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            ReplicaLog.Malformed(logger, "request of a comparison", request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }

    private static GroupRound RoundOf(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var round = GroupRound.Read(ref reader);
        reader.ExpectEnd("a round");
        return round;
    }

    private void Digest(RoundMember member, DigestRequest asked, ReplyTo reply)
    {
        if (member.TryAcquire(asked, out var isAwaited) is not { } snapshot)
        {
            reply.Send(isAwaited ? ReplyStatus.Overloaded : ReplyStatus.Stale, []);
        }
        else if (!engine.TrySchedule(new DigestWork(this, asked, snapshot, reply)))
        {
            snapshot.Release();
            reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    private (ReplyStatus Status, byte[] Body) ReadDigest(DigestRequest asked, RoundSnapshot snapshot)
    {
        try
        {
            // Refuse if the epoch has changed since the round began. The group's ranges may then be different, and the table's rows may
            // have been removed before the snapshot was taken.
            var owned = tables.RangesOf(asked.Round.Group, asked.Table);
            return tables.Epoch != snapshot.Epoch || asked.LiveAt.CompareTo(snapshot.TakenAt) < 0
                ? (ReplyStatus.Stale, [])
                : (ReplyStatus.Ok, new LiveRowsDigest(snapshot.Store, asked.LiveAt).Read(owned, asked.Range).ToBytes());
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool.
            counters.Corrupt.Add(exception is StorageCorruptException ? 1 : 0);
            ReplicaLog.TreeNotAnswered(logger, Verb.GroupDigest, exception);
            return (ReplyStatus.Failed, []);
        }
        finally
        {
            snapshot.Release();
        }
    }

    private sealed class DigestWork(RoundHandler owner, DigestRequest asked, RoundSnapshot snapshot, ReplyTo reply) : IStorageWork
    {
        public void Run()
        {
            var (status, body) = owner.ReadDigest(asked, snapshot);
            reply.Send(status, body);
        }
    }
}
