using Coterie.Storage.Memory;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Storage.Tests.Merkle;

public sealed class LeafHeatTests
{
    private static readonly TimeSpan Period = new MerkleLeavesOptions().RecentWindow;
    private readonly TreeStore _store = new(new MemoryDisk());

    [Theory]
    [InlineData(0, 2)]
    [InlineData(3, 4)]
    [InlineData(20, null)]
    public async Task A_hot_leaf_is_read_once_its_writes_stop_or_slow_down(int writesPerPeriod, int? periods)
    {
        await WriteAsync(100);
        Assert.Equal(periods, await PeriodsUntilDueAsync(writesPerPeriod));
    }

    [Fact]
    public async Task A_leaf_with_few_writes_is_read_at_once()
    {
        await WriteAsync(10);
        Assert.Equal(0, await PeriodsUntilDueAsync(writesPerPeriod: 10));
    }

    [Fact]
    public async Task A_leaf_is_tracked_until_it_gets_hot()
    {
        _store.Leaves.Tracker.Start();
        await WriteAsync(1);
        Assert.True(await _store.CleanAsync(_store.Read(_store.View(0))));

        await WriteAsync(50);
        Assert.NotNull(_store.Leaves.Tracker.LeafOf(TreeStore.Key(0)));
        await WriteAsync(50);
        Assert.Null(_store.Leaves.Tracker.LeafOf(TreeStore.Key(0)));
    }

    private Task<WriteResult[]> WriteAsync(int rows) => Task.WhenAll(Enumerable.Range(0, rows).Select(row => _store.WriteAsync(row)));

    private async Task<int?> PeriodsUntilDueAsync(int writesPerPeriod)
    {
        for (var periods = 0; periods < 50; periods++)
        {
            if (_store.Leaves.TakeDirty(long.MaxValue, static _ => true).Count > 0)
            {
                return periods;
            }

            await WriteAsync(writesPerPeriod);
            _store.Time.Advance(Period);
            _store.Leaves.Tick();
        }

        return null;
    }
}
