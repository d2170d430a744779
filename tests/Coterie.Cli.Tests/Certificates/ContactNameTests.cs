using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Coterie.Cli.Cql;
using Coterie.Cli.Status;
using Coterie.Clients.Cql;
using Coterie.Host.Certificates;
using Coterie.Host.Start;
using Coterie.Protocol;

namespace Coterie.Cli.Tests.Certificates;

public sealed class ContactNameTests : IDisposable
{
    private static readonly CertificateMaker Maker = new(TimeProvider.System);

    private readonly X509Certificate2 _authority = Maker.MakeAuthority("one", TimeSpan.FromDays(2));
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly string _file = Path.GetTempFileName();

    public ContactNameTests()
    {
        File.WriteAllText(_file, _authority.ExportCertificatePem());
        _listener.Start();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IPEndPoint Address => (IPEndPoint)_listener.LocalEndpoint;

    public void Dispose()
    {
        _listener.Dispose();
        _authority.Dispose();
        File.Delete(_file);
    }

    [Theory]
    [InlineData("localhost", "localhost", true)]
    [InlineData("localhost", "127.0.0.1", true)]
    [InlineData("localhost", "other.test", false)]
    [InlineData("127.0.0.1", "localhost", false)]
    public async Task A_certificate_must_name_the_contact_or_its_address(string contact, string certified, bool isAccepted)
    {
        Assert.Equal(isAccepted, await OpensAsync(await Contact.ResolveAsync(contact, Address.Port, Cancel), certified));

        var served = ServeAsync(certified);
        var ring = RingCommand.Create().Parse(["--json", "--contact", $"{contact}:{Address.Port}", "--authority", _file]);
        Assert.Equal(isAccepted ? ExitCodes.Success : ExitCodes.Unavailable, await ring.InvokeAsync(cancellationToken: Cancel));
        await served;
    }

    [Theory]
    [InlineData("db-0.db.test", true)]
    [InlineData("db.test", false)]
    [InlineData("a.db-0.db.test", false)]
    public async Task A_wildcard_stands_for_one_label(string host, bool isAccepted)
    {
        Assert.Equal(isAccepted, await OpensAsync(new NamedEndPoint(Address, [host, "127.0.0.1"]), "*.db.test"));
        Assert.Equal(isAccepted, await OpensAsync(new NamedEndPoint(Address, ["127.0.0.1", "not a name", host]), "*.db.test"));
    }

    private async Task<bool> OpensAsync(IPEndPoint address, string certified)
    {
        var served = ServeAsync(certified);
        try
        {
            await using var stream = await new CqlServer(address) { Trust = CertificateTrust.Load(_file) }.OpenAsync(Cancel);
            return true;
        }
        catch (IOException e) when (e.Message.Contains("belongs to someone else", StringComparison.Ordinal))
        {
            return false;
        }
        finally
        {
            await served;
        }
    }

    /// <summary>Accepts one connection, and answers one HTTP request if there is one.</summary>
    private async Task ServeAsync(string certified)
    {
        using var certificate = Maker.MakeNode(_authority, [certified], TimeSpan.FromDays(1));
        using var client = await _listener.AcceptTcpClientAsync(Cancel);
        await using var stream = new SslStream(client.GetStream());
        try
        {
            await stream.AuthenticateAsServerAsync(certificate);
            if (await stream.ReadAsync(new byte[4096], Cancel) > 0)
            {
                await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"u8.ToArray(), Cancel);
            }
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            // The client has refused the certificate.
        }
    }
}
