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

    /// <summary>A recently returned object, which is probably still in the processor's cache. The queue's next one is not.</summary>
    private T? _recent;

    public T Rent()
    {
        if (_recent is not null && Interlocked.Exchange(ref _recent, null) is { } recent)
        {
            return recent;
        }

        if (!_kept.TryDequeue(out var item))
        {
            return create();
        }

        Interlocked.Decrement(ref _count);
        return item;
    }

    public void Clear()
    {
        _recent = null;
        while (_kept.TryDequeue(out _))
        {
            Interlocked.Decrement(ref _count);
        }
    }

    public void Return(T item)
    {
        if (capacity > 0 && _recent is null && Interlocked.CompareExchange(ref _recent, item, null) is null)
        {
            return;
        }

        if (Interlocked.Increment(ref _count) >= capacity)
        {
            Interlocked.Decrement(ref _count);
            return;
        }

        _kept.Enqueue(item);
    }
}
