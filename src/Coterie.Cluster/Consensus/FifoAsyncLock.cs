using Coterie.Model.Threading;

namespace Coterie.Cluster.Consensus;

/// <summary>
/// An async lock that admits waiters in arrival order and lets them cancel. A semaphore or a channel would cancel a wait through the thread
/// pool, which the simulator cannot control.
/// </summary>
public sealed class FifoAsyncLock
{
    private readonly TrackedLock _gate = new();
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private bool _taken;

    /// <summary>Completes when the caller holds the lock. The caller must release it with <see cref="Leave"/>.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled; the caller does not hold the lock.</exception>
    public async Task EnterAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using (_gate.Enter())
        {
            if (!_taken)
            {
                _taken = true;
                return;
            }

            _waiting.Enqueue(turn);
        }

        using var givingUp = cancellationToken.UnsafeRegister(
            static (waiting, token) => ((TaskCompletionSource)waiting!).TrySetCanceled(token), turn);
        await turn.Task;
    }

    public void Leave()
    {
        using (_gate.Enter())
        {
            while (_waiting.TryDequeue(out var next))
            {
                // Skip waiters that have cancelled.
                if (next.TrySetResult())
                {
                    return;
                }
            }

            _taken = false;
        }
    }
}
