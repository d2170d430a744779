using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Batches the Raft messages of all groups into one frame per target node, so that a tick of a hundred groups costs one frame per pair of
/// nodes. Thread-safe; preserves the order of messages between two members.
/// </summary>
internal sealed class RaftMessageBatcher(IMessenger messenger) : IReplySink
{
    private const int FrameBytesMax = 4 * 1024 * 1024;
    private const int SpareFramesMax = 8;

    private static readonly TimeSpan FrameTimeout = TimeSpan.FromSeconds(1);

    private readonly TrackedLock _gate = new();
    private readonly Queue<(NodeId Target, ArrayBufferWriter<byte> Frame)> _unsent = [];

    /// <summary>For each node, the unsent frame that still takes messages.</summary>
    private readonly Dictionary<NodeId, ArrayBufferWriter<byte>> _open = [];
    private readonly Stack<ArrayBufferWriter<byte>> _spare = [];
    private readonly ArrayBufferWriter<byte> _message = new();

    /// <summary>True while a thread is sending. Only one does at a time, which preserves the order.</summary>
    private bool _isFlushing;

    /// <summary>Queues a message without sending it, so it may be called under a member's lock.</summary>
    public void Add(NodeId target, GroupId group, RaftMessage message)
    {
        using (_gate.Enter())
        {
            if (!_open.TryGetValue(target, out var frame) || frame.WrittenCount > FrameBytesMax)
            {
                _open[target] = frame = _spare.TryPop(out var spare) ? spare : new ArrayBufferWriter<byte>();
                _unsent.Enqueue((target, frame));
            }

            _message.ResetWrittenCount();
            RaftMessageCodec.Write(message, _message);
            frame.WriteUInt64(group.Value);
            frame.WriteBlock(_message.WrittenSpan);
        }
    }

    /// <summary>Sends all messages, or leaves them to the thread that is already sending. The caller must hold no lock.</summary>
    public void Flush()
    {
        ArrayBufferWriter<byte>? sent = null;
        while (Next(sent) is var (target, frame))
        {
            messenger.Send(target, Verb.Raft, frame.WrittenSpan, FrameTimeout + TransferTime.OnNarrowLink(frame.WrittenCount), this, 0);
            sent = frame;
        }
    }

    void IReplySink.OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        // Replies are ignored: later Raft messages recover from a lost one.
    }

    /// <param name="sent">The frame that this thread has just sent; null at its first call.</param>
    private (NodeId Target, ArrayBufferWriter<byte> Frame)? Next(ArrayBufferWriter<byte>? sent)
    {
        using (_gate.Enter())
        {
            if (sent is null && _isFlushing)
            {
                return null;
            }

            if (sent is not null && _spare.Count < SpareFramesMax)
            {
                sent.ResetWrittenCount();
                _spare.Push(sent);
            }

            _isFlushing = _unsent.TryDequeue(out var next);
            if (_isFlushing && _open[next.Target] == next.Frame)
            {
                _open.Remove(next.Target);
            }

            return _isFlushing ? next : null;
        }
    }
}
