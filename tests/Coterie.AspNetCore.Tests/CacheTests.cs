using System.Buffers;
using System.Diagnostics;
using Coterie.Clients;
using Coterie.Testing;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.AspNetCore.Tests;

/// <summary>The cache and the node share one clock, so the TTLs run out along with the entries.</summary>
public sealed class CacheTests : IAsyncLifetime
{
    private static readonly byte[] One = [1];
    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };

    private CoterieCluster _cluster = null!;
    private ServiceProvider _services = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IBufferDistributedCache Cache => (IBufferDistributedCache)_services.GetRequiredService<IDistributedCache>();

    public async ValueTask InitializeAsync()
    {
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true });
        await _cluster.ExecuteAsync("CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", Cancel);
        _services = Services();
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Entries_are_set_replaced_and_removed_in_a_table_that_is_created_on_first_use()
    {
        Assert.Null(await Cache.GetAsync("k", Cancel));
        await Cache.SetAsync("k", [1], Sliding, Cancel);
        await Cache.SetAsync("k", new ReadOnlySequence<byte>([2, 3]), new(), Cancel);
        await Cache.SetAsync("empty", [], new() { SlidingExpiration = TimeSpan.MaxValue }, Cancel);
        _cluster.Clock.Advance(TimeSpan.FromDays(900));

        var buffer = new ArrayBufferWriter<byte>();
        Assert.True(await Cache.TryGetAsync("k", buffer, Cancel));
        Assert.Equal([2, 3], buffer.WrittenSpan.ToArray());
        Assert.Empty((await Cache.GetAsync("empty", Cancel))!);
        await Cache.RemoveAsync("k", Cancel);
        Assert.False(await Cache.TryGetAsync("k", buffer, Cancel));
    }

    [Fact]
    public void The_blocking_methods_work_under_a_synchronization_context_that_never_runs()
    {
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new Blocked());
        try
        {
            Cache.Set("k", [1], Sliding);
            Cache.Refresh("k");
            Assert.Equal([1], Cache.Get("k"));
            Cache.Remove("k");
            Assert.Null(Cache.Get("k"));
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }

    [Fact]
    public async Task Simultaneous_requests_create_the_table_once_at_first_and_once_after_it_was_dropped()
    {
        using var test = new Activity("test").Start();
        var creates = 0;
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == CoterieClient.TelemetryName,
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStarted = span => Interlocked.Add(ref creates, span.DisplayName == "CREATE" && span.Parent == test ? 1 : 0),
        };
        ActivitySource.AddActivityListener(listener);

        for (var round = 1; round <= 2; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, 100).Select(key => Cache.GetAsync($"{key}", Cancel)));
            Assert.Equal(round, creates);
            await _cluster.ExecuteAsync("DROP TABLE app.cache", Cancel);
        }
    }

    [Fact]
    public async Task A_table_that_ignores_the_timestamps_of_refreshes_is_refused()
    {
        await _cluster.ExecuteAsync("CREATE TABLE app.cache (id text PRIMARY KEY) WITH timestamps = 'server'", Cancel);
        await Assert.ThrowsAsync<InvalidOperationException>(() => Cache.SetAsync("k", [1], Sliding, Cancel));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_sliding_entry_lives_while_it_is_read_and_then_leaves_no_row(bool isLeaderBased)
    {
        await (isLeaderBased ? MakeLeaderBasedAsync() : Task.CompletedTask);
        await Cache.SetAsync("k", [1], Sliding, Cancel);
        foreach (var minutes in new[] { 1, 15, 15, 15, 3, 15, 15, 15 })
        {
            Assert.Equal(One, await GetAfterAsync(minutes));
        }

        Assert.Null(await GetAfterAsync(21));
        _cluster.Clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(0, await _services.GetRequiredService<CoterieClient>().QueryFirstOrDefaultAsync<long>($"SELECT count(*) FROM cache", Cancel));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_absolute_expiry_ends_an_entry_however_often_it_is_read(bool slides)
    {
        await Cache.SetAsync("k", [1], new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(50), SlidingExpiration = slides ? Sliding.SlidingExpiration : null }, Cancel);
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(One, await GetAfterAsync(15));
        }

        Assert.Null(await GetAfterAsync(6));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Cache.SetAsync("k", [1], new() { AbsoluteExpiration = DateTimeOffset.UnixEpoch }, Cancel));
    }

    /// <summary>The cache reads its clock between a Get's read and its refresh, so the clock is where the other write cuts in.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public async Task A_refresh_does_not_undo_a_concurrent_remove_or_set(bool removes, bool isLeaderBased)
    {
        await (isLeaderBased ? MakeLeaderBasedAsync() : Task.CompletedTask);
        await Cache.SetAsync("k", [1], Sliding, Cancel);
        Assert.Equal(One, await GetAfterAsync(15));
        _cluster.Clock.Advance(TimeSpan.FromMinutes(15));
        await using var slow = Services(new Interrupting(_cluster.Clock, removes ? () => Cache.Remove("k") : () => Cache.Set("k", [0], Sliding)));

        Assert.Equal(One, await slow.GetRequiredService<IDistributedCache>().GetAsync("k", Cancel));

        Assert.Equal(removes ? null : new byte[1], await GetAfterAsync(1));
    }

    [Fact]
    public async Task A_value_that_was_read_is_returned_although_its_refresh_fails()
    {
        await Cache.SetAsync("k", [1], Sliding, Cancel);
        _cluster.Clock.Advance(TimeSpan.FromMinutes(15));
        await using var failing = Services(new Interrupting(_cluster.Clock, () => _cluster.Nodes[0].KillAsync().Wait()));

        Assert.Equal(One, await failing.GetRequiredService<IDistributedCache>().GetAsync("k", Cancel));
    }

    [Fact]
    public async Task HybridCache_shares_values_between_two_applications()
    {
        await _services.GetRequiredService<HybridCache>().SetAsync("k", "tea", cancellationToken: Cancel);
        await using var other = Services();
        Assert.Equal("tea", await other.GetRequiredService<HybridCache>().GetOrCreateAsync("k", _ => ValueTask.FromResult("coffee"), cancellationToken: Cancel));
    }

    private Task MakeLeaderBasedAsync() => _cluster.ExecuteScriptAsync("""
        DROP KEYSPACE app;
        CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'global'
        """);

    private Task<byte[]?> GetAfterAsync(int minutes)
    {
        _cluster.Clock.Advance(TimeSpan.FromMinutes(minutes));
        return Cache.GetAsync("k", Cancel);
    }

    private ServiceProvider Services(TimeProvider? time = null)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(time ?? _cluster.Clock).AddCoterieCache().AddCoterie("app", options =>
        {
            options.ContactPoints.Add(_cluster.ContactPoints[0].ToString());
            (options.Keyspace, options.Timeout, options.ConnectionTimeout) = ("app", TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));
        });
        services.AddHybridCache();
        return services.BuildServiceProvider();
    }

    private sealed class Blocked : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
        }
    }

    private sealed class Interrupting(TimeProvider clock, Action interrupt) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow()
        {
            interrupt();
            return clock.GetUtcNow();
        }
    }
}
