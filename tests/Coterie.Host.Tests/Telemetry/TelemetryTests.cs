using System.Net;
using System.Net.Sockets;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Host.Tests.Telemetry;

/// <summary>Tests the metrics and traces that a collector receives from a node over OTLP.</summary>
public sealed class TelemetryTests : IDisposable
{
    private const ulong ServerSpan = 2;
    private const ulong ErrorStatus = 2;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly CancellationTokenSource _maxWait = new(MaxWait);

    private readonly string _headers = Path.GetTempFileName();

    public void Dispose()
    {
        _maxWait.Dispose();
        File.Delete(_headers);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Metrics_arrive_with_their_names_and_the_senders_identity(bool isGrpc)
    {
        await File.WriteAllTextAsync(_headers, "x-team=one%20of%20two\n");
        await using var collector = await Collector.StartAsync(isGrpc);
        await using var cluster = await StartAsync(collector.Endpoint, new() { ["Telemetry:Protocol"] = isGrpc ? "grpc" : "http/protobuf", ["Telemetry:HeadersFile"] = _headers });

        var requests = await collector.MetricAsync(static metric => metric.Name == "coterie.cql_requests", _maxWait.Token);
        await collector.MetricAsync(static metric => metric.Name == "dotnet.gc.collections", _maxWait.Token);

        Assert.Equal(
            ("coterie", "testing", "datacenter1", "rack1"),
            (requests.Resource["service.name"], requests.Resource["service.namespace"],
            requests.Resource["coterie.datacenter"], requests.Resource["coterie.rack"]));
        Assert.True(Guid.TryParse(requests.Resource["service.instance.id"], out _), requests.Resource["service.instance.id"]);
        Assert.Equal("one of two", collector.Headers["x-team"]);
        Assert.True(Version.TryParse(requests.Resource["service.version"], out _), requests.Resource["service.version"]);
    }

    [Fact]
    public async Task Latencies_arrive_as_a_histogram_that_has_counted_each_request_of_its_node()
    {
        await using var collector = await Collector.StartAsync();
        await using var cluster = await StartAsync(collector.Endpoint, nodes: 3);
        await using var client = await Client.ConnectAsync(cluster.ContactPoints[0]);
        await client.CreateTableAsync(replicas: 1);
        for (var i = 0; i < 20; i++)
        {
            await client.AskAsync($"INSERT INTO shop.cart (id, v) VALUES ({i}, 'tea')");
        }

        var nodesWithWrites = new HashSet<string>();
        var writes = (await collector.MetricAsync(
            metric =>
            {
                var count = metric.Name == "coterie.cql_request_seconds" ? metric.Histogram("write")?.Number(4) ?? 0 : 0;
                nodesWithWrites.UnionWith(count > 0 ? [metric.Resource["service.instance.id"]] : []);
                return count == 20;
            },
            _maxWait.Token)).Histogram("write")!;

        // All three nodes share one process, so the library sees all their measurements. Only one node may report the writes.
        Assert.Single(nodesWithWrites);
        Assert.Equal(20, writes.Packed(6).Sum(static count => (long)count));
        Assert.Equal(64e-6, BitConverter.UInt64BitsToDouble(writes.Packed(7)[0]));
        Assert.InRange(writes.Double(5), 20 * 1e-6, MaxWait.TotalSeconds);
    }

    [Fact]
    public async Task A_write_traced_by_its_client_is_exported_with_its_replicas_activity()
    {
        await using var collector = await Collector.StartAsync();
        await using var cluster = await StartAsync(collector.Endpoint, new() { ["Telemetry:TracesPerSecond"] = "0" }, nodes: 3);
        await using var client = await Client.ConnectAsync(cluster.ContactPoints[0]);
        await client.CreateTableAsync(replicas: 3);
        client.IsTraced = true;

        var session = (await client.AskAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'tea')")).TraceId;

        // The request span ends last, so the replica spans arrive before it.
        var replicas = new List<Span>();
        var request = await collector.SpanAsync(
            span =>
            {
                replicas.AddRange(span.Name == "replica" ? [span] : []);
                return span.Name == "INSERT shop.cart";
            },
            _maxWait.Token);
        var (attributes, quorum) = (request.Attributes, 2);
        Assert.Equal((ServerSpan, 0UL), (request.Kind, request.Status));
        Assert.Equal(session.ToString(), attributes["coterie.session_id"]);
        Assert.Equal(("cassandra", "INSERT", "shop", "cart"), (attributes["db.system.name"], attributes["db.operation.name"], attributes["db.namespace"], attributes["db.collection.name"]));
        Assert.Equal(("quorum", "datacenter1"), (attributes["cassandra.consistency.level"], attributes["cassandra.coordinator.dc"]));
        Assert.DoesNotContain("db.query.text", attributes);
        Assert.Contains("2 of 3 replicas must answer", request.Events);
        Assert.InRange(replicas.Count, quorum, cluster.Nodes.Count);
        Assert.All(replicas, replica => Assert.Equal((request.TraceId, request.Id), (replica.TraceId, replica.Parent)));
        Assert.Equal(replicas.Count, replicas.Select(static replica => replica.Attributes["server.port"] + replica.Attributes["server.address"]).Distinct().Count());

        // The other nodes have not exported these spans, although they run in the same process.
        await Task.WhenAll(cluster.Nodes.Select(static node => node.StopAsync()));
        Assert.Equal(0, collector.SpansLeft);
    }

    [Fact]
    public async Task Requests_are_sampled_without_client_tracing_and_failures_have_error_status()
    {
        await using var collector = await Collector.StartAsync(isGrpc: true);
        await using var cluster = await StartAsync(collector.Endpoint, new() { ["Telemetry:Protocol"] = "grpc", ["Telemetry:TracesPerSecond"] = "1000" });
        await using var client = await Client.ConnectAsync(cluster.ContactPoints[0]);
        await client.CreateTableAsync(replicas: 1);
        await Assert.ThrowsAsync<CqlErrorException>(() => client.AskAsync("INSERT INTO shop.cart (id, v) VALUES (1, 2)"));

        await collector.SpanAsync(static span => span is { Name: "CREATE shop.cart", Status: 0 }, _maxWait.Token);
        var failed = await collector.SpanAsync(static span => span.Status == ErrorStatus, _maxWait.Token);
        Assert.Equal(("CQL", "Invalid"), (failed.Name, failed.Attributes["error.type"]));
        Assert.DoesNotContain("coterie.session_id", failed.Attributes);

        // Sampling is invisible to clients.
        var sessions = await client.AskAsync("SELECT session_id FROM system_traces.sessions");
        Assert.Null(sessions.TraceId);
        Assert.Empty(sessions.Rows);
    }

    [Fact]
    public async Task A_request_belongs_to_the_trace_that_its_client_names()
    {
        const string Trace = "0af7651916cd43dd8448eb211c80319c";
        const string Parent = "b7ad6b7169203331";
        await using var collector = await Collector.StartAsync();
        await using var cluster = await StartAsync(collector.Endpoint, new() { ["Telemetry:TracesPerSecond"] = "0" });
        using var client = await RawConnection.StartedAsync(cluster.ContactPoints[0]);

        foreach (var (statement, flags) in new[] { ("SELECT key FROM system.local", "00"), ("SELECT rack FROM system.local", "01") })
        {
            await client.SendAsync(WithPayload(RawConnection.QueryFrame(statement), "traceparent", $"00-{Trace}-{Parent}-{flags}"));
            Assert.Equal(RawConnection.Result, (await client.ReceiveAsync())!.Value.Opcode);
        }

        // The first request's traceparent is not marked as sampled, so only the second request is traced.
        var request = await collector.SpanAsync(static _ => true, _maxWait.Token);
        Assert.Equal((Trace, Parent, "SELECT system.local"), (request.TraceId, request.Parent, request.Name));
        await cluster.Nodes[0].StopAsync();
        Assert.Equal(0, collector.SpansLeft);
    }

    [Fact]
    public async Task A_collectors_failure_and_its_recovery_are_each_logged_once()
    {
        var log = new HeardLines();
        await using var collector = await Collector.StartAsync();
        collector.Refuses = true;
        await using var cluster = await StartAsync(collector.Endpoint, new() { ["Telemetry:TracesPerSecond"] = "0" }, log);
        await Until.TrueAsync("several tries", () => collector.Refused > 3);
        collector.Refuses = false;
        await Until.TrueAsync("the log says that they arrive", () => log.With("Metrics are reaching").Any());
        Assert.Contains("503 Service Unavailable", Assert.Single(log.With("are not reaching")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_serves_and_stops_though_its_collector_is_away()
    {
        var log = new HeardLines();
        await using var cluster = await StartAsync(new Uri($"http://{FreeAddress.Take()}"), log: log);
        await Until.TrueAsync("the log says so", () => log.With("Metrics are not reaching").Any());
        await using (var client = await Client.ConnectAsync(cluster.ContactPoints[0]))
        {
            await client.CreateTableAsync(replicas: 1);
        }

        await cluster.Nodes[0].StopAsync().WaitAsync(_maxWait.Token);
    }

    /// <summary>The <c>stop</c> benchmark checks how long stopping takes.</summary>
    [Fact]
    public async Task A_node_stops_though_its_collector_never_answers()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var cluster = await StartAsync(new Uri($"http://{silent.LocalEndpoint}"));
        using var taken = await silent.AcceptTcpClientAsync(_maxWait.Token);

        await cluster.Nodes[0].StopAsync().WaitAsync(_maxWait.Token);
    }

    private static byte[] WithPayload(byte[] frame, string key, string value)
    {
        const byte CustomPayload = 0x04;
        const int HeaderBytes = 9;
        byte[] body = [0, 1, 0, (byte)key.Length, .. Encoding.ASCII.GetBytes(key), 0, 0, 0, (byte)value.Length, .. Encoding.ASCII.GetBytes(value), .. frame[HeaderBytes..]];
        var whole = RawConnection.Frame(frame[4], body);
        whole[1] = CustomPayload;
        return whole;
    }

    private Task<CoterieCluster> StartAsync(Uri endpoint, Dictionary<string, string>? settings = null, HeardLines? log = null, int nodes = 1) => PatientCluster.StartAsync(
        new CoterieClusterOptions
        {
            Nodes = nodes,
            Logging = log,
            Settings = new Dictionary<string, string>(settings ?? []) { ["Telemetry:Endpoint"] = endpoint.AbsoluteUri, ["Telemetry:Interval"] = "200ms" },
        });
}
