using System.Net;
using System.Net.Sockets;
using Coterie.Host.Admin.Findings;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary>Parses and resolves the <c>HOST[:PORT]</c> of the node that a command connects to.</summary>
internal static class Contact
{
    /// <summary>Returns the advice to print when the contact node does not answer.</summary>
    /// <param name="address">The contact node's address, or null if it is not known.</param>
    /// <param name="here">The service manager that runs nodes on this machine.</param>
    public static string Hint(IPEndPoint? address, Deployment here)
    {
        const string Another = "name a node that is running with --contact HOST[:PORT]";
        var isLocal = address is not null && IPAddress.IsLoopback(address.Address);
        var alternative = here.Check ?? (isLocal ? "start a local cluster with 'coterie dev'" : null);
        return alternative is null ? Another : $"{Another}, or {alternative}";
    }

    /// <exception cref="FormatException">The text is not a valid address, or the host name does not resolve.</exception>
    public static async Task<IPEndPoint> ResolveAsync(string text, int defaultPort, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(text, out var address))
        {
            return new IPEndPoint(address, defaultPort);
        }

        if (IPEndPoint.TryParse(text, out var endPoint))
        {
            return endPoint.Port == 0 ? new IPEndPoint(endPoint.Address, defaultPort) : endPoint;
        }

        var parts = text.Split(':');
        var port = defaultPort;
        if (parts.Length > 2 || parts[0].Length == 0 || (parts.Length == 2 && !int.TryParse(parts[1], out port)) || port is < 1 or > 65535)
        {
            throw new FormatException($"'{text}' is not of the form HOST or HOST:PORT");
        }

        try
        {
            var first = await LookUpAsync(parts[0], cancellationToken);
            return new NamedEndPoint(new IPEndPoint(first, port), [parts[0], first.ToString()]);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw new FormatException($"{parts[0]}: {e.Message}", e);
        }
    }

    /// <summary>Returns one address of a host, preferably of IPv4.</summary>
    public static async Task<IPAddress> LookUpAsync(string host, CancellationToken cancellationToken) =>
        (await Dns.GetHostAddressesAsync(host, cancellationToken)).MinBy(static one => one.AddressFamily != AddressFamily.InterNetwork)
        ?? throw new SocketException((int)SocketError.HostNotFound);
}
