using System.Buffers.Binary;
using System.Text.Json.Nodes;
using Coterie.Server.Tests.Fixtures;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Server.Tests.Feeds;

/// <summary>One node with a leaderless keyspace <c>k</c> and a leader-based one <c>g</c>. Records expire by <see cref="Expiry"/>.</summary>
public abstract class FeedNode : IAsyncLifetime
{
    protected const string OneShard = "feed = {'shards': 1}";

    private protected TestCluster Cluster { get; private set; } = null!;

    private protected TestClient Client { get; private set; } = null!;

    protected FakeTimeProvider Expiry { get; } = new(DateTimeOffset.UtcNow.AddHours(1));

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.StartAsync(expiry: Expiry);
        Client = await Cluster.ConnectAsync();
        await Client.RunAsync(Schema.Keyspace, Schema.KeyspaceOf(1, "global").Replace(" k ", " g ", StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Waits until the table's feed has given this many numbers, and they can be read.</summary>
    protected async Task AwaitRecordsAsync(string table, long count)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while ((await LongsAsync($"SELECT newest FROM {table}_feed_shards")).Sum() < count || Cluster.Nodes[0].FeedBacklogs.Any(static feed => feed.Writes > 0))
        {
            await Task.Delay(2, limit.Token);
        }

        Assert.Equal(count, (await LongsAsync($"SELECT newest FROM {table}_feed_shards")).Sum());
    }

    protected async Task<List<long>> LongsAsync(string select) =>
        [.. (await Client.RunAsync(select)).Rows().Rows.SelectMany(static row => row).Select(static value => BinaryPrimitives.ReadInt64BigEndian(value))];

    protected async Task<string> RefusalAsync(string statement) => (await Client.QueryAsync(statement)).Error().Message;

    /// <summary>The records as <c>name=value</c> pairs without the nulls, and without the columns that differ from run to run.</summary>
    protected async Task<List<string>> RecordsAsync(string table, params string[] without)
    {
        string[] hidden = ["feed_shard", "feed_seq", "feed_id", "feed_table_id", "feed_expires_at", .. without];
        return [.. (await Client.RunAsync($"SELECT JSON * FROM {table}_feed")).Rows().Rows.Select(row => string.Join(' ', JsonNode.Parse(row[0])!.AsObject()
            .Where(column => column.Value is not null && !hidden.Contains(column.Key))
            .Select(static column => $"{column.Key.Replace("feed_", "", StringComparison.Ordinal)}={column.Value!.ToJsonString().Replace("\"", "", StringComparison.Ordinal)}")))];
    }
}
