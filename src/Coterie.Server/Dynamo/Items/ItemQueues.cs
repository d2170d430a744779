using Coterie.Dynamo.Tables;
using Coterie.Model.Threading;

namespace Coterie.Server.Dynamo.Items;

/// <summary>The items that this node is writing, each with the changes that wait for that write. Thread-safe.</summary>
internal sealed class ItemQueues
{
    private readonly TrackedLock _gate = new();
    private readonly Dictionary<ItemKey, List<ItemChange>> _waiting = [];

    /// <summary>
    /// Queues the change behind the item's write. If there is none, returns false: the caller must then write the change, and call
    /// <see cref="TakeNext"/> until that returns no more.
    /// </summary>
    public bool TryQueue(ItemKey key, ItemChange change)
    {
        using (_gate.Enter())
        {
            if (_waiting.TryGetValue(key, out var others))
            {
                others.Add(change);
                return true;
            }

            _waiting.Add(key, []);
            return false;
        }
    }

    /// <summary>Takes the item's waiting changes, in order. If there are none, the item no longer counts as being written.</summary>
    public List<ItemChange> TakeNext(ItemKey key)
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
}
