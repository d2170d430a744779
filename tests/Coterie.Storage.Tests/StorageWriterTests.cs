using Coterie.Model;
using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests;

/// <summary>The writer loop over an engine whose commits the test completes.</summary>
public sealed class StorageWriterTests : IAsyncDisposable
{
    private readonly ScriptedEngine _engine = new();
    private readonly List<StorageFailedException> _failures = [];
    private readonly StorageWriter _writer;

    public StorageWriterTests()
    {
        _writer = new StorageWriter(_engine, new StorageWriterOptions { QueuedWritesMax = 4, QueuedBytesMax = 1_000 }, NullLogger<StorageWriter>.Instance)
        {
            EngineFailed = _failures.Add,
        };
        _writer.Start();
    }

    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    [Fact]
    public async Task Nothing_is_durable_before_the_commit_has_returned()
    {
        var write = Enqueue();
        await _engine.CommitBegunAsync();
        Assert.False(write.Result.IsCompleted);
        _engine.End(null);
        Assert.Equal(WriteResult.Durable, await write.Result);
        await _writer.StopAsync();
    }

    [Fact]
    public async Task After_a_failed_commit_nothing_is_ever_acknowledged_or_given_to_the_engine_again()
    {
        var first = Enqueue();
        await _engine.CommitBegunAsync();
        var second = Enqueue();
        _engine.End(new StorageFailedException("fsync"));
        Assert.Equal(WriteResult.Failed, await first.Result);
        Assert.Equal(WriteResult.Failed, await second.Result);
        await _writer.StopAsync();
        Assert.Single(_failures);
        Assert.Equal(1, _engine.Commits);
        Assert.False(_writer.TryEnqueue(new Write(10)));
    }

    /// <summary>After a failure, followers are no longer called, so the bytes that they expect to add stay.</summary>
    [Fact]
    public async Task After_a_failed_commit_queued_writes_end_although_a_follower_would_fill_the_batch()
    {
        var follower = new Follower();
        _writer.Followers = [follower];
        Enqueue();
        await _engine.CommitBegunAsync();
        var queued = Enqueue();
        follower.Bytes = 1 << 30;

        _engine.End(new StorageFailedException("fsync"));

        Assert.Equal(WriteResult.Failed, await queued.Result);
        await _writer.StopAsync();
    }

    [Fact]
    public async Task A_full_disk_fails_the_current_batch_and_the_next_write_is_attempted()
    {
        var first = Enqueue();
        await _engine.CommitBegunAsync();
        _engine.End(new StorageFullException("no space"));
        Assert.Equal(WriteResult.Full, await first.Result);
        var second = Enqueue();
        await _engine.CommitBegunAsync();
        _engine.End(null);
        Assert.Equal(WriteResult.Durable, await second.Result);
        Assert.Empty(_failures);
        await _writer.StopAsync();
    }

    [Fact]
    public async Task On_a_full_disk_a_write_that_may_use_the_reserve_does_not_fail_with_one_that_may_not()
    {
        Enqueue();
        await _engine.CommitBegunAsync();
        var (row, own) = (Enqueue(), new Write(10) { MayUseReserve = true });
        Assert.True(_writer.TryEnqueue(own));
        _engine.End(new StorageFullException("no space"));

        await _engine.CommitBegunAsync();
        _engine.End(new StorageFullException("no space"));
        _engine.EndAllFromNowOn();

        Assert.Equal((WriteResult.Full, WriteResult.Durable), (await row.Result, await own.Result));
        await _writer.StopAsync();
    }

    [Fact]
    public async Task A_batch_that_is_full_takes_no_further_write()
    {
        var follower = new Follower();
        _writer.Followers = [follower];
        Enqueue();
        await _engine.CommitBegunAsync();
        Enqueue();
        var last = Enqueue();
        follower.Bytes = 1 << 30;

        _engine.EndAllFromNowOn();

        Assert.Equal(WriteResult.Durable, await last.Result);
        Assert.Equal(3, _engine.Commits);
        await _writer.StopAsync();
    }

    [Fact]
    public async Task A_write_that_cannot_be_serialized_fails_alone()
    {
        var first = Enqueue();
        await _engine.CommitBegunAsync();
        var broken = Enqueue(breaks: true);
        var whole = Enqueue();
        _engine.End(null);
        Assert.Equal(WriteResult.Durable, await first.Result);
        Assert.Equal(WriteResult.Failed, await broken.Result);
        await _engine.CommitBegunAsync();
        Assert.Equal(1, _engine.OperationsOfLast);
        _engine.End(null);
        Assert.Equal(WriteResult.Durable, await whole.Result);
        await _writer.StopAsync();
    }

    /// <summary>Peers can fill the queue of a node that is starting, which must still be able to store its own state.</summary>
    [Fact]
    public async Task A_full_queue_has_a_bounded_reserve_for_the_state_of_the_node()
    {
        Enqueue();
        await _engine.CommitBegunAsync();
        Assert.Equal(4, Enumerable.Range(0, 5).Count(_ => _writer.TryEnqueue(new Write(250))));

        var own = Enumerable.Range(0, 2_000).Select(static _ => new Write(10) { MayUseReserve = true }).Where(_writer.TryEnqueue).ToList();

        Assert.Equal(Limits.WriterReservedWrites, own.Count);
        _engine.End(null);
        await _engine.CommitBegunAsync();
        _engine.End(null);
        Assert.Equal(WriteResult.Durable, await own[^1].Result);
        await _writer.StopAsync();
    }

    [Fact]
    public async Task An_empty_queue_accepts_a_write_that_is_larger_than_its_limit()
    {
        var large = new Write(5_000);
        Assert.True(_writer.TryEnqueue(large));
        await _engine.CommitBegunAsync();
        _engine.End(null);

        Assert.Equal(WriteResult.Durable, await large.Result);
        await _writer.StopAsync();
    }

    [Fact]
    public async Task The_queue_is_bounded_in_writes_and_bytes_and_refusals_are_counted()
    {
        var first = Enqueue();
        await _engine.CommitBegunAsync();
        var waiting = Enumerable.Range(0, 3).Select(_ => Enqueue()).ToList();
        Assert.False(_writer.TryEnqueue(new Write(990)));
        waiting.Add(Enqueue());
        Assert.False(_writer.TryEnqueue(new Write(10)));
        Assert.Equal(2, _writer.Counts.RefusedWrites);
        _engine.End(null);
        await first.Result;
        await _engine.CommitBegunAsync();
        Assert.Equal(4, _engine.OperationsOfLast);
        _engine.End(null);
        foreach (var write in waiting)
        {
            Assert.Equal(WriteResult.Durable, await write.Result);
        }

        Assert.Equal(0, _writer.Counts.QueuedBytes);
        await _writer.StopAsync();
    }

    [Fact]
    public async Task By_default_every_batch_is_synced()
    {
        var write = Enqueue(StorageArea.Data);
        await _engine.CommitBegunAsync();
        Assert.True(_engine.IsLastSynced);
        _engine.End(null);
        await write.Result;
        await _writer.StopAsync();
        Assert.Equal(1, _engine.Commits);
    }

    [Theory]
    [InlineData(SyncMode.Periodic)]
    [InlineData(SyncMode.None)]
    public async Task Relaxed_modes_sync_only_local_state_and_writes_that_require_it(SyncMode mode)
    {
        await using var lax = new LaxWriter(mode, _engine);
        foreach (var (write, isSynced) in new[]
        {
            (new Write(10, area: StorageArea.Data), false),
            (new Write(10, area: StorageArea.Hints), false),
            (new Write(10, area: StorageArea.Local), true),
            (new Write(10, area: StorageArea.Hints, requiresSync: true), true),
            (new Write(10, area: StorageArea.Data), false),
        })
        {
            Assert.True(lax.Writer.TryEnqueue(write));
            await _engine.CommitBegunAsync();
            Assert.Equal(isSynced, _engine.IsLastSynced);
            _engine.End(null);
            Assert.Equal(WriteResult.Durable, await write.Result);
        }

        Assert.Equal(2, lax.Writer.Counts.Syncs);
    }

    [Fact]
    public async Task One_write_that_must_be_synced_makes_its_whole_batch_wait()
    {
        await using var lax = new LaxWriter(SyncMode.None, _engine);
        var first = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(first));
        await _engine.CommitBegunAsync();
        Assert.True(lax.Writer.TryEnqueue(new Write(10, area: StorageArea.Local)));
        Assert.True(lax.Writer.TryEnqueue(new Write(10, area: StorageArea.Data)));
        _engine.End(null);
        await _engine.CommitBegunAsync();
        Assert.True(_engine.IsLastSynced);
        Assert.Equal(2, _engine.OperationsOfLast);
        _engine.End(null);
    }

    [Fact]
    public async Task A_requested_sync_runs_only_if_there_are_unsynced_writes()
    {
        await using var lax = new LaxWriter(SyncMode.Periodic, _engine);
        lax.Writer.RequestSync();
        var write = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(write));
        await _engine.CommitBegunAsync();
        Assert.False(_engine.IsLastSynced);
        _engine.End(null);
        await write.Result;
        lax.Writer.RequestSync();
        await _engine.CommitBegunAsync();
        Assert.True(_engine.IsLastSynced);
        Assert.Equal(0, _engine.OperationsOfLast);
        _engine.End(null);
    }

    [Fact]
    public async Task Unsynced_writes_are_synced_every_interval()
    {
        var time = new FakeTimeProvider();
        await using var lax = new LaxWriter(SyncMode.Periodic, _engine);
        await using var periodic = new PeriodicSync(lax.Writer, TimeSpan.FromSeconds(1), time);
        periodic.Start(time, static error => Assert.Fail(error.ToString()));
        for (var interval = 0; interval < 3; interval++)
        {
            var write = new Write(10, area: StorageArea.Data);
            Assert.True(lax.Writer.TryEnqueue(write));
            await _engine.CommitBegunAsync();
            Assert.False(_engine.IsLastSynced);
            _engine.End(null);
            await write.Result;
            time.Advance(TimeSpan.FromMilliseconds(999));
            Assert.Equal((2 * interval) + 1, _engine.Commits);
            time.Advance(TimeSpan.FromMilliseconds(1));
            await _engine.CommitBegunAsync();
            Assert.True(_engine.IsLastSynced);
            _engine.End(null);
            Assert.True(SpinWait.SpinUntil(() => lax.Writer.Counts.Syncs == interval + 1, TimeSpan.FromSeconds(30)));
        }

        Assert.Equal(0, lax.Writer.Counts.RefusedWrites);
    }

    [Fact]
    public async Task A_final_sync_on_a_full_disk_is_a_failure()
    {
        await using var lax = new LaxWriter(SyncMode.None, _engine);
        var write = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(write));
        await _engine.CommitBegunAsync();
        _engine.End(null);
        await write.Result;
        var stopped = lax.Writer.StopAsync();
        await _engine.CommitBegunAsync();
        _engine.End(new StorageFullException("no space"));
        await stopped;
        Assert.Single(lax.Failures);
    }

    [Fact]
    public async Task Unsynced_writes_are_synced_when_the_writer_stops()
    {
        await using var lax = new LaxWriter(SyncMode.None, _engine);
        var write = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(write));
        await _engine.CommitBegunAsync();
        _engine.End(null);
        await write.Result;
        var stopped = lax.Writer.StopAsync();
        await _engine.CommitBegunAsync();
        Assert.False(stopped.IsCompleted);
        Assert.True(_engine.IsLastSynced);
        _engine.End(null);
        await stopped;
        Assert.Equal(2, _engine.Commits);
    }

    [Fact]
    public async Task A_failed_background_sync_stops_the_writer()
    {
        await using var lax = new LaxWriter(SyncMode.Periodic, _engine);
        var write = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(write));
        await _engine.CommitBegunAsync();
        _engine.End(null);
        await write.Result;
        lax.Writer.RequestSync();
        await _engine.CommitBegunAsync();
        _engine.End(new StorageFailedException("fsync"));
        await lax.Writer.StopAsync();
        Assert.Single(lax.Failures);
        Assert.False(lax.Writer.TryEnqueue(new Write(10)));
    }

    [Fact]
    public async Task Acknowledged_writes_are_still_synced_on_a_full_disk()
    {
        await using var lax = new LaxWriter(SyncMode.Periodic, _engine);
        var before = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(before));
        await _engine.CommitBegunAsync();
        _engine.End(null);
        Assert.Equal(WriteResult.Durable, await before.Result);

        var held = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(held));
        await _engine.CommitBegunAsync();
        lax.Writer.RequestSync();
        var refused = new Write(10, area: StorageArea.Data);
        Assert.True(lax.Writer.TryEnqueue(refused));
        _engine.End(null);
        await _engine.CommitBegunAsync();
        Assert.Equal(1, _engine.OperationsOfLast);
        _engine.End(new StorageFullException("full"));

        await _engine.CommitBegunAsync();
        Assert.True(_engine.IsLastSynced);
        Assert.Equal(0, _engine.OperationsOfLast);
        _engine.End(null);
        Assert.Equal(WriteResult.Full, await refused.Result);
        Assert.Equal((2, 1, 1), (lax.Writer.Counts.DurableWrites, lax.Writer.Counts.FullWrites, lax.Writer.Counts.Syncs));
    }

    private Write Enqueue(StorageArea area)
    {
        var write = new Write(10, area: area);
        Assert.True(_writer.TryEnqueue(write));
        return write;
    }

    private Write Enqueue(bool breaks = false)
    {
        var write = new Write(10, breaks);
        Assert.True(_writer.TryEnqueue(write));
        return write;
    }

    private sealed class Follower : IBatchFollower
    {
        public int Bytes { get; set; }

        public void Follow(StorageBatch batch)
        {
        }
    }

    /// <summary>A writer with a relaxed sync mode. Disposal completes all outstanding commits.</summary>
    private sealed class LaxWriter : IAsyncDisposable
    {
        private readonly ScriptedEngine _engine;

        public LaxWriter(SyncMode mode, ScriptedEngine engine)
        {
            _engine = engine;
            Writer = new StorageWriter(engine, new StorageWriterOptions { Sync = mode }, NullLogger<StorageWriter>.Instance) { EngineFailed = Failures.Add };
            Writer.Start();
        }

        public StorageWriter Writer { get; }

        public List<StorageFailedException> Failures { get; } = [];

        public async ValueTask DisposeAsync()
        {
            var stopped = Writer.StopAsync();
            _engine.EndAllFromNowOn();
            await stopped;
        }
    }

    private sealed class Write(int bytes, bool breaks = false, StorageArea area = StorageArea.Local, bool requiresSync = false) : IPendingWrite
    {
        private readonly TaskCompletionSource<WriteResult> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<WriteResult> Result => _result.Task;

        public int Bytes => bytes;

        public bool MayUseReserve { get; init; }

        public void AppendTo(StorageBatch batch)
        {
            batch.Put(area, [1], [2]);
            if (requiresSync)
            {
                batch.RequireSync();
            }

            if (breaks)
            {
                throw new InvalidOperationException("half of it is in the batch");
            }
        }

        // SetResult throws on a second call, which checks that each write completes once.
        public void Completed(WriteResult result) => _result.SetResult(result);
    }

    private sealed class ScriptedEngine : IStorageEngine
    {
        private readonly SemaphoreSlim _begun = new(0);
        private volatile bool _endsAll;
        private TaskCompletionSource _commit = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public FormatLevel Format => FormatLevel.Zero;

        public int Commits { get; private set; }

        public int OperationsOfLast { get; private set; }

        public bool IsLastSynced { get; private set; }

        public async Task CommitBegunAsync() => Assert.True(await _begun.WaitAsync(TimeSpan.FromSeconds(30)), "no commit within 30 s");

        public void End(Exception? failure)
        {
            var commit = _commit;
            _commit = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (failure is null)
            {
                commit.SetResult();
            }
            else
            {
                commit.SetException(failure);
            }
        }

        /// <summary>Completes the current commit, if any, and all later ones.</summary>
        public void EndAllFromNowOn()
        {
            _endsAll = true;
            _commit.TrySetResult();
        }

        public ValueTask CommitAsync(StorageBatch batch)
        {
            Commits++;
            OperationsOfLast = batch.Count;
            IsLastSynced = batch.IsSynced;
            var commit = _commit;
            if (_endsAll)
            {
                commit.TrySetResult();
            }

            _begun.Release();
            return new ValueTask(commit.Task);
        }

        public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) => throw new NotSupportedException();

        public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) => throw new NotSupportedException();

        public IEngineSnapshot OpenSnapshot() => throw new NotSupportedException();

        public bool TrySchedule(IStorageWork work) => throw new NotSupportedException();

        public ValueTask RaiseFormatAsync(FormatLevel level) => throw new NotSupportedException();

        public long ApproximateBytes() => 0;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
