using Coterie.Cluster.Transport;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Paxos;

/// <summary>One round of requests to replicas that each do what they are asked for, or do not. Ends when so many have as are needed, or when so many cannot be had any more.</summary>
/// <param name="isGranted">Whether an answer says that it was done. Called under a lock.</param>
internal sealed class VoteRound(int asked, int needed, Func<ReplyStatus, byte[], bool> isGranted) : IReplySink
{
    // Who waits goes on where the answer came in, as other requests do.
    private readonly TaskCompletionSource<bool> _ended = new();
    private readonly TrackedLock _lock = new();
    private int _granted;
    private int _refused;

    /// <summary>True: so many have done it.</summary>
    public Task<bool> Ended => _ended.Task;

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        bool isEnd;
        bool isEnough;
        using (_lock.Enter())
        {
            if (isGranted(status, body.ToArray()))
            {
                _granted++;
            }
            else
            {
                _refused++;
            }

            isEnough = _granted >= needed;
            isEnd = isEnough || asked - _refused < needed;
        }

        if (isEnd)
        {
            _ended.TrySetResult(isEnough);
        }
    }
}
