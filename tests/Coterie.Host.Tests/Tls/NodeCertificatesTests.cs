using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coterie.Host.Certificates;
using Coterie.Host.Network.Tls;
using Coterie.Host.Tests.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Tls;

/// <summary>Tests how a node loads and reloads its certificate files.</summary>
public sealed class NodeCertificatesTests : IDisposable
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);
    private static readonly PbeParameters Encryption = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, iterationCount: 1_000);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-certificates-");
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly CertificateMaker _maker;
    private readonly X509Certificate2 _authority;

    public NodeCertificatesTests()
    {
        _maker = new CertificateMaker(_time);
        _authority = _maker.MakeAuthority("one", 10 * Year);
    }

    public void Dispose()
    {
        _authority.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public void An_authority_that_expires_before_the_certificate_determines_the_expiry()
    {
        using var secret = _authority.GetECDsaPrivateKey()!;
        using var ending = new CertificateRequest(_authority.SubjectName, secret, HashAlgorithmName.SHA256)
        {
            CertificateExtensions = { new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, pathLengthConstraint: 0, critical: true) },
        }.CreateSelfSigned(_time.GetUtcNow().AddDays(-1), _time.GetUtcNow().AddDays(10));
        using var own = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        var heard = new HeardLines();
        var files = Write(own, ending);
        var certificates = new NodeCertificates(files, _time, heard);
        Assert.Equal(ending.NotAfter, certificates.EndsAt);
        Assert.Single(heard.With("The certificate of CN=one, which is this node's or an issuer's, expires at"));

        // Add a renewed certificate of the same authority.
        File.WriteAllText(files.Authorities, $"{ending.ExportCertificatePem()}\n{_authority.ExportCertificatePem()}");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(own.NotAfter, certificates.EndsAt);
    }

    [Fact]
    public void A_key_may_be_encrypted()
    {
        using var own = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        using var secret = own.GetECDsaPrivateKey()!;
        var files = Write(own, _authority);
        File.WriteAllText(files.Key!, secret.ExportEncryptedPkcs8PrivateKeyPem("right", Encryption));
        Assert.Equal(own.Thumbprint, Load(files with { PasswordFile = Password("right") }));
        Assert.Contains("Tls:PasswordFile", Assert.Throws<IOException>(() => Load(files)).Message, StringComparison.Ordinal);
        Assert.Throws<IOException>(() => Load(files with { PasswordFile = Password("wrong") }));

        // An unencrypted key ignores the password.
        Assert.Equal(own.Thumbprint, Load(Write(own, _authority) with { PasswordFile = Password("right") }));
    }

    [Fact]
    public void A_store_with_a_password_is_read()
    {
        using var own = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        var files = Write(own, _authority) with { Key = null };
        File.WriteAllBytes(files.Certificate, own.ExportPkcs12(Pkcs12ExportPbeParameters.Pbes2Aes256Sha256, "right"));
        Assert.Equal(own.Thumbprint, Load(files with { PasswordFile = Password("right") }));
        Assert.Throws<IOException>(() => Load(files));
        Assert.Throws<IOException>(() => Load(files with { PasswordFile = Password("wrong") }));
    }

    /// <summary>An operator who changes both the key and the password writes the two files one after the other.</summary>
    [Fact]
    public void A_new_password_may_come_after_the_key()
    {
        using var before = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        using var after = _maker.MakeNode(_authority, ["127.0.0.1"], Year);
        using var secret = after.GetECDsaPrivateKey()!;
        var files = Write(before, _authority) with { PasswordFile = Password("old") };
        var certificates = new NodeCertificates(files, _time, NullLogger.Instance);
        Write(after, _authority);
        File.WriteAllText(files.Key!, secret.ExportEncryptedPkcs8PrivateKeyPem("new", Encryption));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(before.Thumbprint, certificates.Current.Own.TargetCertificate.Thumbprint);
        Password("new");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(after.Thumbprint, certificates.Current.Own.TargetCertificate.Thumbprint);
    }

    private static string Load(CertificateFiles files) => NodeCertificates.Load(files).Own.TargetCertificate.Thumbprint;

    private string Password(string password)
    {
        File.WriteAllText(PathOf("password"), $"{password}\n");
        return PathOf("password");
    }

    private CertificateFiles Write(X509Certificate2 own, X509Certificate2 authority)
    {
        using var secret = own.GetECDsaPrivateKey()!;
        File.WriteAllText(PathOf("own.pem"), own.ExportCertificatePem());
        File.WriteAllText(PathOf("own.key"), secret.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(PathOf("authorities.pem"), authority.ExportCertificatePem());
        return new CertificateFiles(PathOf("own.pem"), PathOf("own.key"), PathOf("authorities.pem"), PasswordFile: null);
    }

    private string PathOf(string file) => Path.Combine(_directory.FullName, file);
}
