using Coterie.Cluster.Ring;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// Makes a write wait briefly for this node's own replica after enough others have acknowledged. Reads at ONE prefer that replica, so a
/// client that uses one node reads its own writes. Once the replica is late, writes stop waiting for it until it replies again.
/// </summary>
/// <remarks>
/// All waits are equally long, so a FIFO queue orders the deadlines. A write that completes early stays queued until its deadline, and is
/// then skipped.
/// </remarks>
internal sealed class OwnReplica : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(100);

    /// <summary>The timer's granularity: a wait may last this much longer.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(25);

    private readonly NodeId _self;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly TrackedLock _lock = new();
    private readonly Queue<(WriteOperation Write, long Since)> _waiting = new();
    private volatile bool _isLate;
    private bool _isArmed;

    public OwnReplica(NodeId self, TimeProvider time)
    {
        _self = self;
        _time = time;
        _timer = time.CreateTimer(static state => ((OwnReplica)state!).Tick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The local replica's slot, or -1 if there is none or writes should not wait for it.</summary>
    public int SlotIn(ReplicaSet replicas) => _isLate || IndexIn(replicas) is var slot && slot >= replicas.Answering ? -1 : slot;

    /// <summary>The local replica's slot even if it is late; -1 if this node is not a replica.</summary>
    public int IndexIn(ReplicaSet replicas) => replicas.IndexOf(_self);

    public void Answered(NodeId node)
    {
        if (_isLate && node == _self)
        {
            _isLate = false;
        }
    }

    /// <summary>Starts the timeout for a write that is waiting only for the local replica, or for the second of two.</summary>
    /// <returns>The start time, which is passed back to the write on expiry to identify this wait.</returns>
    public long Await(WriteOperation write)
    {
        // Never zero, which means that a write is not waiting.
        var since = _time.GetTimestamp() | 1;
        using (_lock.Enter())
        {
            _waiting.Enqueue((write, since));
            if (!_isArmed)
            {
                _isArmed = true;
                _timer.Change(MaxWait, Timeout.InfiniteTimeSpan);
            }
        }

        return since;
    }

    public void Dispose() => _timer.Dispose();

    private void Tick()
    {
        while (TryTake(out var write, out var since))
        {
            if (write.StopWaiting(since))
            {
                _isLate = true;
            }
        }
    }

    private bool TryTake(out WriteOperation write, out long since)
    {
        using (_lock.Enter())
        {
            if (_waiting.TryPeek(out var first) && _time.GetElapsedTime(first.Since) >= MaxWait)
            {
                (write, since) = _waiting.Dequeue();
                return true;
            }

            (write, since) = (null!, 0);
            _isArmed = _waiting.Count > 0;
            if (_isArmed)
            {
                _timer.Change(Period, Timeout.InfiniteTimeSpan);
            }

            return false;
        }
    }
}
