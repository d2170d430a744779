using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Server.Dynamo.Items;

/// <summary>One request's change to an item. Its task completes when the compare-and-set that includes it has ended.</summary>
internal sealed class ItemChange(Func<ItemRow, StoredItem?> change)
    : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
{
    /// <summary>
    /// The size of stream records at which a write takes no more changes; the rest wait for the next write. Each change
    /// adds its own record to the stream.
    /// </summary>
    private const int RecordBytesEnough = 1024 * 1024;

    private DynamoException? _refusal;

    /// <summary>Applies the changes in order, each to the result of the one before, and adds the outcome to the mutation.</summary>
    /// <returns>How many of the changes it has applied.</returns>
    public static int Combine(List<ItemChange> changes, ItemRow row, ItemMutation mutation)
    {
        (var taken, ItemRow? last) = (0, null);
        for (; taken < changes.Count && mutation.RecordBytes < RecordBytesEnough; taken++)
        {
            var before = last ?? row;
            if (changes[taken].Apply(before) is { } next)
            {
                last = mutation.Step(before, next);
            }
        }

        mutation.AddLast(row, last?.Stored);
        return taken;
    }

    /// <summary>Completes this change's task, with an error if the write failed or the change was refused.</summary>
    /// <param name="failure">
    /// The write's error, if any. It replaces the change's own error, which may be due to changes that were never written.
    /// </param>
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

    private StoredItem? Apply(ItemRow row)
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
}
