using Coterie.Model.Threading;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests;

/// <summary>Short reads share a thread, but none waits behind reads that need the disk, or behind long work.</summary>
public sealed class ReadPoolTests : IAsyncDisposable
{
    private const int Threads = 4;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _time = new();
    private readonly ReadPool _pool;

    public ReadPoolTests() => _pool = new ReadPool(Threads, queuedMax: 1_000, _time);

    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    [Fact]
    public async Task All_reads_of_a_turn_run_even_if_they_are_more_than_a_thread_takes_at_once()
    {
        await WarmUpAsync();
        var reads = await InOneTurnAsync([.. Enumerable.Range(0, 500).Select(static _ => new Work(static () => { }))]);
        await Task.WhenAll(reads).WaitAsync(MaxWait);
    }

    [Fact]
    public async Task After_a_slow_read_the_others_of_its_turn_wait_for_the_disk_side_by_side()
    {
        await WarmUpAsync();
        using var together = new Barrier(Threads);
        var reads = Enumerable.Range(0, Threads).Select(_ => new Work(() => Assert.True(together.SignalAndWait(MaxWait))));

        await Task.WhenAll(await InOneTurnAsync([new Work(() => _time.Advance(TimeSpan.FromMilliseconds(1))), .. reads]));
    }

    [Fact]
    public async Task A_read_that_hangs_holds_back_neither_earlier_replies_nor_later_reads()
    {
        await WarmUpAsync();
        var (reply, later) = (new Completion<bool>(), new Work(static () => { }));
        var sent = reply.Next().AsTask();
        var hanging = new Work(() => Assert.True(Task.WhenAll(sent, later.Done.Task).Wait(MaxWait)));

        await Task.WhenAll(await InOneTurnAsync([new Work(() => reply.SetResult(true)), hanging, later]));
    }

    [Fact]
    public async Task A_read_that_hangs_holds_back_no_other_while_all_threads_are_stuck_in_replies()
    {
        var later = new Work(static () => { });
        using var together = new Barrier(Threads);
        await SideBySideAsync(() =>
        {
            var reply = new Completion<bool>();
            _ = StickAsync(reply);
            reply.SetResult(true);
        });

        // These run once the standby threads have taken over.
        await SideBySideAsync(static () => { });
        await WarmUpAsync();
        var hanging = new Work(() => Assert.True(later.Done.Task.Wait(MaxWait / 2)));

        await Task.WhenAll(await InOneTurnAsync([hanging, later]));

        async Task StickAsync(Completion<bool> reply)
        {
            await reply.Next();
            _ = later.Done.Task.Wait(MaxWait);
        }

        async Task SideBySideAsync(Action then) => await Task.WhenAll(await InOneTurnAsync(
        [
            .. Enumerable.Range(0, Threads).Select(_ => new Work(() =>
            {
                Assert.True(together.SignalAndWait(MaxWait));
                then();
            }) { IsShort = false }),
        ]));
    }

    [Fact]
    public async Task Short_reads_do_not_wait_for_long_work_before_them()
    {
        await WarmUpAsync();
        var read = new Work(static () => { });
        var scan = new Work(() => Assert.True(read.Done.Task.Wait(MaxWait))) { IsShort = false };

        await Task.WhenAll(await InOneTurnAsync([scan, read]));
    }

    [Fact]
    public async Task A_reply_is_sent_before_its_thread_begins_long_work()
    {
        await WarmUpAsync();
        var reply = new Completion<bool>();
        var sent = reply.Next().AsTask();
        var scan = new Work(() => Assert.True(sent.Wait(MaxWait))) { IsShort = false };

        await Task.WhenAll(await InOneTurnAsync([new Work(() => reply.SetResult(true)), scan]));
    }

    /// <summary>Lets the pool see fast reads, after which short ones share a thread.</summary>
    private async Task WarmUpAsync()
    {
        for (var i = 0; i < 20; i++)
        {
            await (await InOneTurnAsync([new Work(static () => { })]))[0].WaitAsync(MaxWait);
        }
    }

    /// <summary>Schedules the works from a thread of an event loop, as a network thread does.</summary>
    private async Task<List<Task>> InOneTurnAsync(List<Work> works)
    {
        var loop = new EventLoop(new TwoPolls(() => works.ForEach(work => Assert.True(_pool.TrySchedule(work)))), "test");
        loop.Start();
        await loop.Ended.WaitAsync(MaxWait);
        return works.ConvertAll(static work => work.Done.Task);
    }

    private sealed class TwoPolls(Action first) : IEventSource
    {
        private int _polls;

        public bool Poll(bool mayBlock)
        {
            if (++_polls == 1)
            {
                first();
            }

            return _polls == 1;
        }
    }

    private sealed class Work(Action run) : IStorageWork
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsShort { get; init; } = true;

        public void Run()
        {
            try
            {
                run();
                Done.SetResult();
            }
            catch (Exception exception)
            {
                Done.SetException(exception);
            }
        }
    }
}
