using System.Net.Http.Headers;
using System.Text.Json;
using Coterie.Host.Admin;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests the scheduled backups of a real node to a directory.</summary>
public sealed class ScheduleTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-schedule-");
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(30));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DirectoryInfo Backups => _directory.CreateSubdirectory("backups");

    public void Dispose()
    {
        _admin.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Scheduled_backups_expire_and_are_reported_and_a_new_cluster_leaves_them_alone()
    {
        await using (var cluster = await StartAsync("first"))
        {
            string? first = null;
            await Until.TrueAsync("there is a backup", async () => (first = (await ReportAsync(cluster)).Last) is not null);
            await Until.TrueAsync("it has expired", () => !Directory.Exists(Path.Combine(Backups.FullName, first!)));
            var metrics = await _admin.GetTextAsync(cluster.Nodes[0].AdminAddress, "/metrics", Cancel);
            Assert.Contains("\ncoterie_backup_interval_seconds 1\n", metrics, StringComparison.Ordinal);
            Assert.Contains("\ncoterie_backup_age_seconds ", metrics, StringComparison.Ordinal);
        }

        var before = Files();
        await using var second = await StartAsync("second");
        await Until.TrueAsync("the node reports a problem", async () => (await ReportAsync(second)).Problem is not null);
        Assert.Contains("another cluster", (await ReportAsync(second)).Problem, StringComparison.Ordinal);
        Assert.Equal(before, Files());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_node_reports_a_deleted_backup_as_the_last_one(bool isConfigured)
    {
        Dictionary<string, string> settings = isConfigured ? new() { ["Backup:To"] = Backups.FullName, ["Backup:Every"] = "0s" } : [];
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 2, Settings = settings });
        await BackUpAsync("older");
        await BackUpAsync("newer");

        Directory.Delete(Path.Combine(Backups.FullName, "newer"), recursive: true);

        await UntilLastIsAsync("older");

        async Task BackUpAsync(string name)
        {
            await Until.TrueAsync("the backup has begun", () => PostAsync("/backup", new { to = Backups.FullName, name }));
            await UntilLastIsAsync(name);
        }

        Task UntilLastIsAsync(string name) =>
            Until.TrueAsync($"both nodes name {name}", async () => (await LastOfEachAsync()).All(last => last == name));

        async Task<bool> PostAsync(string path, object body)
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            using var content = new StringContent(JsonSerializer.Serialize(body), MediaTypeHeaderValue.Parse("application/json"));
            using var answer = await http.PostAsync($"http://{cluster.Nodes[0].AdminAddress}{path}", content, Cancel);
            return answer.IsSuccessStatusCode;
        }

        Task<string?[]> LastOfEachAsync() => Task.WhenAll(cluster.Nodes.Select(async node =>
            (await _admin.GetAsync(node.AdminAddress, "/api/status", AdminJson.Default.StatusReport, Cancel)).Backup?.Last));
    }

    private List<string> Files() =>
        [.. Directory.GetFiles(Backups.FullName, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    private async Task<BackupReport> ReportAsync(CoterieCluster cluster) =>
        (await _admin.GetAsync(cluster.Nodes[0].AdminAddress, "/api/status", AdminJson.Default.StatusReport, Cancel)).Backup!;

    private Task<CoterieCluster> StartAsync(string data) => PatientCluster.StartAsync(new CoterieClusterOptions
    {
        Nodes = 1,
        Settings = new Dictionary<string, string>
        {
            ["DataDirectory"] = Path.Combine(_directory.FullName, data),
            ["Backup:To"] = Backups.FullName,
            ["Backup:Every"] = "1s",
            ["Backup:Keep"] = "1",
            ["Backup:KeepDaily"] = "0",
        },
    });
}
