namespace Coterie;

internal static class Allocation
{
    private const int Runs = 3;

    /// <summary>
    /// Asserts that repeatable work allocates at most so many bytes. One run within the limit suffices: the runtime fills and resizes its
    /// shared caches on whichever thread needs them next, and those bytes count as that thread's.
    /// </summary>
    /// <param name="input">Describes the work in the message of a failure.</param>
    public static void AssertAtMost(long limit, Action work, Func<string>? input = null)
    {
        var least = long.MaxValue;
        for (var run = 0; run < Runs && least > limit; run++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            work();
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        if (least > limit)
        {
            Assert.Fail($"{least} bytes were allocated, more than {limit}. {input?.Invoke()}");
        }
    }
}
