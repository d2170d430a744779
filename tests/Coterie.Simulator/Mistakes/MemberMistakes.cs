using System.Buffers;
using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes in range movement, simulated by tampering with messages between nodes.</summary>
public static class MemberMistakes
{
    /// <summary>A node that does not own a partition, or has handed it over, is counted as having acknowledged a write to it.</summary>
    public static FrameTampering AnyoneAcknowledges() => new(static (verb, header, body) =>
        verb is Verb.Mutate or Verb.MutateStamped && header is { Kind: PeerFrameKind.Reply, Code: (byte)ReplyStatus.Moved } ? (header with { Code = (byte)ReplyStatus.Ok }, []) : (header, body));

    /// <summary>A node that does not own a partition replies to a read of it with an empty result.</summary>
    public static FrameTampering AnyoneAnswers()
    {
        var forData = new HashSet<ulong>();
        return new((verb, header, body) =>
        {
            if (verb == Verb.Read && header.Kind == PeerFrameKind.Request && ((ReadRequestHead)body[0] & ReadRequestHead.Digest) == 0)
            {
                forData.Add(header.RequestId);
            }

            return header.Kind == PeerFrameKind.Reply && forData.Remove(header.RequestId) && header.Code == (byte)ReplyStatus.Moved
                ? (header with { Code = (byte)ReplyStatus.Ok }, Nothing())
                : (header, body);
        });
    }

    /// <summary>A new replica always reports that it has all data, so the old replicas leave too early.</summary>
    public static FrameTampering EveryoneIsReady() => Progress(static progress => progress with { Unready = 0 });

    /// <summary>In the joint step, no repair exchange can begin, and new replicas count as ready without their final one.</summary>
    public static FrameTampering LastComparisonIsLeftOut(SimulatedNode server) => new((verb, header, body) => verb switch
    {
        _ when header is not { Kind: PeerFrameKind.Reply, Code: (byte)ReplyStatus.Ok } => (header, body),
        _ when server.Node?.Metadata.Ring.Change?.Step != RingStep.Joint => (header, body),
        Verb.TreeBegin => (header with { Code = (byte)ReplyStatus.Overloaded }, []),
        Verb.RingProgress => (header, (RingProgress.Read(body) with { Unready = 0 }).ToBytes()),
        _ => (header, body),
    });

    /// <summary>In the joint step, a write reaches only the old replicas, but the joining node counts as having acknowledged it.</summary>
    public static FrameTampering OneSideCounts(SimulatedNode server)
    {
        var counted = new HashSet<ulong>();
        return new((verb, header, body) =>
        {
            if (verb is Verb.Mutate or Verb.MutateStamped && header.Kind == PeerFrameKind.Request && IsNewInJointStep(server))
            {
                counted.Add(header.RequestId);
                return (header, []);
            }

            return header.Kind == PeerFrameKind.Reply && counted.Remove(header.RequestId) ? (header with { Code = (byte)ReplyStatus.Ok }, []) : (header, body);
        });
    }

    /// <summary>Replicas accept requests routed by an outdated ring, so a removed node that returns counts towards quorums.</summary>
    public static FrameTampering EarlierRingsCount(SimulatedNode server) => new((verb, header, body) =>
        verb is Verb.Mutate or Verb.MutateStamped or Verb.Read && header.Kind == PeerFrameKind.Request && server.Node?.Metadata.Ring.LeastPlaced is { } least && header.Epoch < least
            ? (header with { Epoch = least }, body)
            : (header, body));

    /// <summary>A replica that is being filled reports that it is missing no rows.</summary>
    public static FrameTampering MissingRowsAreNotReported() => Replies(Verb.RowDifference, static _ => new RowDifference([], new RowSummaries(null, [], 0)).ToBytes());

    /// <summary>A hint is dropped although the replica refused it, because the range moved or the replica has no room.</summary>
    public static FrameTampering RefusedHintsAreForgotten() => new(static (verb, header, body) =>
        verb == Verb.Replay && header is { Kind: PeerFrameKind.Reply, Code: not (byte)ReplyStatus.Ok } ? (header with { Code = (byte)ReplyStatus.Ok }, []) : (header, body));

    /// <summary>A node that does not own a counter acknowledges an increment that it did not apply.</summary>
    public static FrameTampering AnyoneCounts() => Moved(Verb.Count, [0, 0, 1, 0, 1, 0, 0]);

    /// <summary>A leader acknowledges a write to a partition that has moved to another Raft group.</summary>
    public static FrameTampering FormerGroupsAcknowledge() => new(static (verb, header, body) =>
        verb == Verb.LeaderWriteOnce && header is { Kind: PeerFrameKind.Reply, Code: (byte)ReplyStatus.Ok } && body[0] == (byte)LeaderVerdict.Moved
            ? (header, [(byte)LeaderVerdict.Done])
            : (header, body));

    private static bool IsNewInJointStep(SimulatedNode node) =>
        node.Node is { Metadata: { Ring.Change.Step: RingStep.Joint } metadata, Id: var id } && metadata.Nodes.TryGetValue(id, out var member) && member.Tokens.IsEmpty;

    private static FrameTampering Moved(Verb changed, byte[] answer) => new((verb, header, body) =>
        verb == changed && header is { Kind: PeerFrameKind.Reply, Code: (byte)ReplyStatus.Moved } ? (header with { Code = (byte)ReplyStatus.Ok }, answer) : (header, body));

    private static FrameTampering Progress(Func<RingProgress, RingProgress> change) => Replies(Verb.RingProgress, body => change(RingProgress.Read(body)).ToBytes());

    private static FrameTampering Replies(Verb changed, Func<byte[], byte[]> change) => new((verb, header, body) =>
        verb == changed && header is { Kind: PeerFrameKind.Reply, Code: (byte)ReplyStatus.Ok } ? (header, change(body)) : (header, body));

    private static byte[] Nothing()
    {
        var answer = new ArrayBufferWriter<byte>();
        ReadReply.Begin(default(CreationTime), answer);
        new ReadResponseWriter(answer).Finish();
        return answer.WrittenSpan.ToArray();
    }
}

/// <summary>Planted mistake: a node keeps the rows of ranges that it handed over, and serves them if the ranges return.</summary>
public sealed class LeftoverRows(IStorageEngine inner) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(batch, static item => item.Area != StorageArea.Data || item.Operation != BatchOperation.DeleteRange);
}
