using System.Collections.Concurrent;
using Coterie.Clients.Feeds;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>Gives each test a keyspace with a table <c>t</c>, and runs instances of the processor <c>p</c> on its feed.</summary>
public abstract class ProcessorFixture(Database database) : IAsyncLifetime
{
    protected static readonly TimeSpan Often = TimeSpan.FromMilliseconds(25);
    protected static readonly TimeSpan Day = TimeSpan.FromDays(1);

    protected CqlName Keyspace { get; } = new($"processor_{Guid.NewGuid():N}");

    protected List<Instance> Instances { get; } = [];

    protected CoterieClient Db => database.Client;

    protected FeedReader<Row> Feed => new(Db, "t", $"{Keyspace}".Trim('"'));

    public ValueTask InitializeAsync()
    {
        Assert.SkipUnless(database.IsCoterie, "Only Coterie has feeds");
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAny(Task.WhenAll(Instances.Select(static instance => instance.StopAsync())));
        GC.SuppressFinalize(this);
    }

    protected Task UntilAsync(Func<bool> condition, bool mayEnd = false) => UntilAsync(() => Task.FromResult(condition()), mayEnd);

    /// <param name="mayEnd">Whether an instance may fail meanwhile.</param>
    protected async Task UntilAsync(Func<Task<bool>> condition, bool mayEnd = false)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        while (!await condition())
        {
            await Task.WhenAll(Instances.Select(static instance => instance.Run).Where(run => run.IsFaulted && !mayEnd));
            await Task.Delay(Often, limit.Token);
        }
    }

    protected async Task CreateAsync(int shards, string kind = "")
    {
        var keyspace =
            $"CREATE KEYSPACE IF NOT EXISTS {Keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 1}}";
        var table = $"CREATE TABLE {Keyspace}.t (id int PRIMARY KEY) WITH feed = {{'shards': {shards}}}";
        await Db.ExecuteAsync(CqlStatement.FromText(keyspace + kind), Cancel);
        await Db.ExecuteAsync(CqlStatement.FromText(table), Cancel);
        await new FeedProcessor<Row>(Feed, "p").CreateTableAsync(Cancel);
    }

    protected Task InsertAsync(int first, int count) =>
        Task.WhenAll(Enumerable.Range(first, count).Select(id => Db.ExecuteAsync($"INSERT INTO {Keyspace}.t (id) VALUES ({id})", Cancel)));

    protected ValueTask<List<(Guid? Owner, long Checkpoint)>> LeasesAsync() =>
        Db.QueryAsync<(Guid?, long)>($"SELECT owner, checkpoint FROM {Keyspace}.feed_leases", Cancel).ToListAsync(Cancel);

    protected Instance Start(FeedProcessor<Row>? processor = null, Func<FeedRecord<Row>, CancellationToken, Task>? handle = null)
    {
        var (handled, stop) = (new ConcurrentQueue<int>(), new CancellationTokenSource());
        var run = (processor ?? new(Feed, "p") { Interval = Often, LeaseDuration = Day }).RunAsync(
            async (record, cancellation) =>
            {
                await (handle?.Invoke(record, cancellation) ?? Task.CompletedTask);
                handled.Enqueue(record.Row.Id);
            },
            stop.Token);
        Instances.Add(new Instance(handled, run, stop));
        return Instances[^1];
    }

    protected Instance Run(Func<CancellationToken, Task> run)
    {
        var stop = new CancellationTokenSource();
        Instances.Add(new Instance([], run(stop.Token), stop));
        return Instances[^1];
    }

    protected sealed record Row(int Id);

    protected sealed record Instance(ConcurrentQueue<int> Handled, Task Run, CancellationTokenSource Stop)
    {
        public async Task StopAsync()
        {
            await Stop.CancelAsync();
            await Run;
        }
    }
}
