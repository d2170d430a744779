using Coterie.Host.Start;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests;

[Collection(nameof(Alone))]
public sealed class IdleMemoryTests
{
    private const long Burst = 400L << 20;

    [Fact]
    public void Memory_left_by_a_burst_is_released_after_a_period_without_collections()
    {
        var time = new FakeTimeProvider();
        using var memory = new IdleMemory(time);
        TakeAndDrop();
        var before = GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes;
        for (var minute = 0; minute < 5; minute++)
        {
            time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.InRange(before - GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes, Burst / 2, long.MaxValue);
    }

    private static void TakeAndDrop()
    {
        var burst = Enumerable.Range(0, 50).Select(static _ => new byte[Burst / 50]).ToList();
        GC.Collect();
        GC.KeepAlive(burst);
    }
}
