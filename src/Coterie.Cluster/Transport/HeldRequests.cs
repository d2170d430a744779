using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Transport;

/// <summary>Buffers requests that carry a newer epoch while this node catches up from their sender, then dispatches them. Also starts a catch-up when a frame
/// that needs no buffering, such as a heartbeat, carries a newer epoch.</summary>
/// <remarks>One loop runs, and only while there is work. If the catch-up fails, the requests get <see cref="ReplyStatus.Failed"/>: applying them under an older
/// schema could write to a dropped table. Invariant: <see cref="_bytes"/> is the total body size of <see cref="_waiting"/>.</remarks>
/// <param name="far">Handles the senders in other data centres, so that a local request never waits for a pull from there.</param>
internal sealed class HeldRequests(TransportContext context, VerbDispatcher dispatcher, HeldRequests? far = null)
{
    private readonly TrackedLock _lock = new();
    private readonly List<Held> _waiting = [];
    private int _bytes;
    private NodeId _from;
    private Epoch _target;
    private bool _stopped;
    private bool _running;
    private Task _loop = Task.CompletedTask;

    /// <summary>Starts a catch-up because a peer has sent a newer epoch.</summary>
    public void Seen(NodeId from, Epoch epoch)
    {
        if (far is not null && context.IsFar(from))
        {
            far.Seen(from, epoch);
            return;
        }

        using (_lock.Enter())
        {
            if (_stopped || epoch <= _target)
            {
                return;
            }

            RaiseTarget(from, epoch);
        }

        EnsureRunning();
    }

    /// <summary>Buffers a copy of the request until this node has caught up. Returns false if there is no room.</summary>
    public bool TryHold(in Request request, Epoch epoch)
    {
        if (far is not null && context.IsFar(request.From))
        {
            return far.TryHold(request, epoch);
        }

        using (_lock.Enter())
        {
            if (_stopped
                || _waiting.Count >= context.Options.HeldRequestsMax
                || _bytes + request.Body.Length > context.Options.HeldBytesMax)
            {
                return false;
            }

            var copy = PooledArray.Rent(request.Body.Length);
            request.Body.CopyTo(copy);
            _waiting.Add(new Held(request.From, request.Verb, copy, request.Body.Length, request.Deadline, request.Reply, epoch));
            _bytes += request.Body.Length;
            RaiseTarget(request.From, epoch);
        }

        context.Counters.HeldRequests.Increment();
        EnsureRunning();
        return true;
    }

    public async Task StopAsync()
    {
        Task loop;
        using (_lock.Enter())
        {
            _stopped = true;
            loop = _loop;
        }

        await (far?.StopAsync() ?? Task.CompletedTask);
        await loop;
    }

    private void RaiseTarget(NodeId from, Epoch epoch)
    {
        if (epoch > _target)
        {
            _target = epoch;
            _from = from;
        }
    }

    private void EnsureRunning()
    {
        using (_lock.Enter())
        {
            if (_running || _stopped)
            {
                return;
            }

            _running = true;
        }

        var loop = RunAsync();
        using (_lock.Enter())
        {
            if (!loop.IsCompleted)
            {
                _loop = loop;
            }
        }
    }

    private async Task RunAsync()
    {
        var more = true;
        while (more)
        {
            NodeId from;
            Epoch target;
            using (_lock.Enter())
            {
                (from, target) = (_from, _target);
            }

            if (target > context.Gate.Current)
            {
                await context.Gate.CatchUpAsync(from, target);
            }

            foreach (var held in TakeUpTo(target))
            {
                HandOn(held);
            }

            more = HasMore();
        }
    }

    /// <summary>Removes and returns the held requests up to the target epoch. Requests with a later epoch wait for the next catch-up.</summary>
    private List<Held> TakeUpTo(Epoch target)
    {
        using (_lock.Enter())
        {
            var taken = _waiting.FindAll(held => held.Epoch <= target);
            _waiting.RemoveAll(held => held.Epoch <= target);
            foreach (var held in taken)
            {
                _bytes -= held.Count;
            }

            return taken;
        }
    }

    private void HandOn(in Held held)
    {
        if (held.Epoch <= context.Gate.Current)
        {
            dispatcher.Dispatch(new Request(held.From, held.Verb, held.Body.AsSpan(0, held.Count), held.Deadline, held.Reply, held.Epoch));
        }
        else
        {
            context.Counters.FailedRequests.Increment();
            held.Reply.Send(ReplyStatus.Failed, []);
        }

        PooledArray.Return(held.Body);
    }

    private bool HasMore()
    {
        using (_lock.Enter())
        {
            if (_waiting.Count > 0 && !_stopped)
            {
                return true;
            }

            // If the catch-up failed, do not retry at once: a peer that cannot deliver would make this loop run for ever. The next frame
            // with a later epoch starts the next attempt.
            _target = context.Gate.Current;
            _running = false;
            return false;
        }
    }

    private readonly record struct Held(NodeId From, Verb Verb, byte[] Body, int Count, long Deadline, ReplyTo Reply, Epoch Epoch);
}
