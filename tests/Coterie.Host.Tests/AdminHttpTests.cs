using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Host.Tests;

/// <summary>Tests the admin HTTP address of a complete node.</summary>
public sealed partial class AdminHttpTests(AdminHttpTests.SharedCluster shared) : IClassFixture<AdminHttpTests.SharedCluster>
{
    private static readonly HttpClient Http = new();

    private readonly IPEndPoint _admin = shared.Cluster.Nodes[0].AdminAddress;

    [Theory]
    [InlineData("/healthz", "ok\n")]
    [InlineData("/readyz", "ready\n")]
    public async Task Probes_answer(string path, string body)
    {
        var answer = await SendAsync(HttpMethod.Get, path);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(body, await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        Assert.Equal("no-store", answer.Headers.CacheControl!.ToString());
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(HttpMethod.Head, path)).StatusCode);
    }

    [Fact]
    public async Task A_node_without_a_majority_is_healthy_and_ready_only_if_none_is_required()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await Task.WhenAll(cluster.Nodes[1].KillAsync(), cluster.Nodes[2].KillAsync());
        await Until.TrueAsync("node 1 is not ready", async () =>
            (await Http.GetAsync($"http://{cluster.Nodes[0].AdminAddress}/readyz", TestContext.Current.CancellationToken)).StatusCode == HttpStatusCode.ServiceUnavailable);
        Assert.Equal("ok\n", await Http.GetStringAsync($"http://{cluster.Nodes[0].AdminAddress}/healthz", TestContext.Current.CancellationToken));

        var probe = $"http://{cluster.Nodes[0].AdminAddress}/readyz?majority=";
        Assert.Equal("ready\n", await Http.GetStringAsync(probe + "false", TestContext.Current.CancellationToken));
        Assert.Equal(HttpStatusCode.BadRequest, (await Http.GetAsync(probe + "no", TestContext.Current.CancellationToken)).StatusCode);
    }

    [Fact]
    public async Task Metrics_follow_the_Prometheus_format_and_naming_conventions()
    {
        await shared.Cluster.ExecuteAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'tea')", TestContext.Current.CancellationToken);

        var answer = await SendAsync(HttpMethod.Get, "/metrics");
        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", answer.Content.Headers.ContentType!.ToString());
        var lines = (await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)).Split('\n');

        Assert.Equal("", lines[^1]);
        string name = "", type = "";
        var values = new Dictionary<string, double>();
        for (var i = 0; i < lines.Length - 1; i++)
        {
            if (HelpLine().Match(lines[i]) is { Success: true } help)
            {
                name = help.Groups[1].Value;
                type = TypeLine().Match(lines[++i]) is { Success: true } typed && typed.Groups[1].Value == name ? typed.Groups[2].Value : "";
                Assert.Equal(type == "counter", name.EndsWith("_total", StringComparison.Ordinal));
                continue;
            }

            var sample = SampleLine().Match(lines[i]);
            Assert.True(sample.Success, $"not a sample: {lines[i]}");
            Assert.Contains(sample.Groups[1].Value, type == "histogram" ? [$"{name}_bucket", $"{name}_sum", $"{name}_count"] : new[] { name });
            values.Add(sample.Groups[1].Value + sample.Groups[2].Value, double.Parse(sample.Groups[3].Value, System.Globalization.CultureInfo.InvariantCulture));
        }

        Assert.True(values["coterie_cql_requests_total"] > 0);
        Assert.True(values["coterie_cql_request_seconds_count{kind=\"write\"}"] > 0);
        Assert.Equal(values["coterie_cql_request_seconds_count{kind=\"write\"}"], values["coterie_cql_request_seconds_bucket{kind=\"write\",le=\"+Inf\"}"]);
        Assert.True(values["coterie_writer_durable_writes_total"] > 0);
        Assert.True(values["coterie_storage_bytes"] > 0);
        Assert.Equal(0, values["coterie_metrics_unreadable"]);
        Assert.Equal(3, values.Count(value => value.Key.StartsWith("coterie_node_up{", StringComparison.Ordinal)));
        Assert.Contains(values, value => value.Key.StartsWith("coterie_coordinator_writes_total{result=", StringComparison.Ordinal) && value.Value > 0);
        Assert.Contains("dotnet_process_memory_working_set_bytes", values.Keys);
    }

    [Fact]
    public async Task Outlier_partition_lists_and_metrics_start_empty()
    {
        var answer = await SendAsync(HttpMethod.Get, "/api/partitions");
        Assert.Equal("""{"hot":[],"huge":[],"deleted":[]}""", await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        var metrics = await (await SendAsync(HttpMethod.Get, "/metrics")).Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Contains("\ncoterie_partitions_huge 0\n", metrics, StringComparison.Ordinal);
        Assert.Contains("\ncoterie_replica_reads_of_deleted_total 0\n", metrics, StringComparison.Ordinal);
        Assert.Contains("\ncoterie_cql_role_refused_total{role=\"\"} 0\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unknown_paths_wrong_methods_and_large_bodies_get_the_right_status()
    {
        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(HttpMethod.Get, "/nothing")).StatusCode);
        var post = await SendAsync(HttpMethod.Post, "/metrics");
        Assert.Equal((HttpStatusCode.MethodNotAllowed, "GET, HEAD"), (post.StatusCode, string.Join(", ", post.Content.Headers.Allow)));
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await SendAsync(HttpMethod.Delete, "/healthz")).StatusCode);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, (await SendAsync(HttpMethod.Get, "/healthz", content: new ByteArrayContent(new byte[64 * 1024]))).StatusCode);
    }

    [Theory]
    [InlineData("evil.example", HttpStatusCode.Forbidden)]
    [InlineData("evil.example:9180", HttpStatusCode.Forbidden)]
    [InlineData("192.0.2.1", HttpStatusCode.Forbidden)]
    [InlineData("127.0.0.1.evil.example", HttpStatusCode.Forbidden)]
    [InlineData("localhost", HttpStatusCode.OK)]
    [InlineData("127.0.0.1:9180", HttpStatusCode.OK)]
    public async Task A_foreign_Host_header_is_refused(string host, HttpStatusCode expected)
    {
        foreach (var path in new[] { "/healthz", "/metrics", "/api/status", "/api/ring" })
        {
            Assert.Equal(expected, (await SendAsync(HttpMethod.Get, path, host)).StatusCode);
        }
    }

    [Fact]
    public async Task Bad_requests_get_an_answer_or_a_closed_connection_and_the_next_one_is_served()
    {
        Assert.StartsWith("HTTP/1.1 400", await RawAsync("nonsense\r\n\r\n"u8.ToArray()), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 400", await RawAsync("GET / HTTP/1.1\r\n\r\n"u8.ToArray()), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 414", await RawAsync(Encoding.ASCII.GetBytes($"GET /{new string('a', 20_000)} HTTP/1.1\r\nHost: localhost\r\n\r\n")), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 431", await RawAsync(Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: localhost\r\nX: {new string('a', 100_000)}\r\n\r\n")), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 413", await RawAsync("GET /healthz HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999999999\r\n\r\n"u8.ToArray()), StringComparison.Ordinal);
        var noise = new byte[5_000];
        new Random(5).NextBytes(noise);
        await RawAsync(noise);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(HttpMethod.Get, "/healthz")).StatusCode);
    }

    private Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, string? host = null, HttpContent? content = null)
    {
        var request = new HttpRequestMessage(method, $"http://{_admin}{path}") { Content = content };
        request.Headers.Host = host;
        request.Headers.CacheControl = new CacheControlHeaderValue { NoCache = true };
        return Http.SendAsync(request, TestContext.Current.CancellationToken);
    }

    /// <summary>Sends raw bytes and returns the start of the response, or an empty string if the server closes the connection.</summary>
    private async Task<string> RawAsync(byte[] request)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(_admin, TestContext.Current.CancellationToken);
        var answer = new byte[4096];
        try
        {
            await socket.SendAsync(request, TestContext.Current.CancellationToken);
            var length = await socket.ReceiveAsync(answer, TestContext.Current.CancellationToken).AsTask().WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
            return Encoding.ASCII.GetString(answer, 0, length);
        }
        catch (SocketException)
        {
            return "";
        }
    }

    [GeneratedRegex(@"^# HELP ([a-z_][a-z0-9_]*) \S.*$")]
    private static partial Regex HelpLine();

    [GeneratedRegex(@"^# TYPE ([a-z_][a-z0-9_]*) (counter|gauge|histogram)$")]
    private static partial Regex TypeLine();

    [GeneratedRegex(@"^([a-z_][a-z0-9_]*)(\{[a-z0-9_]+=""[^""]*""(?:,[a-z0-9_]+=""[^""]*"")*\})? (\S+)$")]
    private static partial Regex SampleLine();

    /// <summary>A cluster shared by the tests, which must not stop any of its nodes.</summary>
    public sealed class SharedCluster : IAsyncLifetime
    {
        internal CoterieCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Cluster = await PatientCluster.StartAsync();
            await Cluster.ExecuteAsync("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
            await Cluster.ExecuteAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)");
        }

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }
}
