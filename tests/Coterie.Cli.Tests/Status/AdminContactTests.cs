using System.Net;
using System.Net.Sockets;
using System.Text;
using Coterie.Cli.Cql;
using Coterie.Cli.Status;
using Coterie.Host.Admin.Findings;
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

    [Theory]
    [InlineData("leave --contact a,b", false)]
    [InlineData("shrink --to 2 --contact a,b", false)]
    [InlineData("status --ready --contact a --contact b", false)]
    [InlineData("status --can-stop --contact a,b", false)]
    [InlineData("status --can-stop c --rack r --contact a,b", false)]
    [InlineData("status --can-stop c --contact a,b", true)]
    [InlineData("status --can-stop --datacenter east --contact a,b", true)]
    [InlineData("repair --contact a,b shop", true)]
    public void Several_contacts_are_refused_where_it_matters_which_one_answers(string line, bool isValid) =>
        Assert.Equal(isValid, Commands.Create().Parse(line).Errors is []);

    [Theory]
    [InlineData("status --timeout 0")]
    [InlineData("status --timeout soon")]
    [InlineData("status --fail-on advice")]
    [InlineData("status --ready --fail-on outage")]
    public void Invalid_options_are_refused(string line) => Assert.NotEmpty(Commands.Create().Parse(line).Errors);

    [Theory]
    [InlineData("systemd", "127.0.0.1", "systemctl status coterie")]
    [InlineData("kubernetes", "127.0.0.1", "kubectl describe pod")]
    [InlineData(null, "127.0.0.1", "coterie dev")]
    [InlineData(null, "10.0.0.1", "--contact")]
    public void The_advice_is_for_the_place_where_the_command_runs(string? runBy, string address, string advice)
    {
        var hint = Contact.Hint(IPEndPoint.Parse(address), Deployment.Named(runBy));

        Assert.Contains(advice, hint, StringComparison.Ordinal);
        Assert.Equal(advice == "coterie dev", hint.Contains("coterie dev", StringComparison.Ordinal));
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
