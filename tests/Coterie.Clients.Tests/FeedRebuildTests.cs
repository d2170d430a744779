using System.Collections.Concurrent;
using System.Diagnostics;
using Coterie.Clients.Feeds;

namespace Coterie.Clients.Tests;

/// <summary>Tests how feed readers and processors rebuild a projection, which here is the set of the table's ids.</summary>
public sealed class FeedRebuildTests(Database database) : ProcessorFixture(database)
{
    /// <summary>A short lease duration, for tests that wait until a lease has expired.</summary>
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<int, bool> _ids = [];
    private int _rebuilds;
    private int _rebuilding;

    [Theory]
    [InlineData("", 0)]
    [InlineData("", 3)]
    [InlineData("AND consistency = 'global'", 2)]
    public async Task A_projection_equals_its_table_at_first_after_a_break_and_after_the_table_was_replaced(string kind, int processors)
    {
        await CreateAsync(shards: 4, kind);
        await InsertInBreakAsync(0, 5);
        var instances = processors == 0 ? [Run(ReadAsync)] : Enumerable.Range(0, processors).Select(_ => Process(RebuildAsync)).ToList();
        await ProjectsAsync(0, 5);
        await InsertAsync(5, 10);
        await ProjectsAsync(0, 15);
        Assert.Equal(1, _rebuilds);

        await InsertInBreakAsync(20, 5);
        await InsertAsync(25, 5);
        await ProjectsAsync(20, 10);

        await Task.WhenAll(instances.Select(static instance => instance.StopAsync()));
        await Db.ExecuteAsync($"DROP TABLE {Keyspace}.t");
        await CreateAsync(shards: 2, kind);
        await InsertAsync(40, 5);
        Process(RebuildAsync, Short);
        await ProjectsAsync(40, 5);
    }

    /// <summary>Neither feed has a record, and the cursor 0 is valid in both.</summary>
    [Fact]
    public async Task A_reader_notices_that_its_table_was_replaced_although_no_record_comes()
    {
        await CreateAsync(shards: 1);
        var followed = await Feed.KnownTableIdAsync(Database.Cancel);
        await Db.ExecuteAsync($"DROP TABLE {Keyspace}.t");
        await CreateAsync(shards: 1);

        var reading = new ShardPoller<Row>(Feed, shard: 0, after: 0, followed).NextAsync(Database.Cancel);

        await Assert.ThrowsAsync<FeedCursorException>(() => reading.WaitAsync(TimeSpan.FromMinutes(3)));
    }

    [Fact]
    public async Task A_running_processor_waits_for_a_dropped_table_and_rebuilds_from_the_new_one()
    {
        await CreateAsync(shards: 1);
        await InsertAsync(0, 5);
        Process(RebuildAsync, Short);
        await ProjectsAsync(0, 5);

        await Db.ExecuteAsync($"DROP TABLE {Keyspace}.t");
        await UntilAsync(async () => await Db.QueryFirstOrDefaultAsync<long>($"SELECT count(beats) FROM {Keyspace}.feed_leases") == 0);
        await CreateAsync(shards: 1);

        await ProjectsAsync(0, 0);
    }

    /// <summary>
    /// Until then, another instance could still be handling records. The test checks only a lower bound, and a busy machine
    /// only makes the wait longer.
    /// </summary>
    [Fact]
    public async Task After_the_checkpoints_were_deleted_the_rebuild_waits_until_all_former_leases_have_expired()
    {
        await CreateAsync(shards: 1);
        var (id, rebuilt) = (await Feed.KnownTableIdAsync(Database.Cancel), 0L);
        Process((_, _) => Task.FromResult(rebuilt = Stopwatch.GetTimestamp()), Short);
        await UntilAsync(async () => await LeasesAsync() is [(_, 0)]);

        var deleted = Stopwatch.GetTimestamp();
        await Db.ExecuteAsync($"DELETE FROM {Keyspace}.feed_leases WHERE processor = 'p' AND table_id = {id} AND shard = 0 IF EXISTS");

        await UntilAsync(() => rebuilt > deleted);
        Assert.InRange(Stopwatch.GetElapsedTime(deleted, rebuilt), Short, TimeSpan.MaxValue);
    }

    [Fact]
    public async Task A_member_without_a_column_fails_the_load_unless_it_is_named_like_a_column_of_the_feed()
    {
        await CreateAsync(shards: 1);
        var records = new FeedReader<Misspelt>(Db, "t", Feed.Keyspace)
            .ReadThenFollowAsync(static async (rows, stop) => await rows.CountAsync(stop));

        Assert.Contains("Feedback", (await Assert.ThrowsAsync<ConversionException>(async () => await records.FirstAsync())).Message);
    }

    [Fact]
    public async Task An_interrupted_rebuild_starts_again_elsewhere_and_misses_no_write_that_the_scan_has_passed()
    {
        await CreateAsync(shards: 2);
        await InsertInBreakAsync(0, 5);
        var first = Process((_, stop) =>
        {
            _ids[-1] = true;
            return Task.Delay(Timeout.Infinite, stop);
        });
        await ProjectsAsync(-1, 1);
        Process(async (rows, stop) =>
        {
            await RebuildAsync(rows, stop);
            var before = await Feed.ShardsAsync(stop);
            await InsertAsync(5, 1);
            await Feed.FollowAsync(shard => before[shard.Shard].Newest, stop).FirstAsync(stop);
        });

        await first.StopAsync();

        await ProjectsAsync(0, 6);
    }

    private Task ProjectsAsync(int first, int count) => UntilAsync(() => _ids.Keys.Order().SequenceEqual(Enumerable.Range(first, count)));

    private async Task InsertInBreakAsync(int first, int count)
    {
        await Db.ExecuteAsync($$"""ALTER TABLE {{Keyspace}}.t WITH feed = {}""");
        await Db.ExecuteAsync($"TRUNCATE {Keyspace}.t");
        await InsertAsync(first, count);
        await Db.ExecuteAsync($$"""ALTER TABLE {{Keyspace}}.t WITH feed = {'keep_seconds': 3600}""");
    }

    private FeedReader<Change> Changes() => new(Db, "t", Feed.Keyspace, new() { PageSize = 2 });

    private Instance Process(Func<IAsyncEnumerable<Change>, CancellationToken, Task> rebuild, TimeSpan? lease = null) => Run(stop =>
        new FeedProcessor<Change>(Changes(), "p") { Interval = Often, LeaseDuration = lease ?? Day, Rebuild = rebuild }
            .RunAsync(ApplyAsync, stop));

    private async Task ReadAsync(CancellationToken stop)
    {
        try
        {
            await foreach (var record in Changes().ReadThenFollowAsync(RebuildAsync, stop))
            {
                await ApplyAsync(record, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Cancellation is the only way to end the enumeration.
        }
    }

    private Task ApplyAsync(FeedRecord<Change> record, CancellationToken stop)
    {
        Assert.Equal(0, _rebuilding);
        return Task.FromResult(_ids[record.Row.Id] = true);
    }

    private async Task RebuildAsync(IAsyncEnumerable<Change> rows, CancellationToken stop)
    {
        Assert.Equal(1, Interlocked.Increment(ref _rebuilding));
        try
        {
            _rebuilds++;
            _ids.Clear();
            await foreach (var row in rows.WithCancellation(stop))
            {
                _ids[row.Id] = true;
            }
        }
        finally
        {
            Interlocked.Decrement(ref _rebuilding);
        }
    }

    /// <param name="FeedSeq">The table has no such column.</param>
    private sealed record Change(int Id, long FeedSeq);

    private sealed record Misspelt(int Id, long FeedSeq, int Feedback);
}
