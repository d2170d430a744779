using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Trees;
using Coterie.Model.Consistency;
using Coterie.Testing;

namespace Coterie.Host.Tests.Trees;

/// <summary>A cluster of three complete nodes with <c>Lab:Enabled</c> and a few tables.</summary>
public sealed class LabCluster : IAsyncLifetime
{
    internal CoterieCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        Cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Settings = new Dictionary<string, string> { ["Lab:Enabled"] = "true" } });
        await using var connection = await NodeClient.ConnectAsync(Cluster.ContactPoints[0], cancel);
        foreach (var statement in new[]
        {
            "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
            "CREATE TABLE shop.cart (id text PRIMARY KEY, item text)",
            "CREATE TABLE shop.many (a int, b text, v text, PRIMARY KEY (a, b))",
            "CREATE KEYSPACE led WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'",
            "CREATE TABLE led.t (id text PRIMARY KEY, item text)",
            "INSERT INTO shop.cart (id, item) VALUES ('one', 'apple')",
            "INSERT INTO shop.cart (id, item) VALUES ('two', 'pear')",
        })
        {
            await connection.QueryAsync(statement, statement.StartsWith("INSERT", StringComparison.Ordinal) ? ConsistencyLevel.All : ConsistencyLevel.Quorum, cancel);
        }
    }

    public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();
}

/// <summary>Tests the Merkle tree endpoints at the admin addresses of complete nodes.</summary>
public sealed class TreeRoutesTests(LabCluster lab) : IClassFixture<LabCluster>, IDisposable
{
    private const string Query = "keyspace=shop&table=cart";

    private readonly AdminClient _client = new(TimeSpan.FromSeconds(30));
    private readonly CoterieCluster _cluster = lab.Cluster;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_write_on_one_replica_alone_is_found_from_any_node_and_repaired()
    {
        var trees = await _client.GetAsync(_cluster.Nodes[2].AdminAddress, $"/api/trees?{Query}", TreeJson.Default.TreesReport, Cancel);
        Assert.Equal((3, "id text, item text"), (trees.Pairs.Count, string.Join(", ", trees.Columns.Select(static column => $"{column.Name} {column.Type}"))));
        Assert.Equal(0, (await CompareAsync(trees.Pairs[0])).Leaf!.Different);

        var odd = await IdAsync(0);
        var request = new DivergeRequest("shop", "cart", "two", "item", "plum");
        await _client.PostAsync(_cluster.Nodes[0].AdminAddress, "/lab/diverge", request, RepairJson.Default.DivergeRequest, RepairJson.Default.DivergeAnswer, Cancel);

        foreach (var pair in trees.Pairs)
        {
            var report = await CompareAsync(pair);
            var isOdd = pair.Left == odd || pair.Right == odd;
            Assert.Equal((isOdd ? 1 : 0, isOdd), (report.Leaf!.Different, report.Left.Hash != report.Right.Hash));
            if (isOdd)
            {
                var id = Assert.Single(report.Leaf.Rows).Id;
                var row = await RowAsync(pair, $"key={id}");
                Assert.Equal((row.Id, row.Key, row.Equal), ((await RowAsync(pair, "partition=74776f")).Id, "two", false));
                var (mine, other) = pair.Left == odd ? (row.Left!, row.Right!) : (row.Right!, row.Left!);
                Assert.Equal(("plum", "pear"), (Cell(mine, "item"), Cell(other, "item")));
            }
        }

        foreach (var node in _cluster.Nodes)
        {
            await new NodeRepair(_client, TimeProvider.System).RunAsync(node.AdminAddress, new RepairRequest("shop", "cart"), static _ => { }, Cancel);
        }

        foreach (var pair in trees.Pairs)
        {
            Assert.Equal(0, (await CompareAsync(pair)).Leaf!.Different);
            Assert.Equal("plum", Cell((await RowAsync(pair, "partition=74776f")).Left!, "item"));
        }
    }

    [Theory]
    [InlineData("/api/trees", 400, "the query string must have keyspace and table")]
    [InlineData("/api/trees?keyspace=shop", 400, "the query string must have keyspace and table")]
    [InlineData("/api/trees?keyspace=none&table=cart", 404, "there is no keyspace none")]
    [InlineData("/api/trees?keyspace=shop&table=none", 404, "there is no table shop.none")]
    [InlineData("/api/trees?keyspace=led&table=t", 409, "leader-based")]
    [InlineData("/api/trees/compare?keyspace=led&table=t", 409, "have no trees")]
    [InlineData("/api/trees/compare?keyspace=shop&table=cart", 400, "left and right must be the ids of two nodes")]
    [InlineData("/api/trees/compare?keyspace=shop&table=cart&left=x&right=y", 400, "left and right must be the ids of two nodes")]
    public async Task An_invalid_tree_request_is_refused_with_a_reason(string path, int status, string reason)
    {
        var refusal = await Assert.ThrowsAsync<AdminRefusedException>(() => _client.GetAsync(_cluster.Nodes[1].AdminAddress, path, TreeJson.Default.TreeReport, Cancel));
        Assert.Equal(status, refusal.Status);
        Assert.Contains(reason, refusal.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compare", "&lower=00&upper=zz", "lower and upper must be hex")]
    [InlineData("compare", "&lower=00", "lower and upper must be hex")]
    [InlineData("compare", "&lower=&upper=", "lower and upper must be hex")]
    [InlineData("compare", "&lower=ff&upper=00", "lower and upper must be hex")]
    [InlineData("compare", "&lower=00&upper=ff", "lower and upper must be hex")]
    [InlineData("row", "", "key must be a row's key")]
    [InlineData("row", "&key=00000000000000000000000000000000", "key must be a row's key")]
    [InlineData("row", "&key=x", "key must be a row's key")]
    public async Task Malformed_ranges_and_keys_are_refused(string route, string rest, string reason)
    {
        var pair = (await _client.GetAsync(_cluster.Nodes[0].AdminAddress, $"/api/trees?{Query}", TreeJson.Default.TreesReport, Cancel)).Pairs[0];
        var path = $"/api/trees/{route}?{Query}&left={pair.Left}&right={pair.Right}{rest}";
        var refusal = await Assert.ThrowsAsync<AdminRefusedException>(() => _client.GetAsync(_cluster.Nodes[0].AdminAddress, path, TreeJson.Default.TreeReport, Cancel));
        Assert.Equal(400, refusal.Status);
        Assert.StartsWith(reason, refusal.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop", "none", "id", "item", 404)]
    [InlineData("led", "t", "id", "item", 409)]
    [InlineData("shop", "many", "id", "v", 409)]
    [InlineData("shop", "cart", "id", "none", 409)]
    [InlineData("shop", "cart", "", "item", 400)]
    public async Task Diverge_accepts_only_a_text_column_under_a_text_key(string keyspace, string table, string key, string column, int status)
    {
        var request = new DivergeRequest(keyspace, table, key, column, "value");
        var refusal = await Assert.ThrowsAsync<AdminRefusedException>(() =>
            _client.PostAsync(_cluster.Nodes[0].AdminAddress, "/lab/diverge", request, RepairJson.Default.DivergeRequest, RepairJson.Default.DivergeAnswer, Cancel));
        Assert.Equal(status, refusal.Status);
    }

    private Task<TreeReport> CompareAsync(TreePairReport pair) =>
        _client.GetAsync(_cluster.Nodes[1].AdminAddress, $"/api/trees/compare?{Query}&left={pair.Left}&right={pair.Right}", TreeJson.Default.TreeReport, Cancel);

    private Task<RowReport> RowAsync(TreePairReport pair, string which) =>
        _client.GetAsync(_cluster.Nodes[1].AdminAddress, $"/api/trees/row?{Query}&left={pair.Left}&right={pair.Right}&{which}", TreeJson.Default.RowReport, Cancel);

    private async Task<string> IdAsync(int node) => (await _client.GetAsync(_cluster.Nodes[node].AdminAddress, "/api/status", AdminJson.Default.StatusReport, Cancel)).Node;

    private static string? Cell(RowVersionReport version, string name) => version.Cells.First(cell => cell.Name == name).Value;
}
