using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Node.Runtime;
using Coterie.Replica.Local;
using Coterie.Server.Tests.Fixtures;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Server.Tests;

public sealed class ClockCeilingWriterTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task After_a_crash_the_clock_issues_no_timestamp_until_its_lead_is_gone()
    {
        await using var store = new Store();
        var ceiling = new HybridClock(_time, 0).NextCeiling;
        await store.State.SetClockCeilingAsync(ceiling);
        _time.Advance(TimeSpan.FromSeconds(0.5));

        var clock = new HybridClock(_time, store.State.ClockCeiling());
        await using var keeper = new ClockCeilingWriter(clock, store.State, _time, NullLogger.Instance);
        var starting = keeper.StartAsync(TestContext.Current.CancellationToken);
        Assert.False(starting.IsCompleted);
        Assert.False(clock.TryNext(out _));

        _time.Advance(HybridClock.CeilingStep - TimeSpan.FromSeconds(0.51));
        await store.State.SetClockResetAsync(0); // Any write that the start has queued is done after this one.
        Assert.Equal(ceiling, store.State.ClockCeiling());

        _time.Advance(TimeSpan.FromSeconds(0.01));
        await starting;
        Assert.True(clock.TryNext(out var stamp));
        Assert.True(stamp.Microseconds > ceiling, "it is above all that was stamped before");
        Assert.True(new HybridClock(_time, 0).Observe(stamp), "another node adopts it");
    }

    [Fact]
    public async Task After_a_clean_stop_the_clock_issues_timestamps_at_once()
    {
        await using var store = new Store();
        var before = new HybridClock(_time, 0);
        var keeper = new ClockCeilingWriter(before, store.State, _time, NullLogger.Instance);
        await keeper.StartAsync(TestContext.Current.CancellationToken);
        before.Next();
        await keeper.DisposeAsync();

        var clock = new HybridClock(_time, store.State.ClockCeiling());
        await using var again = new ClockCeilingWriter(clock, store.State, _time, NullLogger.Instance);
        await again.StartAsync(TestContext.Current.CancellationToken);
        Assert.True(clock.Next().CompareTo(before.Latest) > 0);
    }

    /// <summary>This holds even if the node issued no timestamp for hours: the next start must not mistake idle time for downtime.</summary>
    [Fact]
    public async Task A_clean_stop_records_the_stop_time()
    {
        await using var store = new Store();
        var keeper = new ClockCeilingWriter(new HybridClock(_time, 0), store.State, _time, NullLogger.Instance);
        await keeper.StartAsync(TestContext.Current.CancellationToken);
        _time.Advance(TimeSpan.FromHours(5));
        await keeper.DisposeAsync();
        Assert.Equal(_time.Microseconds(), store.State.ClockCeiling());

        // A writer that never started leaves the ceiling unchanged.
        _time.Advance(TimeSpan.FromHours(5));
        await new ClockCeilingWriter(new HybridClock(_time, store.State.ClockCeiling()), store.State, _time, NullLogger.Instance).DisposeAsync();
        Assert.Equal(_time.Microseconds() - (long)TimeSpan.FromHours(5).TotalMicroseconds, store.State.ClockCeiling());
    }

    [Fact]
    public async Task A_wall_clock_that_was_set_back_by_an_hour_is_not_waited_out()
    {
        await using var store = new Store();
        await store.State.SetClockCeilingAsync(new HybridClock(_time, 0).NextCeiling + (long)TimeSpan.FromHours(1).TotalMicroseconds);
        var clock = new HybridClock(_time, store.State.ClockCeiling());
        await using var keeper = new ClockCeilingWriter(clock, store.State, _time, NullLogger.Instance);
        var starting = keeper.StartAsync(TestContext.Current.CancellationToken);
        _time.Advance(HybridClock.CeilingStep);
        await starting;
        Assert.True(clock.TryNext(out _));
    }

    [Fact]
    public void An_idle_clocks_ceiling_is_raised_every_other_second_and_keeps_enough_headroom()
    {
        var clock = new HybridClock(_time, 0);
        clock.RaiseCeiling(clock.NextCeiling);
        var raised = new List<int>();
        for (var second = 1; second <= 6; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.True(clock.CeilingNeededIn >= TimeSpan.FromSeconds(1) - (HybridClock.CeilingStep * 2 / 3), $"{clock.CeilingNeededIn} at second {second}");
            if (ClockCeilingWriter.IsRaiseDue(clock, clock.Latest))
            {
                clock.RaiseCeiling(clock.NextCeiling);
                raised.Add(second);
            }
        }

        Assert.Equal([2, 4, 6], raised);
    }

    [Fact]
    public void An_active_clocks_ceiling_is_raised_every_second()
    {
        var clock = new HybridClock(_time, 0);
        clock.RaiseCeiling(clock.NextCeiling);
        var before = clock.Next();
        _time.Advance(TimeSpan.FromSeconds(1));
        clock.Next();
        Assert.True(ClockCeilingWriter.IsRaiseDue(clock, before));
    }

    [Fact]
    public async Task The_clock_is_rewound_once_for_each_reset_of_floors()
    {
        await using var store = new Store();
        await RunAsync(store, hour: 3);
        Assert.Equal(3, await RunAsync(store, hour: 2));
        Assert.Equal(2, await RunAsync(store, hour: 2, reset: 7));
        Assert.Equal(2, await RunAsync(store, hour: 1, reset: 7));
    }

    [Fact]
    public async Task A_ceiling_from_an_unconfirmed_time_is_given_up_for_a_confirmed_time()
    {
        await using var store = new Store();
        await RunAsync(store, hour: 3, isConfirmed: false);
        Assert.Equal(3, await RunAsync(store, hour: 2, isConfirmed: false));
        Assert.Equal(2, await RunAsync(store, hour: 2));

        // This ceiling is from a confirmed time, so it stays.
        await RunAsync(store, hour: 1, isConfirmed: false);
        Assert.Equal(2, await RunAsync(store, hour: 1));
    }

    [Fact]
    public async Task Only_a_reset_of_floors_rewinds_the_clock_below_a_ceiling_from_a_confirmed_time()
    {
        await using var store = new Store();
        await RunAsync(store, hour: 2, reset: 7);
        await RunAsync(store, hour: 3, reset: 7, isConfirmed: false);
        await RunAsync(store, hour: 4, reset: 7, isConfirmed: false);
        Assert.Equal(2, await RunAsync(store, hour: 1, reset: 7));

        await RunAsync(store, hour: 3, reset: 7, isConfirmed: false);
        Assert.Equal(1, await RunAsync(store, hour: 1, reset: 8));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(5, 3)]
    public async Task A_running_node_gives_up_an_unconfirmed_lead_beyond_the_tolerance_and_reports_the_rest(int toleranceHours, int hour)
    {
        await using var store = new Store();
        await RunAsync(store, hour: 2);
        using var warnings = new HeardWarnings();
        var (time, isConfirmed) = (new FakeTimeProvider(_time.GetUtcNow().AddHours(3)), false);
        var clock = new HybridClock(time, store.State.ClockCeiling());
        var writer = new ClockCeilingWriter(clock, store.State, time, warnings)
        {
            IsTimeConfirmed = () => isConfirmed,
            Tolerance = TimeSpan.FromHours(toleranceHours),
        };
        await writer.StartAsync(TestContext.Current.CancellationToken);
        clock.Next();

        time.AdjustTime(_time.GetUtcNow().AddHours(1));
        isConfirmed = true;
        time.Advance(TimeSpan.FromSeconds(2));
        await writer.DisposeAsync();

        Assert.Equal(hour, (clock.Latest.Microseconds - _time.Microseconds()) / TimeSpan.MicrosecondsPerHour);
        Assert.Contains(warnings.All, static line => line.Contains("coterie reset-floors", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_rewind_does_not_keep_the_lead_of_a_crash()
    {
        await using var store = new Store();
        await store.State.SetClockCeilingAsync(new HybridClock(_time, 0).NextCeiling);
        await RunAsync(store, hour: 3, isConfirmed: false);
        var (time, clock) = (new WatchedTime(_time.GetUtcNow()), new HybridClock(_time, store.State.ClockCeiling()));
        await using var writer = new ClockCeilingWriter(clock, store.State, time, NullLogger.Instance);

        var starting = writer.StartAsync(TestContext.Current.CancellationToken);
        await time.FirstTimer.Task;
        Assert.Equal(TimeSpan.Zero, clock.Lead);
        await starting;
    }

    /// <summary>Starts and stops a clock at the given hour of the day. Returns the hour of the ceiling that it leaves.</summary>
    private async Task<long> RunAsync(Store store, int hour, long reset = 0, bool isConfirmed = true)
    {
        var time = new WatchedTime(_time.GetUtcNow().AddHours(hour));
        var keeper = new ClockCeilingWriter(new HybridClock(time, store.State.ClockCeiling()), store.State, time, NullLogger.Instance)
        {
            LastReset = () => new Epoch(reset),
            IsTimeConfirmed = () => isConfirmed,
        };
        var starting = keeper.StartAsync(TestContext.Current.CancellationToken);
        await Task.WhenAny(starting, time.FirstTimer.Task);
        time.Advance(HybridClock.CeilingStep);
        await starting;
        await keeper.DisposeAsync();
        return (store.State.ClockCeiling() - _time.Microseconds()) / TimeSpan.MicrosecondsPerHour;
    }

    private sealed class WatchedTime(DateTimeOffset start) : FakeTimeProvider(start)
    {
        public TaskCompletionSource FirstTimer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            FirstTimer.TrySetResult();
            return timer;
        }
    }

    private sealed class Store : IAsyncDisposable
    {
        private readonly MemoryEngine _engine = new(new MemoryDisk(), TimeProvider.System, static () => TimeSpan.Zero, RowMerge.Merge);
        private readonly StorageWriter _writer;

        public Store()
        {
            _writer = new StorageWriter(_engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance);
            _writer.Start();
            State = new LocalState(_engine, _writer);
        }

        public LocalState State { get; }

        public async ValueTask DisposeAsync()
        {
            await _writer.StopAsync();
            await _engine.DisposeAsync();
        }
    }
}
