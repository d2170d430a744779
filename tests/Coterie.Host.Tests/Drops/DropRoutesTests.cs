using Coterie.Host.Admin;
using Coterie.Host.Admin.Drops;

namespace Coterie.Host.Tests.Drops;

public sealed class DropRoutesTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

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
