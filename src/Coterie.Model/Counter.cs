namespace Coterie.Model;

/// <summary>A thread-safe counter of events since startup.</summary>
public sealed class Counter
{
    private long _value;

    public long Value => Interlocked.Read(ref _value);

    public void Increment() => Interlocked.Increment(ref _value);

    public void Decrement() => Interlocked.Decrement(ref _value);

    public void Add(long count) => Interlocked.Add(ref _value, count);
}
