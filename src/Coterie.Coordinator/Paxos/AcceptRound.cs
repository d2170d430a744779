using Coterie.Cluster.Transport;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Paxos;

/// <summary>Why a replica rejected a proposal.</summary>
internal enum AcceptRefusal
{
    Contention,
    FloorAhead,
}

/// <summary>Counts the replies to a Paxos accept or commit, until a quorum has succeeded or no longer can.</summary>
/// <param name="isGranted">Whether a reply counts as a success. Called under a lock.</param>
internal sealed class AcceptRound(int asked, int needed, Func<ReplyStatus, byte[], bool> isGranted) : IReplySink
{
    // The waiter continues on the thread that delivered the reply, as with other requests.
    private readonly TaskCompletionSource<bool> _ended = new();
    private readonly TrackedLock _lock = new();
    private int _granted;
    private int _refused;

    /// <summary>Completes with true if the quorum was reached.</summary>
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
