using Coterie.Cluster.Transport;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Hints;

/// <summary>Sends one chunk of hints to one replica as <see cref="ReplayCore"/> directs, and completes after the last reply.</summary>
/// <param name="placed">The epoch by which the hints were routed.</param>
internal sealed class ReplayOperation(
    IMessenger messenger, NodeId target, Epoch placed, ReplayCore core, IReadOnlyList<ReadOnlyMemory<byte>> mutations,
    HintCounters counters, TimeSpan timeout) : IReplySink
{
    private readonly TrackedLock _lock = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _sending;
    private long _sentBytes;

    public long SentBytes => Volatile.Read(ref _sentBytes);

    public Task RunAsync()
    {
        SendAll();
        return _ended.Task;
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        Count(slot, status);
        using (_lock.Enter())
        {
            core.OnReply(slot, status);
        }

        SendAll();
    }

    private void Count(int slot, ReplyStatus status)
    {
        switch (status)
        {
            case ReplyStatus.Ok:
                counters.HintReplayed(mutations[slot].Length);
                break;
            case ReplyStatus.Stale:
                counters.HintDropped(HintDrop.Stale);
                break;
            default:
                counters.Unanswered.Increment();
                break;
        }
    }

    /// <summary>
    /// Sends as many hints as the window allows. Only one call sends at a time: a reply that arrives during a send returns at once, and the
    /// running loop continues. If each reply sent the next hint itself, the stack would grow with every reply.
    /// </summary>
    private void SendAll()
    {
        using (_lock.Enter())
        {
            if (_sending)
            {
                return;
            }

            _sending = true;
        }

        while (TakeNext(out var index))
        {
            Interlocked.Add(ref _sentBytes, mutations[index].Length);
            messenger.Send(target, Verb.Replay, mutations[index].Span, timeout, this, index, placed);
        }
    }

    private bool TakeNext(out int index)
    {
        using (_lock.Enter())
        {
            if (core.TryNext(out index))
            {
                return true;
            }

            _sending = false;
            if (core.IsEnded)
            {
                _ended.TrySetResult();
            }

            return false;
        }
    }
}
