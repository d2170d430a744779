using Coterie.Cluster.Ring;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Model.Reads;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Reads.Repair;

/// <summary>Runs a limited number of ASYNC read repairs at a time; more are left to a later read. Disposal waits for them.</summary>
internal sealed class BackgroundRepairs(int max, Counter dropped, Func<ReadCommand, ReplicaSet, ReadContext, Task> repair) : IAsyncDisposable
{
    private readonly TrackedLock _lock = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _running;
    private bool _stopping;

    public void Start(ReadCommand command, ReplicaSet replicas, ReadContext context)
    {
        using (_lock.Enter())
        {
            if (_stopping || _running >= max)
            {
                dropped.Increment();
                return;
            }

            _running++;
        }

        _ = RunAsync(command, replicas, context);
    }

    public async ValueTask DisposeAsync()
    {
        using (_lock.Enter())
        {
            _stopping = true;
            if (_running == 0)
            {
                _drained.TrySetResult();
            }
        }

        await _drained.Task;
    }

    private async Task RunAsync(ReadCommand command, ReplicaSet replicas, ReadContext context)
    {
        try
        {
            await repair(command, replicas, context);
        }
        finally
        {
            using (_lock.Enter())
            {
                _running--;
                if (_stopping && _running == 0)
                {
                    _drained.TrySetResult();
                }
            }
        }
    }
}
