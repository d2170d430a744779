using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Start;

/// <summary><c>coterie start</c> refuses an invalid configuration and reports all problems at once, one per line.</summary>
public sealed class StartRefusalTests : IDisposable
{
    private const int Refused = 78;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task All_problems_are_reported_at_once_one_per_line()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        using var stranger = Listener(node.Cql);
        Directory.CreateDirectory(node.DataDirectory);
        await File.WriteAllTextAsync(Path.Combine(node.DataDirectory, "coterie.node"), """{"ClusterName":"other","PeerAddress":"127.0.0.1:7000"}""", TestContext.Current.CancellationToken);
        node.Settings["Datacentre"] = "dc1";
        node.Settings["Timeouts"] = new JsonObject { ["Write"] = "2 lightyears", ["Read"] = "-1s" };
        node.Settings["Storage"] = new JsonObject { ["BlockCache"] = "64 ms" };
        node.Settings["InitialNodes"]!.AsArray().Add(node.Peer.ToString());

        var refused = await CoterieCommand.RunAsync(["start", "--config", node.Write(), "--Logging:Level=Loud"], input: null, PatientProcesses.Undone);

        Assert.Equal(Refused, refused.ExitCode);
        Assert.Empty(refused.Output);
        Assert.Equal(8, refused.ErrorLines.Length);
        Assert.All(refused.ErrorLines, line => Assert.StartsWith("coterie: ", line, StringComparison.Ordinal));
        Has("Datacentre is not a known key; did you mean Datacenter?");
        Has("Timeouts:Write '2 lightyears' is not a number with a unit of time");
        Has("Timeouts:Read '-1s'");
        Has("Storage:BlockCache '64 ms' is not a number with a unit of size");
        Has("InitialNodes names a node twice");
        Has("command line: Logging:Level 'Loud' is not one of Trace, Debug");
        Has($"Cql:Address {node.Cql}: the port is taken by another process");
        Has("holds data of the cluster 'other'; this configuration is for 'test'");

        void Has(string part) => Assert.Single(refused.ErrorLines, line => line.Contains(part, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_directory_in_use_is_refused_with_the_process_that_uses_it()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        await using var running = await node.StartUpAsync();
        var other = NodeConfiguration.Cluster(_directory["other"], 1)[0];
        other.Settings["DataDirectory"] = node.DataDirectory;

        var refused = await CoterieCommand.RunAsync("start", "--config", other.Write());

        Assert.Equal(Refused, refused.ExitCode);
        Assert.Equal($"coterie: {node.DataDirectory}: in use by another process ({running.Id})", Assert.Single(refused.ErrorLines));
    }

    [Fact]
    public async Task A_node_asked_to_be_in_a_cluster_that_has_formed_without_it_is_refused()
    {
        var nodes = NodeConfiguration.Cluster(_directory.Path, 1);
        await using var member = await nodes[0].StartUpAsync();
        var stranger = NodeConfiguration.Cluster(_directory["stranger"], 1)[0];
        stranger.Settings["InitialNodes"] = new JsonArray(nodes[0].Peer.ToString(), stranger.Peer.ToString());

        await using var process = stranger.Start();

        Assert.Equal(Refused, await process.ExitAsync());
        Assert.False(member.HasExited);
    }

    [Theory]
    [InlineData("Cql:Address", "192.0.2.1:9042", "is not a loopback address, so others can reach it: this requires Authentication:Enabled=true and Cql:Tls=Required, or --insecure-no-auth-no-tls")]
    [InlineData("Peer:Address", "192.0.2.1:7000", "is not a loopback address, so others can reach it: this requires Peer:Tls=Required, or --insecure-no-auth-no-tls")]
    [InlineData("Cql:Advertise", "0.0.0.0:9042", "stands for every interface; name the address that others use to reach this node")]
    [InlineData("Admin:Address", "192.0.2.1:9180", "is not a loopback address, so others can reach it: this requires Authentication:Enabled=true and Cql:Tls")]
    public async Task Non_loopback_addresses_are_refused(string key, string value, string why)
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        var refused = await CoterieCommand.RunAsync("start", "--config", node.Write(), $"--{key}={value}");
        Assert.Equal(Refused, refused.ExitCode);
        Assert.Contains(refused.ErrorLines, line => line.EndsWith($"command line: {key} '{value}' {why}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_insecure_flag_allows_non_loopback_addresses_except_the_admin_address()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        var refused = await CoterieCommand.RunAsync(
            "start", "--config", node.Write(), "--insecure-no-auth-no-tls", "--Cql:Address=192.0.2.1:9042", "--Admin:Address=192.0.2.1:9180");

        // The only remaining error for the CQL address is that this machine does not have it.
        Assert.DoesNotContain("Cql:Address '192.0.2.1:9042' is not a loopback", refused.Error, StringComparison.Ordinal);
        Assert.Contains("Cql:Address 192.0.2.1:9042: this machine does not have that address", refused.Error, StringComparison.Ordinal);
        Assert.Contains("Admin:Address '192.0.2.1:9180' is not a loopback address", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_configuration_can_be_checked_while_a_node_runs_with_it()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        var right = await CoterieCommand.RunAsync("check-config", node.Write());
        Assert.Equal((0, "the configuration is valid"), (right.ExitCode, right.Output.Trim()));
        var warned = await CoterieCommand.RunAsync("check-config", node.Write(), "--Rack=$RACK", "--Join=127.0.0.2:7000");
        Assert.Equal(0, warned.ExitCode);
        Assert.Contains("warning: command line: Rack '$RACK' has the variable", warned.Error, StringComparison.Ordinal);
        var relative = await CoterieCommand.RunAsync("check-config", node.Write(), "--DataDirectory=data");
        Assert.Equal(Refused, relative.ExitCode);
        Assert.Contains("command line: DataDirectory 'data' is relative", relative.Error, StringComparison.Ordinal);
        var wrong = await CoterieCommand.RunAsync("check-config", node.Write(), "--Cql:Tls=Required");
        Assert.Equal(Refused, wrong.ExitCode);
        Assert.Contains("Tls:Certificate is missing", wrong.Error, StringComparison.Ordinal);
    }

    /// <summary><c>check-config</c> fails on this certificate, although a node would start with it and only log a warning.</summary>
    [Fact]
    public async Task A_certificate_for_another_address_is_found_by_the_check()
    {
        var node = NodeConfiguration.Cluster(_directory.Path, 1)[0];
        var (authority, own) = (_directory["authority"], _directory["own"]);
        Assert.Equal(0, (await CoterieCommand.RunAsync("cert", "authority", "--out", authority)).ExitCode);
        Assert.Equal(0, (await CoterieCommand.RunAsync("cert", "node", "192.0.2.1", "--authority", authority, "--out", own)).ExitCode);
        var wrong = await CoterieCommand.RunAsync("check-config", node.Write(), "--Cql:Tls=Required", $"--Tls:Certificate={own}.pem", $"--Tls:Key={own}.key", $"--Tls:Authorities={authority}.pem");
        Assert.Equal(Refused, wrong.ExitCode);
        Assert.Contains("(Cql:Address): clients that check host names will refuse it there", Assert.Single(wrong.ErrorLines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{ nonsense", "coterie.json: ")]
    [InlineData("{}", "ClusterName is missing")]
    public async Task A_malformed_or_empty_configuration_is_refused(string content, string why)
    {
        var path = _directory["coterie.json"];
        await File.WriteAllTextAsync(path, content, TestContext.Current.CancellationToken);
        var refused = await CoterieCommand.RunAsync("start", "--config", path);
        Assert.Equal(Refused, refused.ExitCode);
        Assert.Contains(why, refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_configuration_file_is_refused()
    {
        var refused = await CoterieCommand.RunAsync("start", "--config", _directory["none.json"]);
        Assert.Equal(Refused, refused.ExitCode);
        Assert.EndsWith("none.json: there is no such file", Assert.Single(refused.ErrorLines), StringComparison.Ordinal);
    }

    private static Socket Listener(IPEndPoint address)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(address);
        socket.Listen();
        return socket;
    }
}
