namespace Coterie.Model;

/// <summary>Atomic operations that <see cref="Interlocked"/> does not provide.</summary>
public static class Atomic
{
    /// <summary>Atomically raises the value to at least the given minimum. Thread-safe and lock-free.</summary>
    public static void Raise(ref long value, long least)
    {
        for (var seen = Volatile.Read(ref value); seen < least;)
        {
            var before = Interlocked.CompareExchange(ref value, least, seen);
            if (before == seen)
            {
                return;
            }

            seen = before;
        }
    }
}
