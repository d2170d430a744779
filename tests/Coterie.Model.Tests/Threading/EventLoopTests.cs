using System.Collections.Concurrent;
using Coterie.Model.Threading;

namespace Coterie.Model.Tests.Threading;

/// <remarks>On a busy machine any turn may be slow, so a test that needs a normal turn repeats its event until it gets one.</remarks>
public sealed class EventLoopTests : IEventSource, IAsyncDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    private readonly BlockingCollection<Action> _events = [];
    private readonly EventLoop _loop;

    public EventLoopTests()
    {
        _loop = new EventLoop(this, "test loop");
        _loop.Start();
    }

    [Fact]
    public async Task Continuations_run_in_order_on_the_thread_of_their_event_after_it_is_handled()
    {
        using var deadline = new CancellationTokenSource(Deadline);
        while (!await RunsOnOneThreadAsync())
        {
            deadline.Token.ThrowIfCancellationRequested();
        }
    }

    [Fact]
    public async Task A_continuation_that_blocks_delays_neither_its_turn_nor_later_events()
    {
        using var release = new ManualResetEventSlim();
        var (blocking, blocked) = Awaited(release.Wait);
        var (next, ranNext) = Awaited(static () => { });
        var (later, ranLater) = Awaited(static () => { });
        _events.Add(() =>
        {
            blocking.SetResult(true);
            next.SetResult(true);
        });
        await ranNext.WaitAsync(Deadline);
        _events.Add(() => later.SetResult(true));
        await ranLater.WaitAsync(Deadline);
        Assert.False(blocked.IsCompleted);

        release.Set();
        await blocked.WaitAsync(Deadline);
        await Continuations_run_in_order_on_the_thread_of_their_event_after_it_is_handled();
    }

    [Fact]
    public async Task An_action_for_the_standby_runs_without_a_further_event()
    {
        Assert.False(EventLoop.TryRunSoon(static () => { }));
        var ran = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var deadline = new CancellationTokenSource(Deadline);
        for (var isTaken = false; !isTaken; deadline.Token.ThrowIfCancellationRequested())
        {
            var (completion, done) = Awaited(() => isTaken = EventLoop.TryRunSoon(ran.SetResult));
            _events.Add(() => completion.SetResult(true));
            await done.WaitAsync(Deadline);
        }

        await ran.Task.WaitAsync(Deadline);
    }

    [Fact]
    public async Task A_continuation_still_runs_if_the_loop_ends_before_its_turn()
    {
        var (completion, done) = Awaited(static () => { });
        _events.Add(() =>
        {
            completion.SetResult(true);
            _events.CompleteAdding();
        });
        await done.WaitAsync(Deadline);
    }

    public bool Poll(bool mayBlock)
    {
        if (_events.TryTake(out var handle, mayBlock ? Timeout.Infinite : 0))
        {
            handle();
        }

        return !_events.IsAddingCompleted;
    }

    public async ValueTask DisposeAsync()
    {
        _events.CompleteAdding();
        await _loop.Ended.WaitAsync(Deadline);
        _events.Dispose();
    }

    /// <summary>A completion that is being awaited, and a task that ends after its continuation.</summary>
    private static (Completion<bool> Completion, Task Done) Awaited(Action continuation)
    {
        var (completion, done) = (new Completion<bool>(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        completion.OnCompleted(
            _ =>
            {
                continuation();
                done.SetResult();
            },
            state: null,
            completion.Version,
            flags: default);
        return (completion, done.Task);
    }

    private async Task<bool> RunsOnOneThreadAsync()
    {
        var steps = new ConcurrentQueue<(string Name, int Thread)>();
        var (first, ranFirst) = Awaited(() => Note("first"));
        var (second, ranSecond) = Awaited(() => Note("second"));
        _events.Add(() =>
        {
            first.SetResult(true);
            second.SetResult(true);
            Note("event");
        });
        await Task.WhenAll(ranFirst, ranSecond).WaitAsync(Deadline);
        return steps.Select(static step => step.Name).SequenceEqual(["event", "first", "second"]) && steps.DistinctBy(static step => step.Thread).Count() == 1;

        void Note(string name) => steps.Enqueue((name, Environment.CurrentManagedThreadId));
    }
}
