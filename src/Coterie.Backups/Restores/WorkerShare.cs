using Coterie.Backups.Context;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Backups.Restores;

/// <summary>One node's share of one restore. It copies one slice at a time, and keeps the backup's files between slices.</summary>
/// <param name="open">Opens the backup.</param>
internal sealed class WorkerShare(Func<CancellationToken, Task<BackupReader>> open, BackupContext node)
{
    /// <summary>How long the answer to an order is held back in case the slice ends meanwhile.</summary>
    private static readonly TimeSpan AnswerDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long the share lasts without an order. After that, the contact node must have died, or given the slice to another worker.
    /// </summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    private readonly TrackedLock _lock = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _copying = Task.CompletedTask;
    private SliceCopy? _copy;
    private volatile BackupReader? _backup;
    private IntentResolver? _intents;
    private long _sent;
    private long _orders;

    /// <summary>Returns a slice's progress. If the slice is new, first starts it in place of any earlier one.</summary>
    public async Task<SliceProgress> FollowAsync(Slice slice, long sent)
    {
        SliceCopy copy;
        Task copying;
        using (_lock.Enter())
        {
            if (_ended.Task.IsCompleted || slice.Number < _copy?.Slice.Number)
            {
                return SliceProgress.Failed("its share of the restore has ended");
            }

            (_sent, _orders) = (Math.Max(_sent, sent), _orders + 1);
            if (_copy is null || slice.Number > _copy.Slice.Number)
            {
                _replaced.SetResult();
                _replaced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _copy = new SliceCopy(slice, node, () => new CreationTime(Volatile.Read(ref _sent)));
                _copying = CopyUntilAsync(_copy, _copying, _replaced.Task);
            }

            (copy, copying) = (_copy, _copying);
        }

        await Tasks.EndOf(copying.WaitAsync(AnswerDelay, node.Time));
        var progress = copy.Progress;
        return _backup is { } backup
            ? progress with { Activity = backup.Activity, Notes = backup.Notes, LacksRows = backup.LacksRowsOf(new StorageId(slice.Table)) }
            : progress;
    }

    public void End()
    {
        using (_lock.Enter())
        {
            _ended.TrySetResult();
            _replaced.TrySetResult();
        }
    }

    /// <summary>Completes when the share was ended or gets no more orders, and its files are closed.</summary>
    public async Task WaitForEndAsync()
    {
        for (var seen = -1L; !_ended.Task.IsCompleted && Volatile.Read(ref _orders) is var orders && orders != seen; seen = orders)
        {
            await Tasks.EndOf(EndOfAsync(_ended.Task).WaitAsync(SilenceMax, node.Time));
        }

        End();
        await _copying;
    }

    /// <summary>
    /// Wraps a task so that its completion is observed on the caller's scheduler. Combinators such as <c>Task.WhenAny</c> would observe it
    /// on the thread pool.
    /// </summary>
    private static async Task EndOfAsync(Task signal) => await signal;

    private async Task CopyUntilAsync(SliceCopy copy, Task previous, Task replaced)
    {
        await Task.Yield();
        await previous;
        using var cancel = new CancellationTokenSource();
        var copying = Tasks.RunAsync(() => CopyAsync(copy, cancel.Token));
        await Task.WhenAny(copying, EndOfAsync(replaced));
        cancel.Cancel();
        await copying;
    }

    private async Task CopyAsync(SliceCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            var backup = _backup ??= await open(cancellationToken);
            await copy.RunAsync(backup, _intents ??= new IntentResolver(backup), cancellationToken);
        }
        catch (Exception exception)
        {
            // Report every failure to the contact node. Failing to open the backup is not fatal, because the contact node may be able to
            // read it.
            var failure = exception is OperationCanceledException ? "it has stopped" : exception.Message;
            copy.Fail(failure, isFatal: exception is BackupException && _backup is not null);
        }
    }
}
