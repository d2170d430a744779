using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Dynamo;

/// <summary>CORS: the origins whose web pages may call the DynamoDB API. ASP.NET's CorsService does not answer preflights as DynamoDB does.</summary>
/// <param name="origins">Origins in the form that <see cref="OriginOf"/> returns, or <see cref="Any"/>.</param>
internal sealed class AllowedOrigins(IReadOnlyList<string> origins)
{
    public const string Any = "*";

    private const string PreflightSeconds = "3600";

    /// <summary>Omits x-amz-crc32: it covers the compressed body, which a page never sees.</summary>
    private const string ExposedHeaders = "x-amzn-RequestId,Date";

    private readonly bool _allowsAny = origins.Contains(Any);

    /// <summary>Returns the scheme, host and port of a URL as a browser writes them in Origin, or null if the URL has no host.</summary>
    public static string? OriginOf(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var page) && page.Host.Length > 0 && System.Text.Ascii.IsValid(page.Host) ? $"{page.Scheme}://{page.Authority}" : null;

    /// <param name="page">The value of an Origin or Referer header.</param>
    public bool Contains(string page) => _allowsAny || (OriginOf(page) is { } origin && origins.Contains(origin));

    /// <summary>Adds the CORS headers if the request has an allowed origin. Returns true for its preflight, which needs no other answer.</summary>
    public bool Admit(HttpRequest request, IHeaderDictionary response)
    {
        if (request.Headers.Origin is not [{ } origin] || !Contains(origin))
        {
            return false;
        }

        response.AccessControlAllowOrigin = _allowsAny ? Any : OriginOf(origin);
        response.AccessControlExposeHeaders = ExposedHeaders;
        response.Vary = "Origin";
        if (!HttpMethods.IsOptions(request.Method))
        {
            return false;
        }

        response.AccessControlAllowMethods = Echo(request.Headers.AccessControlRequestMethod);
        response.AccessControlAllowHeaders = Echo(request.Headers.AccessControlRequestHeaders);
        response.AccessControlMaxAge = PreflightSeconds;
        return true;
    }

    /// <summary>Kestrel accepts characters in a request's headers that it refuses in a response's.</summary>
    private static string? Echo(string? value) => value.AsSpan().ContainsAnyExceptInRange(' ', '~') ? null : value;
}
