using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Writes;

/// <summary>
/// How long writes wait for this node's own replica when enough others have answered. It comes first when this node reads at ONE, so a client that writes and reads through one node
/// meets its own writes. But no write is held up for long: who is late once is not waited for again until it has answered.
/// </summary>
/// <remarks>All waits are equally long, so who began first ends first. What has ended by itself meanwhile stays in the line until its time comes, and is passed over.</remarks>
internal sealed class OwnReplica : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);

    /// <summary>Coarse: a wait may take that much longer.</summary>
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

    /// <summary>Its slot, if this node keeps the row and should be waited for; else -1.</summary>
    public int SlotIn(ReplicaSet replicas) => _isLate || IndexIn(replicas) is var slot && slot >= replicas.Answering ? -1 : slot;

    /// <summary>Its slot, late or not; -1: this node does not keep the row.</summary>
    public int IndexIn(ReplicaSet replicas) => replicas.IndexOf(_self);

    public void Answered(NodeId node)
    {
        if (_isLate && node == _self)
        {
            _isLate = false;
        }
    }

    /// <summary>From now on the write waits for nothing else.</summary>
    /// <returns>Since when: the write is told so when it has waited long enough.</returns>
    public long Await(WriteOperation write)
    {
        // Nothing is no time that a write waits since.
        var since = _time.GetTimestamp() | 1;
        using (_lock.Enter())
        {
            _waiting.Enqueue((write, since));
            if (!_isArmed)
            {
                _isArmed = true;
                _timer.Change(Patience, Timeout.InfiniteTimeSpan);
            }
        }

        return since;
    }

    public void Dispose() => _timer.Dispose();

    private void Tick()
    {
        while (TryTake(out var write, out var since))
        {
            if (write.OwnReplicaIsLate(since))
            {
                _isLate = true;
            }
        }
    }

    private bool TryTake(out WriteOperation write, out long since)
    {
        using (_lock.Enter())
        {
            if (_waiting.TryPeek(out var first) && _time.GetElapsedTime(first.Since) >= Patience)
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
