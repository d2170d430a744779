using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Coterie.Clients;
using Coterie.Host.Certificates;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.DotNet;

public sealed class SecuredClientTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_client_and_the_feed_command_log_in_over_TLS_and_the_client_says_why_it_cannot()
    {
        var (node, maker) = (NodeConfiguration.Cluster(_directory.Path, 1)[0], new CertificateMaker(TimeProvider.System));
        using var authority = maker.MakeAuthority("one", TimeSpan.FromDays(2));
        using var other = maker.MakeAuthority("other", TimeSpan.FromDays(2));
        using var own = maker.MakeNode(authority, [node.Address.ToString()], TimeSpan.FromDays(1));
        using var key = own.GetECDsaPrivateKey()!;
        var (certificate, keyFile, root) = (Write("own.pem", own.ExportCertificatePem()), Write("own.key", key.ExportPkcs8PrivateKeyPem()), Write("root.pem", authority.ExportCertificatePem()));
        (node.Settings["Cql"]!["Tls"], node.Settings["Cql"]!["ClientCertificates"]) = ("Required", true);
        node.Settings["Tls"] = new JsonObject { ["Certificate"] = certificate, ["Key"] = keyFile, ["Authorities"] = root };
        node.Settings["Authentication"] = new JsonObject { ["Enabled"] = true, ["FirstRoleFile"] = Write("first", "root\nof;root\n") };
        await using var process = node.Start();
        await process.LineAsync("first role was created");
        var (tls, login) = ($"Root Certificate={root};Client Certificate={certificate};Client Key={keyFile}", "Username=root;Password='of;root'");

        Assert.Equal("test", await AskAsync($"{tls};{login}"));
        Assert.Contains("Cannot log in", (await Assert.ThrowsAsync<InvalidRequestException>(() => AskAsync($"{tls};Username=root;Password=x"))).Message, StringComparison.Ordinal);
        Assert.Contains("requires a name", (await Assert.ThrowsAsync<InvalidRequestException>(() => AskAsync(tls))).Message, StringComparison.Ordinal);
        Assert.Contains("not trusted", (await RefusedAsync($"Root Certificate={Write("other.pem", other.ExportCertificatePem())};{login}")).Message, StringComparison.Ordinal);
        Assert.Contains("not trusted", (await RefusedAsync($"TLS=true;{login}")).Message, StringComparison.Ordinal);
        Assert.Contains("not to 'other'", (await RefusedAsync($"{tls};{login};Cluster Name=other")).Message, StringComparison.Ordinal);
        Assert.Contains("certificate", (await Assert.ThrowsAsync<InvalidRequestException>(() => AskAsync($"Root Certificate={root};{login}"))).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(() => AskAsync($"Client Certificate={Write("bad.pem", "nothing")}"));
        Assert.Contains("requires TLS", (await Assert.ThrowsAsync<InvalidRequestException>(() => AskAsync(login))).Message, StringComparison.Ordinal);

        // The command gives the client connections of its own.
        string[] options = ["--contact", $"{node.Cql}", "--authority", root, "--certificate", _directory["own"], "--user", "root", "--password-file", Write("password", "of;root\n")];
        const string Statements = "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}; "
            + "CREATE TABLE k.t (id int PRIMARY KEY) WITH feed = {'shards': 1}; INSERT INTO k.t (id) VALUES (42)";
        Assert.Equal(0, (await CoterieCommand.RunAsync(["cql", "-e", Statements, .. options])).ExitCode);
        await using var feed = CoterieProcess.Start(["feed", "k.t", "--from-oldest", .. options]);
        Assert.StartsWith("0:1 insert id=42", await feed.LineAsync("id="), StringComparison.Ordinal);
        feed.Signal(PosixSignalNumber.Interrupt);

        Task<NotAppliedException> RefusedAsync(string settings) => Assert.ThrowsAsync<NotAppliedException>(() => AskAsync(settings));

        async Task<string?> AskAsync(string settings)
        {
            await using var db = new CoterieClient($"Contact Points={node.Cql};Max Attempts=1;Timeout=90;Connection Timeout=60;{settings}");
            return await db.QueryFirstOrDefaultAsync<string>($"SELECT cluster_name FROM system.local", TestContext.Current.CancellationToken);
        }
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(_directory[name], text);
        return _directory[name];
    }
}
