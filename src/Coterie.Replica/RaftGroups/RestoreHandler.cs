using System.Buffers;
using System.Buffers.Binary;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Replica.Damage;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.Tables;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>Serves Raft members that are behind the compacted log or lost their disks: pages of rows, and this member's term.</summary>
public sealed class RestoreHandler(
    GroupMembers members, GroupTables tables, MemberStates states, IStorageEngine engine, ReplicaCounters counters,
    ILogger<RestoreHandler> logger) : IRequestHandler
{
    public StepSizes Steps { get; init; } = StepSizes.Default;

    /// <summary>The store without its unreadable rows. Only a group's only copy is read through it.</summary>
    public required IStorageEngine Readable { get; init; }

    public required UnreadableLosses Unreadable { get; init; }

    public void Handle(in Request request)
    {
        try
        {
            if (request.Verb == Verb.GroupTerm)
            {
                AnswerTerm(request);
                return;
            }

            // Check the applied index before reading, so that the rows may be newer than requested but never older.
            var asked = RowsRequest.Read(request.Body);
            if (StampFor(asked, request.Epoch) is not { } stamp)
            {
                request.Reply.Send(ReplyStatus.Stale, []);
            }
            else if (!engine.TrySchedule(new RowsWork(this, asked, request.Epoch, stamp, request.Reply)))
            {
                request.Reply.Send(ReplyStatus.Overloaded, []);
            }
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            GroupLog.Malformed(logger, request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }

    private void AnswerTerm(in Request request)
    {
        var group = request.Body.Length == sizeof(ulong)
            ? new GroupId(BinaryPrimitives.ReadUInt64BigEndian(request.Body))
            : throw new MalformedDataException($"a group of {request.Body.Length} bytes");
        if (members.Find(group) is { } member)
        {
            request.Reply.Send(ReplyStatus.Ok, member.Source.TermFor(request.From).ToBytes());
        }
        else
        {
            // This node does not know the group yet.
            request.Reply.Send(ReplyStatus.Stale, []);
        }
    }

    private void AnswerRows(in RowsRequest asked, Epoch placed, long stamp, ReplyTo reply)
    {
        var entries = new ArrayBufferWriter<byte>();
        byte[]? next;
        try
        {
            var alone = members.Find(asked.Group)?.Status.Group is { Present.Length: 1 } group ? group : null;
            next = ReadPage(alone is null ? engine : Readable, asked, entries);

            // All tables are asked, so that the operator sees their losses together.
            if (alone is not null && tables.TablesOf(asked.Group).FindAll(table => Unreadable.HoldBack(table, alone)).Count > 0)
            {
                reply.Send(ReplyStatus.Failed, []);
                return;
            }
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool.
            counters.Corrupt.Increment();
            ReplicaLog.TreeNotAnswered(logger, Verb.GroupRows, exception);
            reply.Send(ReplyStatus.Failed, []);
            return;
        }

        // Check again: if this member began its own fetch while the page was read, it has removed rows.
        if (StampFor(asked, placed) is null)
        {
            reply.Send(ReplyStatus.Stale, []);
            return;
        }

        var body = new ArrayBufferWriter<byte>(entries.WrittenCount + 64);
        body.WriteInt64(stamp);
        body.WriteBlock(next ?? []);
        body.WriteBlock(entries.WrittenSpan);
        reply.Send(ReplyStatus.Ok, body.WrittenSpan);
    }

    /// <summary>The highest timestamp of the group's rows. Null if rows are missing here, or if the requester sees other ranges due to a split.</summary>
    private long? StampFor(in RowsRequest asked, Epoch placed) =>
        tables.HasPartsAsOf(asked.Group, placed)
        && tables.PendingChildren(asked.Group).TrueForAll(part => states.Of(part.Id) is RangeState.Absent or RangeState.Complete)
            ? members.Find(asked.Group)?.Source.StampIfApplied(asked.Least) : null;

    /// <summary>Reads a page of rows. Returns the key to continue from, or null after the last page.</summary>
    private byte[]? ReadPage(IStorageEngine store, in RowsRequest asked, ArrayBufferWriter<byte> entries)
    {
        foreach (var range in tables.ScopeOf(asked.Group).Ranges)
        {
            if (asked.From.AsSpan().SequenceCompareTo(range.Upper) >= 0)
            {
                continue;
            }

            var lower = asked.From.AsSpan().SequenceCompareTo(range.Lower) > 0 ? asked.From : range.Lower;
            using var cursor = store.Scan(StorageArea.Data, lower, range.Upper, reverse: false);
            while (cursor.MoveNext())
            {
                if (entries.WrittenCount >= Steps.CopiedBytes)
                {
                    return cursor.Key.ToArray();
                }

                EntryList.Write(entries, cursor.Key, cursor.Value);
            }
        }

        return null;
    }

    private sealed class RowsWork(RestoreHandler owner, RowsRequest asked, Epoch placed, long stamp, ReplyTo reply) : IStorageWork
    {
        public void Run() => owner.AnswerRows(asked, placed, stamp, reply);
    }
}
