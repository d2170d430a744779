using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Threading;

namespace Coterie.Server.Dynamo.Items;

/// <summary>
/// Queues this node's concurrent changes to an item, and applies all queued changes in order in one compare-and-set. So the item's leader
/// sees at most one contending write per node, however many clients there are. (Flat combining: Hendler, Incze, Shavit and Tzafrir, SPAA
/// 2010.)
/// </summary>
internal sealed class ItemQueues(Func<DynamoTable, IReadOnlyList<ItemKey>, bool, Action<ItemRow[], ItemMutation>, Task> compareAndSet)
{
    /// <summary>Each change has its own record in a stream. At this size, the remaining changes wait for the next compare-and-set.</summary>
    private const int RecordBytesEnough = 1024 * 1024;

    private readonly TrackedLock _gate = new();

    /// <summary>The items with a write in progress, and the changes queued behind it.</summary>
    private readonly Dictionary<ItemKey, List<Waiter>> _waiting = [];

    /// <exception cref="DynamoException">The write failed, or the last call of <paramref name="change"/> threw the exception.</exception>
    public Task ChangeAsync(DynamoTable table, ItemKey key, Func<ItemRow, StoredItem?> change, bool expectsNothing)
    {
        var waiter = new Waiter(change);
        using (_gate.Enter())
        {
            if (_waiting.TryGetValue(key, out var others))
            {
                others.Add(waiter);
                return waiter.Task;
            }

            _waiting.Add(key, []);
        }

        _ = DrainAsync(table, key, [waiter], expectsNothing);
        return waiter.Task;
    }

    /// <summary>Writes batches until the item's queue is empty. Never throws: errors go to the waiters.</summary>
    private async Task DrainAsync(DynamoTable table, ItemKey key, List<Waiter> batch, bool expectsNothing)
    {
        for (; batch.Count > 0; batch = batch.Count > 0 ? batch : TakeNext(key), expectsNothing = false)
        {
            (var taken, Exception? failure) = (batch.Count, null);
            try
            {
                await compareAndSet(table, [key], expectsNothing, (rows, mutation) => taken = Apply(batch, rows[0], mutation));
            }
            catch (Exception e)
            {
                (taken, failure) = (batch.Count, e);
            }

            batch[..taken].ForEach(waiter => waiter.Finish(failure));
            batch.RemoveRange(0, taken);
        }
    }

    private List<Waiter> TakeNext(ItemKey key)
    {
        using (_gate.Enter())
        {
            _waiting.Remove(key, out var next);
            if (next!.Count > 0)
            {
                _waiting.Add(key, []);
            }

            return next;
        }
    }

    /// <returns>How many of the changes it has applied.</returns>
    private static int Apply(List<Waiter> batch, ItemRow row, ItemMutation mutation)
    {
        (var taken, ItemRow? last) = (0, null);
        for (; taken < batch.Count && mutation.RecordBytes < RecordBytesEnough; taken++)
        {
            last = batch[taken].Apply(last ?? row) is { } next ? mutation.Step(last ?? row, next) : last;
        }

        mutation.AddLast(row, last?.Stored);
        return taken;
    }

    private sealed class Waiter(Func<ItemRow, StoredItem?> change) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private DynamoException? _refusal;

        public StoredItem? Apply(ItemRow row)
        {
            try
            {
                _refusal = null;
                return change(row);
            }
            catch (DynamoException refusal)
            {
                _refusal = refusal;
                return null;
            }
        }

        /// <param name="failure">The write's error, if any. It replaces the change's own error, which may be due to changes that were never written.</param>
        public void Finish(Exception? failure)
        {
            if ((failure ?? _refusal) is { } error)
            {
                SetException(error);
            }
            else
            {
                SetResult();
            }
        }
    }
}
