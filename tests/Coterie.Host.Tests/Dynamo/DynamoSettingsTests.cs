using System.Collections;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Host.Access;
using Coterie.Host.Certificates;
using Coterie.Host.Configuration;
using Coterie.Host.Dynamo;

namespace Coterie.Host.Tests.Dynamo;

public sealed class DynamoSettingsTests : IDisposable
{
    private const string Local = "--DynamoDb:Address=127.0.0.1:8000";
    private const string Remote = "--DynamoDb:Address=192.0.2.1:8000";
    private const string Login = "--Authentication:Enabled=true";

    private static readonly string[] Node =
        ["--ClusterName=test", "--DataDirectory=/tmp/somewhere", "--Cql:Address=127.0.0.1:9042", "--Peer:Address=127.0.0.1:7000", "--Admin:Address=127.0.0.1:9180", "--InitialNodes:0=127.0.0.1:7000"];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-settings-");

    private string KeyPath => Path.Combine(_directory.FullName, "key-file");

    private string WithKeyFile => $"--DynamoDb:KeyFile={KeyPath}";

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void The_API_is_off_unless_it_has_an_address()
    {
        Assert.Null(Read().Dynamo);
        Assert.Equal(new DynamoOptions(IPEndPoint.Parse("127.0.0.1:8000"), IsSecured: false, TableMode.Global), Read(Local).Dynamo);
        Assert.Equal(TableMode.Eventual, Read(Local, "--DynamoDb:Consistency=eventual").Dynamo!.Mode);
        Assert.Equal(TableMode.Agreed, Read(Local, "--DynamoDb:Consistency=agreed").Dynamo!.Mode);
    }

    [Theory]
    [InlineData(AcceptedSettings.Encryption, "--DynamoDb:EncryptedAtRest=true")]
    [InlineData(AcceptedSettings.All, "--DynamoDb:AcceptUnsupportedSettings=true")]
    [InlineData(AcceptedSettings.All, "--DynamoDb:EncryptedAtRest=true", "--DynamoDb:AcceptUnsupportedSettings=true")]
    public void The_operator_chooses_which_table_settings_are_accepted(AcceptedSettings accepted, params string[] settings) =>
        Assert.Equal(accepted, Read([Local, .. settings]).Dynamo!.Accepted);

    [Fact]
    public void Origins_are_read_as_browsers_send_them()
    {
        Assert.Equal(["https://shop.example", "http://localhost:3000"], Read(Local, "--DynamoDb:AllowedOrigins=HTTPS://Shop.example:443/, http://localhost:3000").Dynamo!.Origins);
        Assert.Equal(["capacitor://localhost"], Read(Local, "--DynamoDb:AllowedOrigins:0=capacitor://localhost").Dynamo!.Origins);
    }

    [Fact]
    public void Allowing_every_origin_without_authentication_gives_a_warning()
    {
        Assert.NotNull(HostOptionsReader.Read(null, new Hashtable(), [.. Node, Local, "--DynamoDb:AllowedOrigins=*"], [], out var targets));
        Assert.Contains("lets every web page read and change all tables", Assert.Single(targets.Doubts), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'shop.example' is not * or a scheme and a host", Local, "--DynamoDb:AllowedOrigins=shop.example")]
    [InlineData("is not * or a scheme and a host", Local, "--DynamoDb:AllowedOrigins=https://shop.example/cart")]
    [InlineData("is not * or a scheme and a host", Local, "--DynamoDb:AllowedOrigins=https://*.example")]
    [InlineData("DynamoDb:Consistency 'strong'", Local, "--DynamoDb:Consistency=strong")]
    [InlineData("is already used by another address setting", "--DynamoDb:Address=127.0.0.1:9042")]
    [InlineData("this requires Authentication:Enabled=true and Cql:Tls=Required", "--DynamoDb:Address=0.0.0.0:8000")]
    [InlineData("this requires Authentication:Enabled=true and Cql:Tls=Required", Remote)]
    [InlineData("needs DynamoDb:KeyFile where Authentication:Enabled is true: make one with 'coterie access-key key-file FILE'", Local, Login)]
    [InlineData("DynamoDb:KeyFile '/nowhere/key' cannot be read", Local, Login, "--DynamoDb:KeyFile=/nowhere/key")]
    public void An_invalid_setting_is_reported(string problem, params string[] settings) => Assert.Contains(problem, Problem(settings), StringComparison.Ordinal);

    [Theory]
    [InlineData('a', 0)]
    [InlineData('a', 63)]
    [InlineData('a', 100_000)]
    [InlineData('z', 64)]
    public void A_malformed_key_file_is_refused_and_not_shown(char letter, int length)
    {
        File.WriteAllText(KeyPath, new string(letter, length));
        var problem = Problem(WithKeyFile);
        Assert.Contains("must hold 64 hexadecimal digits", problem, StringComparison.Ordinal);
        Assert.DoesNotContain(new string(letter, 16), problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_non_loopback_address_needs_authentication_and_required_TLS()
    {
        KeyFile.Create(KeyPath);
        var maker = new CertificateMaker(TimeProvider.System);
        using var authority = maker.MakeAuthority("one", TimeSpan.FromDays(2));
        using var node = maker.MakeNode(authority, ["127.0.0.1"], TimeSpan.FromDays(1));
        using var key = node.GetECDsaPrivateKey()!;
        string[] tls = [TlsFile("Certificate", node.ExportCertificatePem()), TlsFile("Key", key.ExportPkcs8PrivateKeyPem()), TlsFile("Authorities", authority.ExportCertificatePem())];

        Assert.Contains("this requires Cql:Tls=Required,", Problem(Remote, Login, WithKeyFile), StringComparison.Ordinal);
        Assert.Contains("this requires Cql:Tls=Required,", Problem([Remote, Login, WithKeyFile, .. tls, "--Cql:Tls=Optional"]), StringComparison.Ordinal);
        Assert.Contains("this requires Authentication:Enabled=true,", Problem([Remote, .. tls, "--Cql:Tls=Required"]), StringComparison.Ordinal);
        Assert.True(Read([Remote, Login, WithKeyFile, .. tls, "--Cql:Tls=Required"]).Dynamo!.IsSecured);
        Assert.False(Read(Remote, HostOptionsReader.InsecureFlag).Dynamo!.IsSecured);
    }

    private string TlsFile(string name, string text)
    {
        var path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, text);
        return $"--Tls:{name}={path}";
    }

    private static HostOptions Read(params string[] settings)
    {
        var problems = new List<string>();
        var options = HostOptionsReader.Read(null, new Hashtable(), [.. Node, .. settings], problems, out _);
        Assert.Empty(problems);
        return options!;
    }

    private static string Problem(params string[] settings)
    {
        var problems = new List<string>();
        Assert.Null(HostOptionsReader.Read(null, new Hashtable(), [.. Node, .. settings], problems, out _));
        return Assert.Single(problems);
    }
}
