namespace Coterie.Clients.Nodes;

/// <summary>Turns the readings of a clock into numbers that always rise. Thread-safe.</summary>
internal sealed class RisingNumber
{
    private long _last;

    public long Next(long reading)
    {
        while (true)
        {
            var last = Volatile.Read(ref _last);
            var next = Math.Max(last + 1, reading);
            if (Interlocked.CompareExchange(ref _last, next, last) == last)
            {
                return next;
            }
        }
    }
}
