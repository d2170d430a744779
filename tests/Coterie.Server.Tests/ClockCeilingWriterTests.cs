using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Node.Runtime;
using Coterie.Replica.Local;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Server.Tests;

public sealed class ClockCeilingWriterTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task After_a_crash_the_clock_stamps_nothing_until_others_can_follow_it()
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

        _time.Advance(HybridClock.CeilingStep - TimeSpan.FromSeconds(0.5) - (HybridClock.MaximumAdoption / 2));
        await starting;
        Assert.True(clock.TryNext(out var stamp));
        Assert.True(stamp.Microseconds > ceiling, "it is above all that was stamped before");
        Assert.True(new HybridClock(_time, 0).Observe(stamp), "another node adopts it");
    }

    [Fact]
    public async Task After_a_clean_stop_the_clock_stamps_at_once()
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

    /// <summary>Also where nobody writes, and no stamp is given for hours: the next start must not take this for a time when the node was down.</summary>
    [Fact]
    public async Task After_a_clean_stop_it_is_known_until_when_the_node_ran()
    {
        await using var store = new Store();
        var keeper = new ClockCeilingWriter(new HybridClock(_time, 0), store.State, _time, NullLogger.Instance);
        await keeper.StartAsync(TestContext.Current.CancellationToken);
        _time.Advance(TimeSpan.FromHours(5));
        await keeper.DisposeAsync();
        Assert.Equal(_time.Microseconds(), store.State.ClockCeiling());

        // One that has not come so far leaves it as it is.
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
    public void A_clock_that_rests_is_written_every_other_second_and_has_room_for_the_stamps_of_a_second_at_every_look()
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
    public void A_clock_that_stamps_is_written_every_second()
    {
        var clock = new HybridClock(_time, 0);
        clock.RaiseCeiling(clock.NextCeiling);
        var before = clock.Next();
        _time.Advance(TimeSpan.FromSeconds(1));
        clock.Next();
        Assert.True(ClockCeilingWriter.IsRaiseDue(clock, before));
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
