using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Start;

/// <summary>A machine with several nodes, the way a service manager runs it.</summary>
public sealed class MachineTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new();
    private readonly NotifySocket _systemd;
    private readonly NodeConfiguration _machine;

    public MachineTests()
    {
        _machine = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        _systemd = new NotifySocket(_directory["notify"]);
    }

    public void Dispose()
    {
        _systemd.Dispose();
        _http.Dispose();
        _directory.Dispose();
    }

    [Fact]
    [Long]
    public async Task One_service_runs_two_nodes_and_loses_one_by_a_leave()
    {
        await using var service = Start(nodes: 2);
        await _systemd.ReceiveAsync("READY=1");
        var (first, second) = (await StatusAsync(1), await StatusAsync(2));
        await _systemd.ReceiveAsync("STATUS=serving clients");
        await using var client = await Client.ConnectAsync(_machine.Cql);
        await client.CreateTableAsync(replicas: 1);
        await client.AskAsync($"BEGIN UNLOGGED BATCH {string.Concat(Enumerable.Range(0, 20).Select(Insert))} APPLY BATCH");

        var status = await StatusAsync(1);
        Assert.Equal([$"{status["node"]}", $"{status["node"]}"], status["nodes"]!.AsArray().Select(static peer => $"{peer!["machine"]}"));
        Assert.False((bool)status["isConfiguredAlone"]!);
        Assert.Equal((Environment.ProcessorCount + 1) / 2, (int)status["cores"]!);
        Assert.Equal(HttpStatusCode.OK, await ReadinessAsync());

        // A node that is frozen makes the machine unready. One that dies is started again, alone.
        Signals.Send((int)second["processId"]!, PosixSignalNumber.Stop);
        try
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await ReadinessAsync());
            await _systemd.ReceiveAsync("STATUS=node2 is not answering");
        }
        finally
        {
            Signals.Send((int)second["processId"]!, PosixSignalNumber.Kill);
        }

        await service.LineAsync("was killed by SIGKILL (9), and is started again");
        await Until.TrueAsync("both nodes are ready", async () => await ReadinessAsync() == HttpStatusCode.OK);
        Assert.Equal((int)first["processId"]!, (int)(await StatusAsync(1))["processId"]!);

        var lowered = await CoterieCommand.RunAsync("check-config", _machine.Write(), "--Nodes=1");
        Assert.Equal(78, lowered.ExitCode);
        Assert.Contains("node2 belongs to a member", Assert.Single(lowered.ErrorLines), StringComparison.Ordinal);

        var leave = await CoterieCommand.RunAsync("leave", "--contact", Admin(2));
        Assert.True(leave.ExitCode == 0, leave.ToString());
        await service.LineAsync("node2 has left its cluster, and is not started again");
        Assert.Equal(HttpStatusCode.OK, await ReadinessAsync());
        Assert.Equal(20, (await client.AllRowsAsync("SELECT id FROM shop.cart")).Count);
        Assert.Equal(0, (await CoterieCommand.RunAsync("check-config", _machine.Write(), "--Nodes=1")).ExitCode);

        service.Signal(PosixSignalNumber.Terminate);
        Assert.Equal(0, await service.ExitAsync());
        Assert.Matches("^node1: .* Stopped$", service.Lines[^1]);
        Assert.Equal(2, service.Lines.Count(static line => line.Contains("node2 started", StringComparison.Ordinal)));

        static string Insert(int id) => $"INSERT INTO shop.cart (id, v) VALUES ({id}, 'tea'); ";
    }

    [Fact]
    public async Task A_node_that_refuses_to_start_fails_the_service_with_the_code_that_prevents_a_restart()
    {
        // The first node was its cluster's only member, and has lost its store. Only the node's own process detects that.
        Directory.CreateDirectory(_machine.DataDirectory);
        File.WriteAllText(Path.Combine(_machine.DataDirectory, "coterie.node"), """{"ClusterName":"test","PeerAddress":""}""");
        File.WriteAllText(Path.Combine(_machine.DataDirectory, "coterie.member"), "");

        await using var service = Start(nodes: 2);

        Assert.Equal(78, await service.ExitAsync());
        Assert.Contains(
            service.Lines, static line => line.EndsWith("exited with code 78, and is not started again", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_that_keeps_crashing_does_not_hold_up_the_start_of_the_service()
    {
        await using var service = Start(nodes: 2);

        // Kill the second node's process three times and freeze the fourth process, so that this node never answers.
        HashSet<string> seen = [];
        PosixSignalNumber[] signals = [PosixSignalNumber.Kill, PosixSignalNumber.Kill, PosixSignalNumber.Kill, PosixSignalNumber.Stop];
        var process = 0;
        foreach (var signal in signals)
        {
            var started = await service.LineAsync(line => line.Contains("node2 started", StringComparison.Ordinal) && !seen.Contains(line));
            seen.Add(started);
            process = int.Parse(started.Split("pid ")[1].Split(',')[0], CultureInfo.InvariantCulture);
            Signals.Send(process, signal);
        }

        try
        {
            await _systemd.ReceiveAsync("STATUS=serving clients");
            Assert.True((bool)(await StatusAsync(1))["serving"]!);
        }
        finally
        {
            Signals.Send(process, PosixSignalNumber.Kill);
        }
    }

    /// <summary>Otherwise the wait for that node would have no bound.</summary>
    [Fact]
    public async Task A_node_that_freezes_while_readiness_is_awaited_does_not_count_as_still_opening()
    {
        // A former member whose only peer is down answers, but does not become ready.
        _machine.Settings["InitialNodes"]!.AsArray().Add($"{Addresses.Following(_machine.Address, 1)}:{Addresses.PeerPort}");
        Directory.CreateDirectory(_machine.DataDirectory);
        File.WriteAllText(Path.Combine(_machine.DataDirectory, "coterie.node"), """{"ClusterName":"test","PeerAddress":""}""");
        File.WriteAllText(Path.Combine(_machine.DataDirectory, "coterie.member"), "");
        await using var service = Start(nodes: 2);
        await _systemd.ReceiveAsync(static state => state.StartsWith("STATUS=node1 is starting", StringComparison.Ordinal));

        var process = (int)(await StatusAsync(1))["processId"]!;
        Signals.Send(process, PosixSignalNumber.Stop);
        try
        {
            await _systemd.ReceiveAsync("STATUS=node1 is not answering");
        }
        finally
        {
            Signals.Send(process, PosixSignalNumber.Kill);
        }
    }

    private CoterieProcess Start(int nodes)
    {
        _machine.Settings["Nodes"] = nodes;
        return _systemd.Start(_machine);
    }

    private string Admin(int node) => $"{_machine.Address}:{Addresses.AdminPort + node - 1}";

    private async Task<JsonNode> StatusAsync(int node) =>
        (await _http.GetFromJsonAsync<JsonNode>($"http://{Admin(node)}/api/status", TestContext.Current.CancellationToken))!;

    private async Task<HttpStatusCode> ReadinessAsync()
    {
        using var answer = await _http.GetAsync($"http://{Admin(1)}/readyz?machine=true", TestContext.Current.CancellationToken);
        return answer.StatusCode;
    }
}
