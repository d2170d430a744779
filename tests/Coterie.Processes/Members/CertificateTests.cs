using System.Security.Cryptography.X509Certificates;
using Coterie.Host.Certificates;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Members;

/// <summary>Certificates go wrong while the connections between nodes stay open.</summary>
public sealed class CertificateTests : IDisposable
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private readonly TemporaryDirectory _directory = new();
    private readonly CertificateMaker _maker = new(TimeProvider.System);

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Long]
    public async Task A_node_that_could_not_connect_again_must_not_stop_and_its_peers_are_not_given_up()
    {
        using var authority = _maker.MakeAuthority("one", Year);
        using var foreign = _maker.MakeAuthority("two", Year);
        var nodes = NodeConfiguration.Cluster(_directory.Path, 3);
        await File.WriteAllTextAsync(PathOf("authority.pem"), authority.ExportCertificatePem());
        var settings = nodes.Select(node => Issue(node, authority)).ToList();
        await using var first = nodes[0].Start(settings[0]);
        await using var second = nodes[1].Start(settings[1]);
        await using var third = await nodes[2].StartUpAsync(settings[2]);
        await ExpectAsync("can be stopped now", "status", "--can-stop");

        File.Copy(PathOf($"{nodes[1].Address}.key"), PathOf($"{nodes[0].Address}.key"), overwrite: true);
        await ExpectAsync("does not belong to this certificate", "status", "--can-stop");
        File.Copy(PathOf($"{nodes[1].Address}.pem"), PathOf($"{nodes[0].Address}.pem"), overwrite: true);
        await ExpectAsync($"is not valid for its address {nodes[0].Address}", "status");

        // This certificate is within its dates, so only a new connection shows that the peers reject it.
        Issue(nodes[0], foreign);
        await ExpectAsync(
            $"After a restart, {nodes[0].Cql} could not connect to {nodes[1].Cql} and {nodes[2].Cql}", "status", "--can-stop");

        first.Signal(PosixSignalNumber.Terminate);
        await first.ExitAsync();
        await using var restarted = nodes[0].Start(settings[0]);
        var status = await ExpectAsync($"{nodes[1].Cql} and {nodes[2].Cql} are running but not connected", "status");
        Assert.Contains("it rejects the certificate of the connecting node", status, StringComparison.Ordinal);
        Assert.DoesNotContain("take-over", status, StringComparison.Ordinal);
        await ExpectAsync("seems to be running: it rejects the certificate", "take-over", $"{nodes[1].Cql}", $"{nodes[2].Cql}");

        Issue(nodes[0], authority);
        await ExpectAsync("3 of 3 nodes ready", "status");

        async Task<string> ExpectAsync(string text, params string[] command)
        {
            var printed = "";
            await Until.TrueAsync($"coterie {string.Join(' ', command)} prints '{text}'", async () =>
            {
                printed = (await CoterieCommand.RunAsync([.. command, "--contact", $"{nodes[0].Admin}"])).ToString();
                return printed.Contains(text, StringComparison.Ordinal);
            });
            return printed;
        }
    }

    /// <summary>Writes a node's certificate and key, and returns the settings that use them.</summary>
    private string[] Issue(NodeConfiguration node, X509Certificate2 authority)
    {
        using var certificate = _maker.MakeNode(authority, [$"{node.Address}"], Year / 2);
        using var key = certificate.GetECDsaPrivateKey()!;
        var file = PathOf($"{node.Address}");
        File.WriteAllText($"{file}.pem", certificate.ExportCertificatePem());
        File.WriteAllText($"{file}.key", key.ExportPkcs8PrivateKeyPem());
        var trusted = PathOf("authority.pem");
        return ["--Peer:Tls=Required", $"--Tls:Certificate={file}.pem", $"--Tls:Key={file}.key", $"--Tls:Authorities={trusted}"];
    }

    private string PathOf(string file) => Path.Combine(_directory.Path, file);
}
