using System.Text.RegularExpressions;
using Coterie.Host.Admin;
using Coterie.Processes.Fixtures;
using Coterie.Server;
using Coterie.Testing;

namespace Coterie.Host.Tests;

/// <summary>Tests the metrics that a real node has for each table.</summary>
public sealed class TableMetricsTests : IDisposable
{
    private const string Keyspace = "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};";

    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(30));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task A_table_has_its_size_and_its_requests_until_it_is_dropped()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1 });
        await cluster.ExecuteScriptAsync($"""
            {Keyspace} CREATE TABLE k.t (id int PRIMARY KEY, v text);
            INSERT INTO k.t (id, v) VALUES (1, 'tea');
            BEGIN BATCH INSERT INTO k.t (id) VALUES (2); INSERT INTO k.t (id) VALUES (3); APPLY BATCH;
            SELECT * FROM k.t; SELECT * FROM system.local;
            """, Cancel);

        await Until.TrueAsync("the size is known", async () => (await SeriesAsync(cluster, "bytes")).Where(IsOfTable).Any(IsAboveZero));
        Assert.Equal(
            ["""{keyspace="k",kind="read",table="t"} 1""", """{keyspace="k",kind="write",table="t"} 2"""],
            (await SeriesAsync(cluster, "requests_total")).Where(IsAboveZero));
        Assert.Equal(2, (await SeriesAsync(cluster, "request_seconds_total")).Where(IsOfTable).Count(IsAboveZero));

        await cluster.ExecuteAsync("DROP TABLE k.t", Cancel);
        await Until.TrueAsync("the series are gone", async () => !(await SeriesAsync(cluster, @"\w+")).Any(IsOfTable));

        static bool IsOfTable(string series) => series.Contains("table=\"t\"", StringComparison.Ordinal);

        static bool IsAboveZero(string series) => !series.EndsWith(" 0", StringComparison.Ordinal);
    }

    [Fact]
    [Integration]
    public async Task Tables_beyond_the_limit_share_one_series()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1 });
        var tables = Enumerable.Range(0, TableRequests.TablesMax + 3)
            .Select(static i => $"CREATE TABLE k.t{i} (id int PRIMARY KEY); INSERT INTO k.t{i} (id) VALUES (1);");
        await cluster.ExecuteScriptAsync(Keyspace + string.Concat(tables), Cancel);

        var requests = await SeriesAsync(cluster, "requests_total");
        Assert.Equal(2 * (TableRequests.TablesMax + 1), requests.Count);
        Assert.Contains("""{keyspace="",kind="write",table=""} 3""", requests);
        await Until.TrueAsync(
            "the sizes are known", async () => (await SeriesAsync(cluster, "bytes")).Count == TableRequests.TablesMax + 1);
    }

    /// <returns>The labels and the value of each series.</returns>
    private async Task<List<string>> SeriesAsync(CoterieCluster cluster, string name) =>
    [
        .. Regex.Matches(await _admin.GetTextAsync(cluster.Nodes[0].AdminAddress, "/metrics", Cancel), $"\ncoterie_table_{name}({{.*)")
            .Select(static match => match.Groups[1].Value),
    ];
}
