using System.Collections.Concurrent;

namespace Coterie.Model.Pooling;

/// <summary>
/// A bounded object pool for hot paths. Objects returned to a full pool are left to the GC. Callers must clear an object before returning
/// it, so that all pooled objects are interchangeable.
/// </summary>
public sealed class BoundedPool<T>(int capacity, Func<T> create)
    where T : class
{
    private readonly ConcurrentQueue<T> _kept = new();
    private int _count;

    public T Rent()
    {
        if (!_kept.TryDequeue(out var item))
        {
            return create();
        }

        Interlocked.Decrement(ref _count);
        return item;
    }

    public void Clear()
    {
        while (_kept.TryDequeue(out _))
        {
            Interlocked.Decrement(ref _count);
        }
    }

    public void Return(T item)
    {
        if (Interlocked.Increment(ref _count) > capacity)
        {
            Interlocked.Decrement(ref _count);
            return;
        }

        _kept.Enqueue(item);
    }
}
