using Coterie.Storage.Memory;

namespace Coterie.Storage.Tests.Merkle;

public sealed class LeafRestTests
{
    private static readonly TimeSpan Period = new Storage.Merkle.MerkleLeavesOptions().RecentWindow;
    private readonly TreeStore _store = new(new MemoryDisk());

    [Fact]
    public async Task A_leaf_that_is_written_to_right_after_it_was_read_waits_longer_each_time_up_to_a_limit()
    {
        var waited = new List<int>();
        for (var i = 0; i < 6; i++)
        {
            await _store.WriteAsync(i);
            waited.Add(await ReadWhenRestedAsync());
        }

        Assert.Equal([2, 4, 8, 16, 16, 16], waited);
    }

    [Fact]
    public async Task The_backoff_resets_after_a_leaf_is_unchanged_for_a_minute()
    {
        for (var i = 0; i < 4; i++)
        {
            await _store.WriteAsync(i);
            await ReadWhenRestedAsync();
        }

        Pass(periods: 12);
        await _store.WriteAsync(5);
        Assert.Equal(2, await ReadWhenRestedAsync());
    }

    /// <returns>The number of periods waited.</returns>
    private async Task<int> ReadWhenRestedAsync()
    {
        for (var periods = 0; periods < 100; periods++)
        {
            if (_store.Leaves.TakeDirty(long.MaxValue, static _ => true) is [var view])
            {
                Assert.True(await _store.CleanAsync(_store.Read(view)));
                return periods;
            }

            Pass(periods: 1);
        }

        throw new InvalidOperationException("The leaf is never read.");
    }

    private void Pass(int periods)
    {
        for (var i = 0; i < periods; i++)
        {
            _store.Time.Advance(Period);
            _store.Leaves.Tick();
        }
    }
}
