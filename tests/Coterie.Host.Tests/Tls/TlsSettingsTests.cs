using System.Collections;
using System.Security.Cryptography.X509Certificates;
using Coterie.Host.Certificates;
using Coterie.Host.Configuration;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Tls;

/// <summary>Before startup, a certificate that would not be trusted causes a warning. It causes an error only if it can never work.</summary>
public sealed class TlsSettingsTests : IDisposable
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-settings-");
    private readonly CertificateMaker _maker = new(TimeProvider.System);
    private readonly X509Certificate2 _authority;

    public TlsSettingsTests() => _authority = _maker.MakeAuthority("one", 10 * Year);

    public void Dispose()
    {
        _authority.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public void A_node_certificate_is_valid_during_authority_rotation()
    {
        using var own = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        using var next = _maker.MakeAuthority("two", 10 * Year);
        AssertRight(Read(own, [next, _authority], "Required"));
    }

    [Theory]
    [InlineData("Accepted", false)]
    [InlineData("Offered", false)]
    [InlineData("Required", true)]
    public void A_user_certificate_is_refused_if_it_would_lock_out_peers(string peers, bool isRefused)
    {
        using var user = _maker.MakeUser(_authority, "ann", Year);
        var (problems, doubts) = Read(user, [_authority], peers);
        var line = isRefused ? Assert.Single(problems) : doubts[0];
        Assert.StartsWith($"command line: Tls:Certificate '{PathOf("own.pem")}' is not a node certificate: it is for a user", line, StringComparison.Ordinal);
    }

    [Fact]
    public void An_expired_certificate_gets_a_warning()
    {
        var longAgo = new CertificateMaker(new FakeTimeProvider(TimeProvider.System.GetUtcNow() - Year));
        using var authority = longAgo.MakeAuthority("one", 10 * Year);
        using var own = longAgo.MakeNode(authority, ["127.0.0.1"], TimeSpan.FromDays(1));
        AssertDoubt("will not be trusted: the certificate of CN=127.0.0.1 expired at ", Read(own, [authority], "Required"));
    }

    [Fact]
    public void A_certificate_from_another_authority_gets_a_warning()
    {
        using var other = _maker.MakeAuthority("two", 10 * Year);
        using var own = _maker.MakeNode(other, ["127.0.0.1"], Year);
        AssertDoubt("will not be trusted by nodes with the same Tls:Authorities and Tls:Revoked: CN=127.0.0.1: ", Read(own, [_authority], "Required"));

        // Clients may trust other authorities than the ones that issue user certificates.
        AssertRight(Read(own, [_authority], "Off"));
    }

    [Fact]
    public void A_certificate_for_another_address_gets_a_warning()
    {
        using var own = _maker.MakeNode(_authority, ["127.0.0.99", "localhost"], Year);
        AssertDoubt("is not valid for 127.0.0.1 (Cql:Address) and 127.0.0.1 (Peer:Address): clients that check host names will refuse it there", Read(own, [_authority], "Required"));
        AssertDoubt("is not valid for 127.0.0.1 (Peer:Address): clients that check host names will refuse it there", Read(own, [_authority], "Required", "--Cql:Address=localhost:9042"));
        AssertRight(Read(own, [_authority], "Off", "--Cql:Address=localhost:9042"));
    }

    [Theory]
    [InlineData("--Cql:Advertise=localhost:9042")]
    [InlineData("--Peer:Advertise=localhost:7000")]
    public void A_certificate_for_the_advertised_name_gets_no_warning(string advertise)
    {
        using var own = _maker.MakeNode(_authority, ["localhost"], Year);
        AssertRight(Read(own, [_authority], "Off", "--Cql:Address=0.0.0.0:9042", "--Authentication:Enabled=true", advertise));
    }

    [Fact]
    public void The_key_of_another_certificate_is_refused()
    {
        using var own = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        using var other = _authority.GetECDsaPrivateKey()!;
        File.WriteAllText(PathOf("other.key"), other.ExportPkcs8PrivateKeyPem());
        var problem = Assert.Single(Read(own, [_authority], "Required", $"--Tls:Key={PathOf("other.key")}").Problems);
        Assert.EndsWith("other.key does not belong to this certificate", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_malformed_revocation_list_is_refused()
    {
        using var own = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        File.WriteAllText(PathOf("revoked.txt"), "# none\n10.0.0.3\n");
        var problem = Assert.Single(Read(own, [_authority], "Required", $"--Tls:Revoked={PathOf("revoked.txt")}").Problems);
        Assert.EndsWith("revoked.txt: line 2 is not the SHA-256 fingerprint of a certificate", problem, StringComparison.Ordinal);
        Assert.StartsWith("command line: Tls:Revoked ", problem, StringComparison.Ordinal);
    }

    private static void AssertRight((IReadOnlyList<string> Problems, IReadOnlyList<string> Doubts) read) => Assert.Empty(read.Problems.Concat(read.Doubts));

    private void AssertDoubt(string problem, (IReadOnlyList<string> Problems, IReadOnlyList<string> Doubts) read)
    {
        Assert.Empty(read.Problems);
        Assert.StartsWith($"command line: Tls:Certificate '{PathOf("own.pem")}' {problem}", Assert.Single(read.Doubts), StringComparison.Ordinal);
    }

    private (IReadOnlyList<string> Problems, IReadOnlyList<string> Doubts) Read(X509Certificate2 own, X509Certificate2[] authorities, string peers, params string[] more)
    {
        using var key = own.GetECDsaPrivateKey()!;
        File.WriteAllText(PathOf("own.pem"), own.ExportCertificatePem());
        File.WriteAllText(PathOf("own.key"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(PathOf("authorities.pem"), string.Join('\n', authorities.Select(static one => one.ExportCertificatePem())));
        var problems = new List<string>();
        string[] settings =
        [
            "--ClusterName=test", "--DataDirectory=/tmp/somewhere", "--Cql:Address=127.0.0.1:9042", "--Peer:Address=127.0.0.1:7000",
            "--Admin:Address=127.0.0.1:9180", "--InitialNodes=127.0.0.1:7000,127.0.0.2:7000",
            "--Cql:Tls=Required", $"--Peer:Tls={peers}", $"--Tls:Certificate={PathOf("own.pem")}", $"--Tls:Key={PathOf("own.key")}", $"--Tls:Authorities={PathOf("authorities.pem")}",
        ];
        HostOptionsReader.Read(file: null, new Hashtable(), [.. settings, .. more], problems, out var targets);
        return (problems, targets.Doubts);
    }

    private string PathOf(string file) => Path.Combine(_directory.FullName, file);
}
