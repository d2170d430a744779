using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Coterie.Protocol;

/// <summary>
/// A network address, together with the hosts for which a TLS certificate at that address may be issued. It
/// compares equal to the plain address.
/// </summary>
/// <param name="hosts">At least one host name or IP address. The handshake asks for the first.</param>
public sealed class NamedEndPoint(IPEndPoint address, IEnumerable<string> hosts) : IPEndPoint(address.Address, address.Port)
{
    private readonly string[] _hosts = [.. hosts.Distinct()];

    /// <summary>The hosts that a certificate may name. For a plain address, that is only its IP address.</summary>
    public static IReadOnlyList<string> HostsOf(IPEndPoint address) => (address as NamedEndPoint)?._hosts ?? [address.Address.ToString()];

    /// <summary>Removes the name mismatch from a handshake's errors if the certificate is valid for one of the hosts.</summary>
    public static SslPolicyErrors Match(IEnumerable<string> hosts, X509Certificate? certificate, SslPolicyErrors errors) =>
        certificate is X509Certificate2 shown && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
        && hosts.Any(host => Uri.CheckHostName(host) != UriHostNameType.Unknown && shown.MatchesHostname(host))
            ? errors & ~SslPolicyErrors.RemoteCertificateNameMismatch
            : errors;
}
