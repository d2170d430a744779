using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Start;

/// <summary>One node the way a service manager runs it.</summary>
public sealed class ServiceTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_node_is_not_ready_while_it_finishes_a_DynamoDB_request()
    {
        var (node, cancellation) = (NodeConfiguration.Cluster(_directory.Path, 1)[0], TestContext.Current.CancellationToken);
        var dynamo = new IPEndPoint(node.Address, 8000);
        await using var process = await node.StartUpAsync($"--DynamoDb:Address={dynamo}");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await NodeMetrics.ReadyAsync(node);
        using var socket = new TcpClient();
        await socket.ConnectAsync(dynamo, cancellation);
        using var answer = new StreamReader(socket.GetStream());

        // The node asks for the body once it has begun the request.
        var head = "POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: DynamoDB_20120810.ListTables\r\n"u8.ToArray();
        await socket.GetStream().WriteAsync((byte[])[.. head, .. "Content-Length: 2\r\nExpect: 100-continue\r\n\r\n"u8], cancellation);
        Assert.Equal("HTTP/1.1 100 Continue", await answer.ReadLineAsync(cancellation));
        process.Signal(PosixSignalNumber.Terminate);
        await Until.TrueAsync("it is not ready", async () =>
        {
            using var ready = await http.GetAsync($"http://{node.Admin}/readyz", cancellation);
            return !ready.IsSuccessStatusCode;
        });

        await socket.GetStream().WriteAsync("{}"u8.ToArray(), cancellation);
        Assert.Contains("TableNames", await answer.ReadToEndAsync(cancellation), StringComparison.Ordinal);
        Assert.Equal(0, await process.ExitAsync());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_member_serves_when_systemd_is_told_that_it_has_started(int nodes)
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        node.Settings["Nodes"] = nodes;
        await (await node.StartUpAsync()).DisposeAsync();
        using var systemd = new NotifySocket(_directory["notify"]);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        await using var service = systemd.Start(node);
        await systemd.ReceiveAsync("READY=1");

        Assert.Equal("ready\n", await http.GetStringAsync($"http://{node.Admin}/readyz", TestContext.Current.CancellationToken));
    }

    /// <summary>systemd takes <c>STOPPING=1</c> as final, and kills a process that has not ended a minute later.</summary>
    [Fact]
    public async Task A_node_tells_systemd_that_it_stops_only_if_its_process_ends()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        using var systemd = new NotifySocket(_directory["notify"]);
        await using var service = systemd.Start(node);
        await systemd.ReceiveAsync("STATUS=serving clients");

        var declared = await CoterieCommand.RunAsync("declare-rollback", "--yes", "--contact", node.Admin.ToString());
        Assert.True(declared.ExitCode == 0, declared.Error);
        await systemd.ReceiveAsync(static state =>
        {
            Assert.NotEqual("STOPPING=1", state);
            return state == "READY=1";
        });

        await systemd.ReceiveAsync("STATUS=serving clients");
        service.Signal(PosixSignalNumber.Terminate);
        await systemd.ReceiveAsync("STOPPING=1");
        Assert.Equal(0, await service.ExitAsync());
    }

    [Fact]
    public async Task A_node_waits_for_an_address_that_the_machine_does_not_have_yet()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        node.Settings["Metrics"] = new JsonObject { ["Address"] = "192.0.2.1:9181" };
        await using var process = node.Start("--insecure-no-auth-no-tls");
        await process.LineAsync("waiting for the network: Metrics:Address 192.0.2.1:9181: this machine does not have that address");

        // Every attempt reads the configuration again. The file is replaced in one step, so that none finds half of it.
        var path = Path.Combine(node.Directory, "coterie.json");
        node.Settings.Remove("Metrics");
        await File.WriteAllTextAsync($"{path}.new", node.Settings.ToJsonString(), TestContext.Current.CancellationToken);
        File.Move($"{path}.new", path, overwrite: true);

        await process.LineAsync(" Up: ");
    }

    [Fact]
    public async Task SIGTERM_drains_in_flight_requests_and_exits_with_success()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        await using var process = await node.StartUpAsync();
        await using var client = await Client.ConnectAsync(node.Cql);
        await client.CreateTableAsync(replicas: 1);
        var acknowledged = 0;
        var writing = WriteUntilItEndsAsync();
        await Until.TrueAsync("some writes are acknowledged", () => Volatile.Read(ref acknowledged) > 20);

        process.Signal(PosixSignalNumber.Terminate);

        Assert.Equal(0, await process.ExitAsync());
        await writing;
        Assert.EndsWith("Stopped", process.Lines[^1], StringComparison.Ordinal);
        await using var again = await node.StartUpAsync();
        await using var reader = await Client.ConnectAsync(node.Cql);
        var stored = (await reader.AllRowsAsync("SELECT id FROM shop.cart")).Select(row => Client.Int(row[0])).ToHashSet();
        Assert.All(Enumerable.Range(0, acknowledged), id => Assert.Contains(id, stored));

        async Task WriteUntilItEndsAsync()
        {
            try
            {
                while (true)
                {
                    await client.AskAsync($"INSERT INTO shop.cart (id, v) VALUES ({acknowledged}, 'tea')");
                    Interlocked.Increment(ref acknowledged);
                }
            }
            catch (IOException)
            {
                // The node has closed the connection.
            }
            catch (CqlErrorException e)
            {
                Assert.Contains("stopping", e.Message, StringComparison.OrdinalIgnoreCase);
            }
        }
    }

    [Fact]
    public async Task The_environment_overrides_the_file_and_the_command_line_overrides_both()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        node.Settings["ClusterName"] = "file";
        node.Settings["Datacenter"] = "file";
        node.Settings["Rack"] = "file";
        var start = CoterieCommand.StartInfo(CoterieCommand.Path, ["start", "--exit-with-parent", "--config", node.Write(), "--Rack=line"]);
        start.Environment["COTERIE__Datacenter"] = "environment";
        start.Environment["COTERIE__Rack"] = "environment";
        await using var process = new CoterieProcess(start);
        await process.LineAsync(" Up: ");
        using var http = new HttpClient();

        var status = (await http.GetFromJsonAsync<JsonNode>($"http://{node.Admin}/api/status", TestContext.Current.CancellationToken))!;

        Assert.Equal("file", (string?)status["cluster"]);
        Assert.Equal("environment", (string?)status["nodes"]![0]!["datacenter"]);
        Assert.Equal("line", (string?)status["nodes"]![0]!["rack"]);
        Assert.Equal(process.Id, (int)status["processId"]!);
    }
}
