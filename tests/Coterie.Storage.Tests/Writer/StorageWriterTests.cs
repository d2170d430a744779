using Coterie.Model;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Storage.Tests.Writer;

/// <summary>The writer loop over an engine whose commits the test completes.</summary>
public sealed class StorageWriterTests : IAsyncDisposable
{
    private readonly ScriptedEngine _engine = new();
    private readonly List<StorageFailedException> _failures = [];
    private readonly StorageWriter _writer;

    public StorageWriterTests()
    {
        var options = new StorageWriterOptions { QueuedWritesMax = 4, QueuedBytesMax = 1_000 };
        _writer = new StorageWriter(_engine, options, NullLogger<StorageWriter>.Instance)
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
}
