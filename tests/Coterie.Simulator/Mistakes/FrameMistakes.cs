using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes that are simulated by tampering with frames between nodes.</summary>
public static class FrameMistakes
{
    // The size of a digest reply: a format, a hash and a timestamp. No data reply has this size: it is longer if it has a partition, else shorter.
    private const int ReadDigestBytes = 25;

    /// <summary>A replica that refused a mutation is counted as having acknowledged it.</summary>
    public static FrameTampering RefusalsCountAsAcknowledgements() => new(static (verb, header, body) =>
        verb is Verb.Mutate or Verb.MutateStamped && header.Kind == PeerFrameKind.Reply ? (header with { Code = (byte)ReplyStatus.Ok }, body) : (header, body));

    /// <summary>A replica does not report that it already has a server timestamp greater than the write's.</summary>
    public static FrameTampering NewerTimestampsAreNotReported() => new(static (verb, header, body) =>
        verb == Verb.MutateStamped && header.Kind == PeerFrameKind.Reply ? (header, []) : (header, body));

    /// <summary>A retry of a write that an earlier leader may have applied is sent as a new write.</summary>
    public static FrameTampering RetriesLookLikeNewWrites() => new(static (verb, header, body) =>
    {
        if (verb is not (Verb.LeaderWriteOnce or Verb.LeaderCompareAndSetOnce) || header.Kind != PeerFrameKind.Request)
        {
            return (header, body);
        }

        var head = body.AsSpan(sizeof(ulong), RetryableWrite.Bytes);
        var reader = new ByteReader(head);
        var asked = RetryableWrite.Read(ref reader);
        if (asked.IsRetry)
        {
            head[0] ^= 0xFF;
            head[^1] = 0;
        }

        return (header, body);
    });

    /// <summary>A replica that applied an increment sometimes reports overload, so another replica applies it too.</summary>
    public static FrameTampering CountsAreDenied() => new(static (verb, header, body) =>
        verb == Verb.Count && header.Kind == PeerFrameKind.Reply && header.Code == (byte)ReplyStatus.Ok && header.RequestId % 8 == 0
            ? (header with { Code = (byte)ReplyStatus.Overloaded }, [])
            : (header, body));

    /// <summary>A replica's acknowledgement of a read repair does not count while the condition holds.</summary>
    public static FrameTampering ReadRepairsDoNotCount(Func<bool> condition) => new((verb, header, body) =>
        verb == Verb.ReadRepair && header.Kind == PeerFrameKind.Reply && condition()
            ? (header with { Code = (byte)ReplyStatus.Failed }, [])
            : (header, body));

    /// <summary>Messages omit their sender's epoch, so a receiver never learns that its metadata is stale.</summary>
    public static FrameTampering EpochsAreOmitted() => new(static (_, header, body) => (header with { Epoch = new Epoch(0) }, body));

    /// <summary>Every query of the metadata's voters fails. Unlike a cut, this leaves a reply that a mistake can change.</summary>
    /// <param name="failuresConfirm">The mistake: a failed query counts as the answer that there is no later epoch.</param>
    public static FrameTampering MetadataPullsFail(bool failuresConfirm) => new((verb, header, body) =>
    {
        header = header with { Epoch = Epoch.Zero };
        if (verb != Verb.MetadataPull || header.Kind != PeerFrameKind.Reply)
        {
            return (header, body);
        }

        // The version, epoch zero and no entries.
        byte[] nothingNew = [1, .. new byte[sizeof(long) + sizeof(int)]];
        return failuresConfirm ? (header, nothingNew) : (header with { Code = (byte)ReplyStatus.Failed }, []);
    });

    /// <summary>A replica that stopped at its row limit claims to have no more rows, so the remaining rows appear absent.</summary>
    public static FrameTampering ShortReadsAreHidden() => new(static (verb, header, body) =>
        verb == Verb.Read && header.Kind == PeerFrameKind.Reply && header.Code == (byte)ReplyStatus.Ok && body.Length != ReadDigestBytes
            ? (header, Rewritten(body, stoppedAfter: null))
            : (header, body));

    /// <summary>Brief replies, which omit dead rows, are merged like full ones, so a replica appears not to have the rows that it omitted.</summary>
    public static FrameTampering BriefAnswersAreMerged() => new(static (verb, header, body) =>
    {
        if (verb == Verb.Read && header.Kind == PeerFrameKind.Request && body[0] == (byte)ReadRequestHead.Data)
        {
            body[0] = (byte)ReadRequestHead.Brief;
        }

        return verb == Verb.Read && header.Kind == PeerFrameKind.Reply && header.Code == (byte)ReplyStatus.Ok && body.Length != ReadDigestBytes
            ? (header, Rewritten(body, ReadReply.Decode(body).StoppedAfter))
            : (header, body);
    });

    /// <summary>Requests are executed no matter how late they arrive.</summary>
    public static FrameTampering RequestsNeverExpire() => new(static (_, header, body) =>
        (header.Kind == PeerFrameKind.Request ? header with { TimeoutMilliseconds = int.MaxValue } : header, body));

    private static byte[] Rewritten(byte[] body, ResumePoint? stoppedAfter)
    {
        var response = ReadReply.Decode(body);
        var changed = new ArrayBufferWriter<byte>();
        ReadReply.Begin(ReadReply.HorizonOf(body), changed);
        var writer = new ReadResponseWriter(changed);
        foreach (var partition in response.Partitions)
        {
            writer.BeginPartition(partition.Token, partition.PartitionKey.Span, partition.PartitionDeletion);
            foreach (var range in partition.Ranges)
            {
                writer.Range(range.EntryKey.Span, range.Deletion);
            }

            writer.Static(partition.Static.Span);
            foreach (var row in partition.Rows)
            {
                writer.Row(row.EntryKey.Span, row.Row.Span);
            }

            writer.EndPartition(partition.Limited);
        }

        if (stoppedAfter is { } stop)
        {
            writer.FinishStopped(stop.Token, stop.PartitionKey.Span, stop.EntryKey.Span);
        }
        else
        {
            writer.Finish();
        }

        return changed.WrittenSpan.ToArray();
    }
}
