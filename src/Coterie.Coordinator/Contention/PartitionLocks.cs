using Coterie.Model.Threading;

namespace Coterie.Coordinator.Contention;

/// <summary>Per-partition async locks. They serialize this node's conditional writes, which would otherwise preempt each other.</summary>
internal sealed class PartitionLocks
{
    private readonly TrackedLock _lock = new();

    /// <summary>The locked partitions, each with its queue of waiters, or null if none has waited.</summary>
    private readonly Dictionary<(StorageId Table, Token Token), Queue<TaskCompletionSource>?> _locked = [];

    /// <summary>Acquires the partition's lock. Disposing the result releases it.</summary>
    public async ValueTask<Permit> EnterAsync(StorageId table, Token token)
    {
        TaskCompletionSource? next = null;
        using (_lock.Enter())
        {
            if (!_locked.TryAdd((table, token), null))
            {
                next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                (_locked[(table, token)] ??= new Queue<TaskCompletionSource>()).Enqueue(next);
            }
        }

        if (next is not null)
        {
            await next.Task;
        }

        return new Permit(this, table, token);
    }

    private void Leave(StorageId table, Token token)
    {
        using (_lock.Enter())
        {
            if (_locked[(table, token)] is { } waiting && waiting.TryDequeue(out var next))
            {
                next.SetResult();
            }
            else
            {
                _locked.Remove((table, token));
            }
        }
    }

    public readonly struct Permit(PartitionLocks owner, StorageId table, Token token) : IDisposable
    {
        public void Dispose() => owner.Leave(table, token);
    }
}
