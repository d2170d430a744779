using System.Globalization;
using System.Text.RegularExpressions;
using Coterie.Clients;
using Coterie.Clients.Cql;
using Coterie.Clients.Feeds;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Host.Tests.Findings;

/// <summary>Checks the findings against what clients of real nodes get.</summary>
public sealed class RealClusterFindingsTests : IDisposable
{
    private const string ThreeCopies = "WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";

    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum, Timeout = TimeSpan.FromSeconds(60) };

    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(30));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task The_list_is_empty_under_load_and_the_last_node_names_the_outage_of_both_kinds_of_keyspace()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await cluster.ExecuteScriptAsync(
            $$"""
            CREATE KEYSPACE shop {{ThreeCopies}}; CREATE TABLE shop.cart (id int PRIMARY KEY) WITH feed = {'shards': 2};
            CREATE KEYSPACE bank {{ThreeCopies}} AND consistency = 'global'; CREATE TABLE bank.accounts (id int PRIMARY KEY);
            """,
            Cancel);
        var (written, isLoaded) = (0, true);
        var load = Task.WhenAll(Enumerable.Range(0, 16).Select(async _ =>
        {
            while (Volatile.Read(ref isLoaded))
            {
                var id = Interlocked.Increment(ref written);
                await cluster.Client.ExecuteAsync($"INSERT INTO shop.cart (id) VALUES ({id})", Quorum, Cancel);
            }
        }));

        // A starved process rightly counts as sick for a moment, so the survey is repeated while the load continues.
        await Until.TrueAsync("there are no findings under load", async () =>
            Volatile.Read(ref written) > 1_000 && (await SurveyAsync(cluster)).Findings() is []);
        Volatile.Write(ref isLoaded, false);
        await load;
        await Task.WhenAll(cluster.Nodes[1].KillAsync(), cluster.Nodes[2].KillAsync());
        const string Effect = "Writes and reads at QUORUM to bank and shop fail, as do writes to bank at every level";
        await Until.TrueAsync("the outage is the first finding", async () =>
            (await SurveyAsync(cluster)).Findings() is [{ Effect: Effect } first, ..]
            && first.Cause.EndsWith("are down", StringComparison.Ordinal));
        await using var client = await Client.ConnectAsync(cluster.Nodes[0].ContactPoint);
        var before = await UnavailableAsync();
        foreach (var statement in new[] { "SELECT * FROM shop.cart", "SELECT nonsense" })
        {
            await Assert.ThrowsAsync<CqlErrorException>(() => client.QueryAsync(statement, ConsistencyLevel.Quorum, Cancel));
        }

        Assert.Equal(before + 1, await UnavailableAsync());

        async Task<int> UnavailableAsync()
        {
            const string Series = "coterie_cql_failures_total{reason=\"Unavailable\"} ";
            var lines = (await _admin.GetTextAsync(cluster.Nodes[0].AdminAddress, "/metrics", Cancel)).Split('\n');
            var line = lines.Single(static line => line.StartsWith(Series, StringComparison.Ordinal));
            return int.Parse(line[Series.Length..], CultureInfo.InvariantCulture);
        }
    }

    [Fact]
    public async Task Each_data_centre_has_its_own_local_quorum()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, Datacenters = 2 });
        var (near, far) = (cluster.Nodes[0], cluster.Nodes.First(node => node.Datacenter != cluster.Nodes[0].Datacenter));
        await cluster.ExecuteScriptAsync(
            $$"""
            CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', '{{near.Datacenter}}': 1, '{{far.Datacenter}}': 1};
            CREATE TABLE shop.cart (id int PRIMARY KEY);
            """,
            Cancel);

        await far.KillAsync();

        string[] effects = [];
        await Until.TrueAsync("the node is seen as down", async () =>
            (effects = [.. (await SurveyAsync(cluster)).Findings().Where(static f => f.Outage).Select(static f => f.Effect)]).Length > 0);
        Assert.Contains(effects, effect => effect.Contains($"at LOCAL_QUORUM in {far.Datacenter} to shop fail", StringComparison.Ordinal));
        Assert.DoesNotContain(effects, effect => effect.Contains($"in {near.Datacenter} ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("")]
    [InlineData("AND consistency = 'global'")]
    public async Task A_processor_is_found_by_its_leases_and_its_lag_grows_while_it_is_stopped(string kind)
    {
        await using var cluster = await PatientCluster.StartAsync(1);
        await cluster.ExecuteScriptAsync(
            $$"""
            CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} {{kind}};
            CREATE TABLE shop.orders (id int PRIMARY KEY) WITH feed = {'shards': 2};
            """,
            Cancel);
        var processor = new FeedProcessor<Order>(new FeedReader<Order>(cluster.Client, "orders", "shop"), "in\nvoices", "progress")
        {
            Interval = TimeSpan.FromMilliseconds(100),
        };
        await processor.CreateTableAsync(Cancel);
        Assert.Empty((await SurveyAsync(cluster)).Processors!.Processors);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var handled = 0;
        var running = processor.RunAsync((_, _) => Task.FromResult(Interlocked.Increment(ref handled)), stop.Token);
        await InsertAsync(0, 5);
        await Until.TrueAsync("it has caught up", async () =>
            Volatile.Read(ref handled) >= 5 && await ProcessorAsync() is { Instances: 1, LagRecords: 0, LagSeconds: 0 });
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await InsertAsync(5, 7);
        await Until.TrueAsync("it is behind", async () => await ProcessorAsync() is { LagRecords: 7 });
        cluster.Clock.Advance(TimeSpan.FromMinutes(5));

        await Until.TrueAsync("its lag is a finding", async () => (await SurveyAsync(cluster)).Findings().Any(static finding =>
            Regex.IsMatch(finding.Headline, @"^The processor 'in\?voices' is [5-7]min .* shop.orders, by 7 records: no instance")));

        await cluster.ExecuteAsync("TRUNCATE shop.progress", Cancel);
        Assert.Null(await ProcessorAsync());

        async Task<ProcessorReport?> ProcessorAsync() => (await SurveyAsync(cluster)).Processors!.Processors.SingleOrDefault();

        Task InsertAsync(int first, int count) => Task.WhenAll(Enumerable.Range(first, count)
            .Select(id => cluster.Client.ExecuteAsync($"INSERT INTO shop.orders (id) VALUES ({id})", Quorum, Cancel)));
    }

    private async Task<ClusterSurvey> SurveyAsync(CoterieCluster cluster)
    {
        var contact = cluster.Nodes[0].AdminAddress;
        var reports = await Task.WhenAll(cluster.Nodes.Where(static node => node.IsRunning)
            .Select(node => _admin.GetAsync(node.AdminAddress, "/api/status", AdminJson.Default.StatusReport, Cancel)));
        return new ClusterSurvey(reports, static peer => peer.Label)
        {
            Placement = await _admin.GetAsync(contact, PlacementReport.Path, SurveyJson.Default.PlacementReport, Cancel),
            Processors = await _admin.GetAsync(contact, ProcessorsReport.Path, SurveyJson.Default.ProcessorsReport, Cancel),
            Recovery = await _admin.TryGetAsync(contact, "/api/recovery", SurveyJson.Default.RecoveryReport, Cancel),
            Now = DateTimeOffset.UtcNow,
        };
    }

    private sealed record Order(int Id);
}
