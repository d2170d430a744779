using Coterie.Model.Ids;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Contention;

/// <summary>Conditional writes of one partition through this node take turns: rivals that could have waited for one another would only trip each other.</summary>
internal sealed class PartitionTurns
{
    private readonly TrackedLock _lock = new();

    /// <summary>Those whose turn it is, with who waits for the next; null: nobody.</summary>
    private readonly Dictionary<(StorageId Table, Token Token), Queue<TaskCompletionSource>?> _turns = [];

    /// <summary>Completes when it is the caller's turn, which ends when what is returned is disposed.</summary>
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
