using System.Net.Http.Headers;
using System.Text;
using Coterie.Clients.Cql;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin.Access;

/// <summary>Encodes a role's name and password for HTTP Basic authentication (RFC 7617). Names cannot contain a colon.</summary>
public static class BasicCredentials
{
    private const string Scheme = "Basic";

    public static AuthenticationHeaderValue Header(CqlCredentials credentials) => new(Scheme, Convert.ToBase64String(Encoding.UTF8.GetBytes($"{credentials.User}:{credentials.Password}")));

    /// <returns>The credentials, or null if the request has none.</returns>
    public static CqlCredentials? Read(HttpRequest request)
    {
        if (!AuthenticationHeaderValue.TryParse(request.Headers.Authorization, out var shown)
            || shown is not { Parameter: { } encoded } || !shown.Scheme.Equals(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        var bytes = new byte[encoded.Length];
        var text = Convert.TryFromBase64String(encoded, bytes, out var length) ? Encoding.UTF8.GetString(bytes, 0, length) : "";
        return text.IndexOf(':', StringComparison.Ordinal) is >= 0 and var end ? new CqlCredentials(text[..end], text[(end + 1)..]) : null;
    }
}
