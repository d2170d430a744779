using System.Collections;
using System.Net;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Coterie.Processes.Fixtures;
using Coterie.Server;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests;

/// <summary>Status, the probes, DynamoDB's API and systemd give the same answer to whether a node serves.</summary>
public sealed class ServiceStatusTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-status-");
    private readonly HttpClient _http = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Every_route_says_what_a_starting_node_waits_for()
    {
        var (peer, missing, admin, dynamo) = (FreeAddress.Take(), FreeAddress.Take(), FreeAddress.Take(), FreeAddress.Take());
        string[] settings =
        [
            "--ClusterName=waiting", $"--DataDirectory={_directory.FullName}", $"--Cql:Address={FreeAddress.Take()}",
            $"--Peer:Address={peer}", $"--InitialNodes:0={peer}", $"--InitialNodes:1={missing}", $"--Admin:Address={admin}",
            $"--DynamoDb:Address={dynamo}",
        ];
        List<string> problems = [];
        var options = HostOptionsReader.Read(file: null, new Hashtable(), settings, problems, out _);
        Assert.Empty(problems);
        using var directory = DataDirectory.TryOpen(options!, problems)!;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var starting = RunningNode.StartAsync(options!, directory, NullLoggerFactory.Instance, stop.Token);
        try
        {
            var description = $"starting (it waits for {missing})";
            await Until.TrueAsync("the node says what it waits for", async () =>
                await RefusalAsync(HttpMethod.Get, $"{admin}/readyz") == $"not ready: this node is {description}\n");

            var status = (await _http.GetFromJsonAsync<JsonNode>($"http://{admin}/api/status", Cancel))!;
            Assert.Equal(("starting", description), ((string?)status["serviceState"], (string?)status["serviceDescription"]));
            Assert.Equal(($"it waits for {missing}", false), ((string?)status["joinObstacle"], (bool)status["serving"]!));
            Assert.Equal($"starting: {dynamo}", await RefusalAsync(HttpMethod.Get, $"{dynamo}/"));
            Assert.Contains(description, await RefusalAsync(HttpMethod.Post, $"{dynamo}/"), StringComparison.Ordinal);
        }
        finally
        {
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting);
        }
    }

    [Fact]
    public async Task The_line_for_systemd_follows_the_status()
    {
        var (status, lines) = (new ServiceStatus(ServiceState.Starting, "it waits"), Channel.CreateUnbounded<string>());
        var time = new FakeTimeProvider();
        await using var line = new ServiceStatusLine(
            () => status, () => !status.TakesRequests, new ServiceReport(time, text => lines.Writer.TryWrite(text)));
        line.Start(time, error => lines.Writer.TryComplete(error));
        Assert.Equal($"{ServiceManager.StillStarting}\nSTATUS=starting (it waits)", await lines.Reader.ReadAsync(Cancel));

        status = new ServiceStatus(ServiceState.Serving);
        await Until.TrueAsync("the line changes", () =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return lines.Reader.Count > 0;
        });
        Assert.Equal("READY=1\nSTATUS=serving clients", await lines.Reader.ReadAsync(Cancel));
    }

    [Fact]
    public void The_start_of_a_member_without_a_majority_is_complete_after_a_bounded_wait()
    {
        var (time, sent) = (new FakeTimeProvider(), new List<string>());
        var report = new ServiceReport(time, sent.Add);

        // The time before the node answers does not count.
        report.Opening("waiting for node1");
        time.Advance(ServiceReport.ReadyWaitMax);
        report.Update("starting", isAwaited: true);
        Assert.All(sent, static message => Assert.StartsWith(ServiceManager.StillStarting, message, StringComparison.Ordinal));

        sent.Clear();
        time.Advance(ServiceReport.ReadyWaitMax);
        report.Update("starting", isAwaited: true);
        report.Update("starting", isAwaited: true);
        report.Update("serving clients", isAwaited: false);
        Assert.Equal(["READY=1\nSTATUS=starting", "STATUS=serving clients"], sent);
    }

    /// <returns>The body of an answer with status 503; null for any other, or if the node does not listen yet.</returns>
    private async Task<string?> RefusalAsync(HttpMethod method, string address)
    {
        try
        {
            using var request = new HttpRequestMessage(method, $"http://{address}");
            using var answer = await _http.SendAsync(request, Cancel);
            return answer.StatusCode == HttpStatusCode.ServiceUnavailable ? await answer.Content.ReadAsStringAsync(Cancel) : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
