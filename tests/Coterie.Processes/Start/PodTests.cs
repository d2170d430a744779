using System.Net;
using System.Net.Sockets;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Start;

/// <summary>Tests of the behaviour that the Helm chart relies on: readiness, listening addresses, and the hooks' commands.</summary>
public sealed class PodTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly NodeConfiguration _node;

    public PodTests() => _node = NodeConfiguration.Cluster(_directory.Path, 1)[0];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_node_is_not_ready_before_the_first_role_exists()
    {
        var file = _directory["first"];
        await using var process = await _node.StartUpAsync("--Authentication:Enabled=true", $"--Authentication:FirstRoleFile={file}");
        using var http = new HttpClient();
        using var answer = await http.GetAsync($"http://{_node.Admin}/readyz?majority=false", Cancel);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
        Assert.Contains("the first role", await answer.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);

        await File.WriteAllTextAsync(file, "root\na long password\n", Cancel);
        await NodeMetrics.ReadyAsync(_node);
    }

    [Fact]
    public async Task The_check_refuses_more_nodes_than_fit_the_memory()
    {
        var refused = await CoterieCommand.RunAsync(
            ["check-config", _node.Write(), "--Nodes=2"], input: null, [("DOTNET_GCHeapHardLimit", "0x10000000")]);
        Assert.Equal(78, refused.ExitCode);
        Assert.Contains("a node needs at least", Assert.Single(refused.ErrorLines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_IPv6_wildcard_listens_on_IPv4_where_there_is_no_IPv6()
    {
        var port = FreePort();
        var start = CoterieCommand.StartInfo(
            CoterieCommand.Path,
            ["start", "--exit-with-parent", "--config", _node.Write(), $"--Metrics:Address=[::]:{port}", "--insecure-no-auth-no-tls"]);
        start.Environment["DOTNET_SYSTEM_NET_DISABLEIPV6"] = "1";
        await using var process = new CoterieProcess(start);
        await process.LineAsync(" Up: ");

        using var http = new HttpClient();
        Assert.Equal("ok\n", await http.GetStringAsync($"http://127.0.0.1:{port}/healthz", Cancel));
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetStringAsync($"http://[::1]:{port}/healthz", Cancel));

        static int FreePort()
        {
            using var listener = new TcpListener(IPAddress.Any, 0);
            listener.Start();
            return ((IPEndPoint)listener.LocalEndpoint).Port;
        }
    }

    [Theory]
    [InlineData("3", 0)]
    [InlineData("2", 0)]
    [InlineData("4", 69)]
    [InlineData(null, 69)]
    public async Task Shrink_needs_no_node_only_if_the_number_is_known_not_to_fall(string? from, int exitCode)
    {
        var result = await CoterieCommand.RunAsync(
            ["shrink", "--to=3", $"--contact={_node.Admin}"], input: null, [("COTERIE_SHRINK_FROM", from)]);
        Assert.Equal(exitCode, result.ExitCode);
    }

    [Fact]
    public async Task Shrink_reports_a_usage_error_even_if_the_number_does_not_fall()
    {
        var result = await CoterieCommand.RunAsync(
            ["shrink", "--to=3", $"--contact={_node.Admin}", "--user=root", $"--password-file={_directory["absent"]}"],
            input: null,
            [("COTERIE_SHRINK_FROM", "3")]);
        Assert.Equal(64, result.ExitCode);
    }

    [Fact]
    public async Task Shrink_reports_a_refusal_even_if_the_number_does_not_fall()
    {
        await using var process = await _node.StartUpAsync();
        var result = await CoterieCommand.RunAsync(
            ["shrink", "--to=3", $"--contact={_node.Admin}"], input: null, [("COTERIE_SHRINK_FROM", "3")]);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("has no numbered name", result.Error, StringComparison.Ordinal);
    }
}
