using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Drops;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Testing;

namespace Coterie.Host.Tests.Drops;

public sealed class DropRoutesTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Integration]
    public async Task A_keyspace_comes_back_without_the_data_centres_that_have_left()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, Datacenters = 2 });
        using var admin = new AdminClient(TimeSpan.FromSeconds(90));
        await cluster.ExecuteScriptAsync("""
            CREATE KEYSPACE both WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 1, 'dc2': 1};
            CREATE KEYSPACE far WITH replication = {'class': 'NetworkTopologyStrategy', 'dc2': 1};
            CREATE TABLE both.t (k int PRIMARY KEY);
            CREATE TABLE far.t (k int PRIMARY KEY);
            """, Cancel);
        await using var near = await NodeClient.ConnectAsync(cluster.Nodes[0].ContactPoint, Cancel);
        await near.QueryAsync("INSERT INTO both.t (k) VALUES (7)", ConsistencyLevel.All, Cancel);
        await cluster.ExecuteScriptAsync("DROP KEYSPACE both; DROP KEYSPACE far", Cancel);
        await admin.PostAsync(
            cluster.Nodes[1].AdminAddress, "/leave", new(), RepairJson.Default.LeaveRequest, RepairJson.Default.LeaveAnswer, Cancel);
        await UntilAsync(async () =>
            (await admin.GetAsync(cluster.Nodes[0].AdminAddress, "/api/status", AdminJson.Default.StatusReport, Cancel)).Nodes.Count == 1);

        Assert.Contains("have left the cluster", (await Assert.ThrowsAsync<AdminRefusedException>(() => UndropAsync("far"))).Reason);
        Assert.Contains("ALTER KEYSPACE has been started", (await UndropAsync("both")).Note);
        await UntilAsync(async () => await Record.ExceptionAsync(ReadAsync) is null);
        Assert.Single((await ReadAsync()).Rows);

        Task<CqlResult> ReadAsync() => near.QueryAsync("SELECT k FROM both.t", ConsistencyLevel.Quorum, Cancel);

        static async Task UntilAsync(Func<Task<bool>> holds)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
            while (!await holds())
            {
                await Task.Delay(100, limit.Token);
            }
        }

        Task<UndropAnswer> UndropAsync(string name) => admin.PostAsync(
            cluster.Nodes[0].AdminAddress, "/undrop", new(name), DropJson.Default.UndropRequest, DropJson.Default.UndropAnswer, Cancel);
    }

    [Fact]
    public async Task A_nearly_right_name_gets_a_suggested_command()
    {
        await using var cluster = await PatientCluster.StartAsync(1);
        using var admin = new AdminClient(TimeSpan.FromSeconds(30));
        await cluster.ExecuteAsync("CREATE KEYSPACE gone WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", Cancel);
        await cluster.ExecuteAsync("CREATE TABLE gone.t (k int PRIMARY KEY)", Cancel);
        await cluster.ExecuteAsync("DROP TABLE gone.t", Cancel);
        Assert.Matches(@"coterie undrop gone\.t@\d+$", await RefusalAsync(new UndropRequest("gone")));

        await cluster.ExecuteAsync("DROP KEYSPACE gone", Cancel);
        var listed = Assert.Single((await admin.GetAsync(cluster.Nodes[0].AdminAddress, "/api/dropped", DropJson.Default.DropsReport, Cancel)).Dropped).Name;
        foreach (var name in new[] { "gone", listed.Split('.')[0], "t", "Gone.T", "gone.t@1" })
        {
            Assert.EndsWith($"coterie undrop {listed} --forget", await RefusalAsync(new UndropRequest(name, Forget: true)), StringComparison.Ordinal);
        }

        Assert.Contains("nothing named gone.other was dropped", await RefusalAsync(new UndropRequest("gone.other")), StringComparison.Ordinal);
        Assert.Equal(listed, (await UndropAsync(new UndropRequest("gone.t", Forget: true))).Name);
        Assert.Contains("nothing named gone was dropped", await RefusalAsync(new UndropRequest("gone")), StringComparison.Ordinal);

        Task<UndropAnswer> UndropAsync(UndropRequest request) =>
            admin.PostAsync(cluster.Nodes[0].AdminAddress, "/undrop", request, DropJson.Default.UndropRequest, DropJson.Default.UndropAnswer, Cancel);

        async Task<string> RefusalAsync(UndropRequest request) => (await Assert.ThrowsAsync<AdminRefusedException>(() => UndropAsync(request))).Reason.TrimEnd();
    }
}
