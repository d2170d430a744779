using System.Threading.Channels;
using Coterie.Clients.Feeds;
using Coterie.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.AspNetCore.Tests;

public sealed class FeedServiceTests
{
    [Fact]
    public async Task Each_call_has_its_own_scope_and_a_failure_is_retried()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true, Keyspace = "k" });
        await cluster.ExecuteScriptAsync("""
            CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
            CREATE TABLE k.t (p int, id int, PRIMARY KEY (p, id)) WITH feed = {'shards': 1};
            BEGIN BATCH INSERT INTO k.t (p, id) VALUES (0, 1); INSERT INTO k.t (p, id) VALUES (0, 2); APPLY BATCH
            """);
        var scopes = Channel.CreateUnbounded<string>();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:db"] = $"{cluster.ConnectionString};Timeout=90;Connection Timeout=60";
        builder.Services.AddCoterie("db").AddSingleton(scopes.Writer).AddSingleton(new Stack<Exception>([new FormatException()]))
            .AddCoterieFeed<Row, Singles>(static db => new(new(db, "t"), "singles") { LeaseDuration = TimeSpan.FromDays(1) })
            .AddCoterieFeed<Row, Batches>(static db => new(new(db, "t"), "batches") { LeaseDuration = TimeSpan.FromDays(1) }, "db");
        using var host = builder.Build();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));

        await host.StartAsync();

        Assert.Equal(["1", "1", "2", "batch of 2"], await scopes.Reader.ReadAllAsync(limit.Token).Take(4).Order().ToListAsync());
        Assert.Equal(2, host.Services.GetServices<FeedProcessor<Row>>().Distinct().Count());
        await host.StopAsync();
    }

    private sealed record Row(int Id);

    private sealed class Singles(ChannelWriter<string> scopes, Stack<Exception> errors) : IFeedHandler<Row>, IDisposable
    {
        private string _handled = "";

        public Task HandleAsync(FeedRecord<Row> record, CancellationToken cancellationToken)
        {
            _handled += record.Row.Id;
            return errors.TryPop(out var error) ? throw error : Task.CompletedTask;
        }

        public void Dispose() => scopes.TryWrite(_handled);
    }

    private sealed class Batches(ChannelWriter<string> scopes) : IFeedBatchHandler<Row>
    {
        public async Task HandleBatchAsync(IReadOnlyList<FeedRecord<Row>> records, CancellationToken cancellationToken) =>
            await scopes.WriteAsync($"batch of {records.Count}", cancellationToken);
    }
}
