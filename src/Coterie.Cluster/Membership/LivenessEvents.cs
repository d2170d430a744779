using Coterie.Model.Threading;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Membership;

/// <summary>Delivers changes of liveness to a listener in order, one at a time and with no lock held.</summary>
internal sealed class LivenessEvents(Action<NodeId, bool> listener, ILogger logger)
{
    private readonly TrackedLock _lock = new();
    private readonly Queue<(NodeId Node, bool Alive)> _pendingEvents = [];
    private bool _raising;

    /// <summary>Queues the change and, unless another caller is already doing so, raises all queued events.</summary>
    public void Raise(NodeId node, bool alive)
    {
        using (_lock.Enter())
        {
            _pendingEvents.Enqueue((node, alive));
            if (_raising)
            {
                return;
            }

            _raising = true;
        }

        while (TryNextEvent(out var change))
        {
            try
            {
                LockOrder.CheckNoneHeld();
                listener(change.Node, change.Alive);
            }
            catch (Exception exception) when (exception is not BrokenInvariantException)
            {
                LivenessLog.ListenerFailed(logger, exception);
            }
        }
    }

    private bool TryNextEvent(out (NodeId Node, bool Alive) change)
    {
        using (_lock.Enter())
        {
            _raising = _pendingEvents.TryDequeue(out change);
            return _raising;
        }
    }
}
