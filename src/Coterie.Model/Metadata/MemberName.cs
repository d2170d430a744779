using System.Globalization;
using System.Net;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata;

/// <summary>
/// A member's host name and peer port. It is unique in the cluster, and outlasts the member's address and its store. See
/// docs/decisions/0015-addresses.md.
/// </summary>
public sealed class MemberName(string host, int port) : DnsEndPoint(host.ToLowerInvariant(), port)
{
    /// <summary>The format level from which the metadata has names.</summary>
    public static FormatLevel Since { get; } = new(10);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
