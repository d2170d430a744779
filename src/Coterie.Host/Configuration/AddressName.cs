using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Coterie.Model.Metadata;

namespace Coterie.Host.Configuration;

/// <summary>An address as written in a setting: an IP address or host name, with a port.</summary>
public readonly record struct AddressName(string Host, int Port)
{
    private const int NameLengthMax = 253;

    /// <returns>Null if the text is not an IP address or host name with a port.</returns>
    public static AddressName? Parse(string text)
    {
        if (IPEndPoint.TryParse(text, out var address))
        {
            return address.Port != 0 && text.Contains(':', StringComparison.Ordinal) ? new AddressName(address.Address.ToString(), address.Port) : null;
        }

        var colon = text.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port != 0 && IsName(text[..colon])
            ? new AddressName(text[..colon], port)
            : null;
    }

    /// <returns>Null if the name does not currently resolve.</returns>
    public IPEndPoint? Resolve(Func<string, IEnumerable<IPAddress>> lookUp)
    {
        if (IPAddress.TryParse(Host, out var address))
        {
            return new IPEndPoint(address, Port);
        }

        // Sort the addresses, so that every node picks the same one whatever order the resolver returns.
        var found = lookUp(Host).OrderBy(static one => one.AddressFamily != AddressFamily.InterNetwork).ThenBy(static one => one.ToString(), StringComparer.Ordinal).FirstOrDefault();
        return found is null ? null : new IPEndPoint(found, Port);
    }

    /// <summary>Resolves a host name with the system resolver (hosts file, DNS). Returns no addresses if that fails.</summary>
    public static IEnumerable<IPAddress> LookUp(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host);
        }
        catch (SocketException)
        {
            return [];
        }
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    internal AddressName Normalized() => this with { Host = Host.ToLowerInvariant() };

    internal EndPoint ToEndPoint() => IPAddress.TryParse(Host, out var address) ? new IPEndPoint(address, Port) : new MemberName(Host, Port);

    /// <summary>Resolves on a thread of its own, because the system resolver blocks for as long as a name server is silent.</summary>
    internal Task<IPEndPoint?> ResolveAsync(Func<string, IEnumerable<IPAddress>> lookUp)
    {
        var name = this;
        return Task.Factory.StartNew(() => name.Resolve(lookUp), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Whether the text is a valid host name. An all-numeric last label is rejected as a mistyped IP address.</summary>
    private static bool IsName(string host)
    {
        var labels = host.Split('.');
        return host.Length <= NameLengthMax
            && Array.TrueForAll(labels, static label => label.Length is > 0 and <= 63 && label[0] != '-' && label[^1] != '-' && label.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
            && !labels[^1].All(char.IsAsciiDigit);
    }
}
