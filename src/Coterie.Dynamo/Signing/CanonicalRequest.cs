using System.Security.Cryptography;
using System.Text;

namespace Coterie.Dynamo.Signing;

/// <summary>Builds the SigV4 canonical request: the text that both client and node derive from a request and sign.</summary>
public static class CanonicalRequest
{
    /// <param name="path">The URL path, escaped as it was sent.</param>
    /// <param name="query">The query string, escaped as it was sent, with or without its question mark.</param>
    /// <param name="header">Returns a header's comma-joined values by lower-case name, or null if it is absent.</param>
    public static string Of(SignatureClaim claim, string method, string path, string query, Func<string, string?> header, ReadOnlySpan<byte> body)
    {
        var text = new StringBuilder(512).Append(method).Append('\n').Append(PathOf(path)).Append('\n').Append(QueryOf(query.TrimStart('?'))).Append('\n');
        foreach (var name in claim.Headers)
        {
            text.Append(name).Append(':').AppendJoin(' ', (header(name) ?? "").Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)).Append('\n');
        }

        // Always hash the body as received, ignoring x-amz-content-sha256.
        return text.Append('\n').AppendJoin(';', claim.Headers).Append('\n').Append(Convert.ToHexStringLower(SHA256.HashData(body))).ToString();
    }

    /// <summary>Returns the canonical path. Signers escape the path a second time.</summary>
    private static string PathOf(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries) is { Length: > 0 } segments
        ? $"/{string.Join('/', segments.Select(Uri.EscapeDataString))}{(path.EndsWith('/') ? "/" : "")}"
        : "/";

    private static string QueryOf(string query) => query.Length == 0 ? "" : string.Join('&', query.Split('&', StringSplitOptions.RemoveEmptyEntries)
        .Select(static pair => pair.Split('=', 2))
        .Select(static pair => (Name: Escaped(pair[0]), Value: pair.Length > 1 ? Escaped(pair[1]) : ""))
        .OrderBy(static pair => pair.Name, StringComparer.Ordinal)
        .ThenBy(static pair => pair.Value, StringComparer.Ordinal)
        .Select(static pair => $"{pair.Name}={pair.Value}"));

    private static string Escaped(string text) => Uri.EscapeDataString(Uri.UnescapeDataString(text));
}
