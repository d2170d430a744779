using System.Security.Cryptography.X509Certificates;
using Coterie.Cli.Certificates;
using Coterie.Clients.Cql;

namespace Coterie.Cli.Tests.Certificates;

public sealed class CertCommandTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-cert-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task A_revoked_certificate_is_listed_once()
    {
        var (authority, list) = (PathOf("authority"), PathOf("revoked.txt"));
        Assert.Equal(0, await RunAsync("authority", "--out", authority));
        foreach (var name in new[] { "10.0.0.1", "10.0.0.2", "10.0.0.3" })
        {
            Assert.Equal(0, await RunAsync("node", name, "--authority", authority, "--out", PathOf(name)));
        }

        Assert.Equal(0, await RunAsync("revoke", PathOf("10.0.0.1.pem"), "--out", list));
        await File.WriteAllTextAsync(list, (await File.ReadAllTextAsync(list, Cancel)).TrimEnd(), Cancel);
        Assert.Equal(0, await RunAsync("revoke", PathOf("10.0.0.2.pem"), "--out", list));
        Assert.Equal(0, await RunAsync("revoke", PathOf("10.0.0.1.pem"), "--out", list));
        Assert.Equal([false, true, false, true], (await File.ReadAllLinesAsync(list, Cancel)).Select(static line => line.EndsWith("# its key", StringComparison.Ordinal)));
        Assert.Equal([true, true, false], new[] { "10.0.0.1", "10.0.0.2", "10.0.0.3" }.Select(name => IsRevoked(list, name)));
    }

    /// <summary>Revoking the authority would invalidate every certificate.</summary>
    [Fact]
    public async Task An_authority_cannot_be_revoked()
    {
        Assert.Equal(0, await RunAsync("authority", "--out", PathOf("authority")));
        Assert.NotEqual(0, await RunAsync("revoke", PathOf("authority.pem"), "--out", PathOf("revoked.txt")));
        Assert.False(File.Exists(PathOf("revoked.txt")));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static Task<int> RunAsync(params string[] arguments) => CertCommand.Create().Parse(arguments).InvokeAsync(cancellationToken: Cancel);

    private bool IsRevoked(string list, string name)
    {
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(PathOf($"{name}.pem"));
        return RevokedCertificates.Load(list).Has(certificate);
    }

    private string PathOf(string file) => Path.Combine(_directory.FullName, file);
}
