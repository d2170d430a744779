using System.Net;
using System.Net.Sockets;
using System.Text;
using Coterie.Cli.Status;
using Coterie.Host.Start;

namespace Coterie.Cli.Tests.Status;

public sealed class AdminContactTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Falling back to plain HTTP would expose the password on the network, and a TLS-only node would not accept the request anyway.</summary>
    [Fact]
    public async Task A_password_is_not_sent_in_the_clear_to_a_TLS_server()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "a secret\n", Cancel);
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        var heard = HearAsync(node);

        var code = await StatusCommand.Create().Parse(["--contact", $"{node.LocalEndpoint}", "--user", "ann", "--password-file", file]).InvokeAsync(cancellationToken: Cancel);

        node.Stop();
        File.Delete(file);
        Assert.Equal(ExitCodes.Unavailable, code);
        Assert.DoesNotContain("Authorization", await heard, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Acts like a TLS-only server by closing each connection after the first read. Returns what it received.</summary>
    private static async Task<string> HearAsync(TcpListener node)
    {
        var heard = new StringBuilder();
        var bytes = new byte[4096];
        try
        {
            while (true)
            {
                using var client = await node.AcceptSocketAsync(Cancel);
                heard.Append(Encoding.ASCII.GetString(bytes, 0, await client.ReceiveAsync(bytes, Cancel)));
            }
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // The node has been stopped, during an accept or between two.
            return heard.ToString();
        }
    }
}
