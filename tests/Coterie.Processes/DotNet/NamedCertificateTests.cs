using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Coterie.Clients;
using Coterie.Host.Certificates;
using Coterie.Processes.Dev;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.DotNet;

public sealed class NamedCertificateTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    /// <summary>The second node is named localhost, the only name that resolves everywhere. The client must learn that name.</summary>
    [Fact]
    [Long]
    public async Task Certificates_without_addresses_serve_the_console_and_a_client_whose_nodes_swap_addresses()
    {
        var (nodes, name) = (NodeConfiguration.Cluster(_directory.Path, 2), $"localhost:{FreePort()}");
        nodes[1].Settings["Peer"]!["Address"] = name;
        Array.ForEach([.. nodes], node => node.Settings["InitialNodes"]![1] = name);
        var root = Certify((nodes[0], "*.db.test"), (nodes[1], "localhost"));
        var settings = $"Contact Points={nodes[0].Cql};Root Certificate={root};Timeout=90;Connection Timeout=60";
        await using var db = new CoterieClient($"{settings};TLS Host=first.db.test");
        List<Guid?> before;
        await using (CoterieProcess first = nodes[0].Start($"--Console:Address={nodes[0].Address}:9080"), second = nodes[1].Start())
        {
            await Task.WhenAll(first.LineAsync("The console is at"), second.LineAsync(" Up: "));
            before = await MembersByAddressAsync(db);

            await using var nameless = new CoterieClient($"{settings};Max Attempts=1");
            var refusal = await Assert.ThrowsAsync<NotAppliedException>(() => MembersByAddressAsync(nameless));
            Assert.Contains("belongs to someone else", refusal.Message, StringComparison.Ordinal);

            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            var page = await http.GetStringAsync($"http://{nodes[0].Address}:9080/query", Cancel);
            http.DefaultRequestHeaders.Add("X-Coterie-Token", ConsoleOfCluster.TokenInPage().Match(page).Groups[1].Value);
            var query = new JsonObject { ["statement"] = "SELECT host FROM system.member_names" };
            using var answer = await http.PostAsJsonAsync($"http://{nodes[0].Address}:9080/api/query", query, Cancel);
            Assert.Contains("localhost", await answer.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);

            string[] snapshots = ["snapshot", "--list", "--node", name, "--contact", $"{nodes[1].Admin}"];
            Assert.Equal("localhost: there are no snapshots\n", (await CoterieCommand.RunAsync(snapshots)).Output);
            Assert.Contains($"{nodes[1].Cql}", (await CoterieCommand.RunAsync([.. snapshots, "--json"])).Output, StringComparison.Ordinal);
        }

        await using var movedFirst = nodes[0].Start($"--Cql:Address={nodes[1].Cql}");
        await using var movedSecond = nodes[1].Start($"--Cql:Address={nodes[0].Cql}");
        await Task.WhenAll(movedFirst.LineAsync(" Up: "), movedSecond.LineAsync(" Up: "));
        Assert.Equal([before[1], before[0]], await MembersByAddressAsync(db));
    }

    /// <summary>Waits until the client is connected to both nodes, and returns their host ids in the order of their addresses.</summary>
    private static async Task<List<Guid?>> MembersByAddressAsync(CoterieClient db)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (true)
        {
            await db.ExecuteAsync($"SELECT key FROM system.local", limit.Token);
            if (db.Runner.Topology.Nodes is [{ Connection: not null }, { Connection: not null }] both)
            {
                return [.. both.OrderBy(static node => $"{node.Address}", StringComparer.Ordinal).Select(static node => node.HostId)];
            }
        }
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    /// <returns>The authority's file.</returns>
    private string Certify(params (NodeConfiguration Node, string Host)[] nodes)
    {
        var (maker, root) = (new CertificateMaker(TimeProvider.System), _directory["root.pem"]);
        using var authority = maker.MakeAuthority("one", TimeSpan.FromDays(2));
        File.WriteAllText(root, authority.ExportCertificatePem());
        foreach (var (node, host) in nodes)
        {
            using var own = maker.MakeNode(authority, [host], TimeSpan.FromDays(1));
            using var key = own.GetECDsaPrivateKey()!;
            var file = _directory[$"{node.Address}"];
            File.WriteAllText($"{file}.pem", own.ExportCertificatePem());
            File.WriteAllText($"{file}.key", key.ExportPkcs8PrivateKeyPem());
            node.Settings["Cql"]!["Tls"] = "Required";
            node.Settings["Tls"] = new JsonObject { ["Certificate"] = $"{file}.pem", ["Key"] = $"{file}.key", ["Authorities"] = root };
        }

        return root;
    }
}
