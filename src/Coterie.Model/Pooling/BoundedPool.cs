using Coterie.Model.Threading;

namespace Coterie.Model.Pooling;

/// <summary>
/// A bounded object pool for hot paths. Objects returned to a full pool are left to the GC. Callers must clear an object before returning
/// it, so that all pooled objects are interchangeable.
/// </summary>
/// <remarks>The object that was returned last is rented first, because it is the most likely to be in the processor's cache.</remarks>
public sealed class BoundedPool<T>(int capacity, Func<T> create)
    where T : class
{
    private readonly TrackedLock _lock = new();
    private readonly Stack<T> _kept = new();

    /// <summary>How many objects are kept. It is read without the lock, so it may be out of date at once.</summary>
    public int Count => _kept.Count;

    public T Rent()
    {
        using (_lock.Enter())
        {
            if (_kept.TryPop(out var item))
            {
                return item;
            }
        }

        return create();
    }

    public void Clear()
    {
        using (_lock.Enter())
        {
            _kept.Clear();
        }
    }

    public void Return(T item)
    {
        using (_lock.Enter())
        {
            if (_kept.Count < capacity)
            {
                _kept.Push(item);
            }
        }
    }
}
