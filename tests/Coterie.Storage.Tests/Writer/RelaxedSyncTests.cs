using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests.Writer;

/// <summary>When the writer syncs in the modes that acknowledge writes before they are synced.</summary>
public sealed class RelaxedSyncTests : IAsyncDisposable
{
    private readonly ScriptedEngine _engine = new();

    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    [Theory]
    [InlineData(SyncMode.Periodic)]
    [InlineData(SyncMode.None)]
    public async Task Relaxed_modes_sync_only_local_state_and_writes_that_require_it(SyncMode mode)
    {
        await using var relaxed = new RelaxedWriter(mode, _engine);
        foreach (var (write, isSynced) in new[]
        {
            (new Write(10, area: StorageArea.Data), false),
            (new Write(10, area: StorageArea.Hints), false),
            (new Write(10, area: StorageArea.Local), true),
            (new Write(10, area: StorageArea.Hints, requiresSync: true), true),
            (new Write(10, area: StorageArea.Data), false),
        })
        {
            Assert.True(relaxed.Writer.TryEnqueue(write));
            await _engine.CommitBegunAsync();
            Assert.Equal(isSynced, _engine.IsLastSynced);
            _engine.End(null);
            Assert.Equal(WriteResult.Durable, await write.Result);
        }

        Assert.Equal(2, relaxed.Writer.Counts.Syncs);
    }

    [Fact]
    public async Task One_write_that_must_be_synced_makes_its_whole_batch_wait()
    {
        await using var relaxed = new RelaxedWriter(SyncMode.None, _engine);
        var first = new Write(10, area: StorageArea.Data);
        Assert.True(relaxed.Writer.TryEnqueue(first));
        await _engine.CommitBegunAsync();
        Assert.True(relaxed.Writer.TryEnqueue(new Write(10, area: StorageArea.Local)));
        Assert.True(relaxed.Writer.TryEnqueue(new Write(10, area: StorageArea.Data)));
        _engine.End(null);
        await _engine.CommitBegunAsync();
        Assert.True(_engine.IsLastSynced);
        Assert.Equal(2, _engine.OperationsOfLast);
        _engine.End(null);
    }

    [Fact]
    public async Task A_requested_sync_runs_only_if_there_are_unsynced_writes()
    {
        await using var relaxed = new RelaxedWriter(SyncMode.Periodic, _engine);
        relaxed.Writer.RequestSync();
        var write = new Write(10, area: StorageArea.Data);
        Assert.True(relaxed.Writer.TryEnqueue(write));
        await _engine.CommitBegunAsync();
        Assert.False(_engine.IsLastSynced);
        _engine.End(null);
        await write.Result;
        relaxed.Writer.RequestSync();
        await _engine.CommitBegunAsync();
        Assert.True(_engine.IsLastSynced);
        Assert.Equal(0, _engine.OperationsOfLast);
        _engine.End(null);
    }

    [Fact]
    public async Task Unsynced_writes_are_synced_every_interval()
    {
        var time = new FakeTimeProvider();
        await using var relaxed = new RelaxedWriter(SyncMode.Periodic, _engine);
        await using var periodic = new PeriodicSync(relaxed.Writer, TimeSpan.FromSeconds(1), time);
        periodic.Start(time, static error => Assert.Fail(error.ToString()));
        for (var interval = 0; interval < 3; interval++)
        {
            var write = new Write(10, area: StorageArea.Data);
            Assert.True(relaxed.Writer.TryEnqueue(write));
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
            Assert.True(SpinWait.SpinUntil(() => relaxed.Writer.Counts.Syncs == interval + 1, TimeSpan.FromSeconds(30)));
        }

        Assert.Equal(0, relaxed.Writer.Counts.RefusedWrites);
    }

    [Fact]
    public async Task A_final_sync_on_a_full_disk_is_a_failure()
    {
        await using var relaxed = new RelaxedWriter(SyncMode.None, _engine);
        await WriteUnsyncedAsync(relaxed.Writer);
        var stopped = relaxed.Writer.StopAsync();
        await _engine.CommitBegunAsync();
        _engine.End(new StorageFullException("no space"));
        await stopped;
        Assert.Single(relaxed.Failures);
    }

    [Fact]
    public async Task Unsynced_writes_are_synced_when_the_writer_stops()
    {
        await using var relaxed = new RelaxedWriter(SyncMode.None, _engine);
        await WriteUnsyncedAsync(relaxed.Writer);
        var stopped = relaxed.Writer.StopAsync();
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
        await using var relaxed = new RelaxedWriter(SyncMode.Periodic, _engine);
        await WriteUnsyncedAsync(relaxed.Writer);
        relaxed.Writer.RequestSync();
        await _engine.CommitBegunAsync();
        _engine.End(new StorageFailedException("fsync"));
        await relaxed.Writer.StopAsync();
        Assert.Single(relaxed.Failures);
        Assert.False(relaxed.Writer.TryEnqueue(new Write(10)));
    }

    [Fact]
    public async Task Acknowledged_writes_are_still_synced_on_a_full_disk()
    {
        await using var relaxed = new RelaxedWriter(SyncMode.Periodic, _engine);
        var before = new Write(10, area: StorageArea.Data);
        Assert.True(relaxed.Writer.TryEnqueue(before));
        await _engine.CommitBegunAsync();
        _engine.End(null);
        Assert.Equal(WriteResult.Durable, await before.Result);

        var held = new Write(10, area: StorageArea.Data);
        Assert.True(relaxed.Writer.TryEnqueue(held));
        await _engine.CommitBegunAsync();
        relaxed.Writer.RequestSync();
        var refused = new Write(10, area: StorageArea.Data);
        Assert.True(relaxed.Writer.TryEnqueue(refused));
        _engine.End(null);
        await _engine.CommitBegunAsync();
        Assert.Equal(1, _engine.OperationsOfLast);
        _engine.End(new StorageFullException("full"));

        await _engine.CommitBegunAsync();
        Assert.True(_engine.IsLastSynced);
        Assert.Equal(0, _engine.OperationsOfLast);
        _engine.End(null);
        Assert.Equal(WriteResult.Full, await refused.Result);
        Assert.Equal((2, 1, 1), (relaxed.Writer.Counts.DurableWrites, relaxed.Writer.Counts.FullWrites, relaxed.Writer.Counts.Syncs));
    }

    private async Task WriteUnsyncedAsync(StorageWriter writer)
    {
        var write = new Write(10, area: StorageArea.Data);
        Assert.True(writer.TryEnqueue(write));
        await _engine.CommitBegunAsync();
        _engine.End(null);
        await write.Result;
    }

    /// <summary>A writer with a relaxed sync mode. Disposal completes all outstanding commits.</summary>
    private sealed class RelaxedWriter : IAsyncDisposable
    {
        private readonly ScriptedEngine _engine;

        public RelaxedWriter(SyncMode mode, ScriptedEngine engine)
        {
            _engine = engine;
            Writer = new StorageWriter(engine, new StorageWriterOptions { Sync = mode }, NullLogger<StorageWriter>.Instance)
            {
                EngineFailed = Failures.Add,
            };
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
}
