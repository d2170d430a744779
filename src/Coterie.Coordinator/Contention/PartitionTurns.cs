using Coterie.Model.Ids;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Contention;

/// <summary>Per-partition async locks. They serialize this node's conditional writes, which would otherwise preempt each other.</summary>
internal sealed class PartitionTurns
{
    private readonly TrackedLock _lock = new();

    /// <summary>The locked partitions, each with its queue of waiters, or null if none has waited.</summary>
    private readonly Dictionary<(StorageId Table, Token Token), Queue<TaskCompletionSource>?> _turns = [];

    /// <summary>Acquires the partition's lock. Disposing the result releases it.</summary>
    public async ValueTask<Turn> EnterAsync(StorageId table, Token token)
    {
        TaskCompletionSource? next = null;
        using (_lock.Enter())
        {
            if (!_turns.TryAdd((table, token), null))
            {
                next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                (_turns[(table, token)] ??= new Queue<TaskCompletionSource>()).Enqueue(next);
            }
        }

        if (next is not null)
        {
            await next.Task;
        }

        return new Turn(this, table, token);
    }

    private void Leave(StorageId table, Token token)
    {
        using (_lock.Enter())
        {
            if (_turns[(table, token)] is { } waiting && waiting.TryDequeue(out var next))
            {
                next.SetResult();
            }
            else
            {
                _turns.Remove((table, token));
            }
        }
    }

    public readonly struct Turn(PartitionTurns owner, StorageId table, Token token) : IDisposable
    {
        public void Dispose() => owner.Leave(table, token);
    }
}
