using System.Net;
using Coterie.Host.Access;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin.Access;

/// <summary>The browser's address, which a web console forwards so that login attempts are throttled and logged per browser, not per console. A node trusts the
/// address only if it comes with the secret from the node's data directory; otherwise any local program could evade throttling by claiming many
/// addresses.</summary>
/// <param name="From">The browser's address.</param>
/// <param name="Secret">The secret from the target node's data directory.</param>
public sealed record AskedFor(IPAddress From, string Secret)
{
    internal const string Header = "Coterie-Asked-For";

    internal string Text => $"{From} {Secret}";

    /// <returns>The forwarded address, or null if the request has no such header with a valid secret.</returns>
    internal static IPAddress? Read(HttpRequest request, OperatorFile file) =>
        request.Headers[Header].ToString().Split(' ') is [var from, var secret] && file.Matches(secret) && IPAddress.TryParse(from, out var address) ? address : null;

    /// <summary>Omits the secret, which a record's default ToString would print.</summary>
    public override string ToString() => $"{From}";
}
