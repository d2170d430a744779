using System.Net;
using Microsoft.AspNetCore.Http;

namespace Coterie.WebConsole.Http;

/// <summary>
/// Middleware that sets the security headers and checks a request's origin. It refuses a <c>Host</c> that is not this machine's own
/// address, which prevents DNS rebinding. It refuses another site's <c>Origin</c>, so that a foreign page cannot open a connection or call
/// the API as its visitor.
/// </summary>
/// <param name="takesNames">Accepts any host name. This is safe when login is required, since a foreign page has no session.</param>
/// <param name="takesAnyPort">Accepts any port, because a container's port may be published as another. DNS rebinding needs a name.</param>
internal sealed class RequestGuard(RequestDelegate next, bool takesNames, bool takesAnyPort)
{
    /// <summary>Allows scripts, styles, fonts and connections only from this origin. Forbids inline code and framing.</summary>
    public const string ContentPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; connect-src 'self'; "
        + "base-uri 'self'; form-action 'self'; frame-ancestors 'none'";

    public const int QueryLengthMax = 4_096;

    public async Task InvokeAsync(HttpContext context)
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ContentPolicy;
        headers.XContentTypeOptions = "nosniff";
        // Other sites get no referrer. With no-referrer, a browser would hide a form's origin even from this console.
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (!takesNames && !IsOwnHost(context))
        {
            await RefuseAsync(context, StatusCodes.Status403Forbidden, "This console only answers requests addressed to its own machine.\n");
        }
        else if (IsForeign(context.Request))
        {
            await RefuseAsync(context, StatusCodes.Status403Forbidden, "Pages on other sites may not use this console.\n");
        }
        else if (context.Request.QueryString.Value is { Length: > QueryLengthMax })
        {
            await RefuseQueryAsync(context);
        }
        else
        {
            await next(context);
        }
    }

    /// <summary>Whether <c>Host</c> is localhost, a loopback address or the address that the client connected to.</summary>
    private bool IsOwnHost(HttpContext context)
    {
        var host = context.Request.Host;
        if (!takesAnyPort && (host.Port ?? 80) != context.Connection.LocalPort)
        {
            return false;
        }

        return string.Equals(host.Host, "localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host.Host, out var address) && (IPAddress.IsLoopback(address) || address.Equals(context.Connection.LocalIpAddress)));
    }

    private static bool IsForeign(HttpRequest request) =>
        request.Headers.Origin is { Count: > 0 } origin && origin.ToString() != $"{request.Scheme}://{request.Host}";

    /// <summary>Refuses an overlong query. A page request gets no body here, since the error page explains the status.</summary>
    private static Task RefuseQueryAsync(HttpContext context)
    {
        if (HttpMethods.IsGet(context.Request.Method) && !context.Request.Path.StartsWithSegments("/api"))
        {
            context.Response.StatusCode = StatusCodes.Status414UriTooLong;
            return Task.CompletedTask;
        }

        return RefuseAsync(context, StatusCodes.Status414UriTooLong, $"A query string can have at most {QueryLengthMax} characters.\n");
    }

    /// <summary>Responds with an error status and a line of plain text.</summary>
    public static Task RefuseAsync(HttpContext context, int status, string reason)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(reason, context.RequestAborted);
    }
}
