using System.Security.Claims;
using Coterie.Host.Admin.Access;
using Coterie.WebConsole.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Access;

/// <summary>
/// Authentication middleware for clusters with roles. A browser sends its session cookie; a program sends a name and password with each
/// request. The nodes authorize requests, which run as that role. Only actions that bypass the nodes are authorized here.
/// </summary>
internal sealed class SessionGate(RequestDelegate next, Sessions sessions)
{
    public const string Claim = "session";

    /// <summary>Paths for superusers only, since these endpoints control the nodes in ways that no CQL statement can.</summary>
    private static readonly string[] OperatorPaths = ["/api/lab", "/api/repair/lab"];

    private static readonly LoginProblem NoCredentials = new(true, "Send a role's name and password (Authorization: Basic), or log in to the console.");

    /// <summary>The session cookie's name. It includes the port, since browsers share cookies among all ports of a host.</summary>
    public static string CookieOf(HttpContext context) => $"coterie-{context.Connection.LocalPort}";

    public async Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        if (request.Path.StartsWithSegments("/assets") || request.Path == LoginRoutes.Login || request.Path == LoginRoutes.Logout)
        {
            await next(context);
            return;
        }

        var isOfApi = request.Path.StartsWithSegments("/api");
        var shown = isOfApi ? BasicCredentials.Read(request) : null;
        var (session, problem) = shown is not null
            ? await sessions.ShowAsync(shown, context.Connection.RemoteIpAddress, context.RequestAborted)
            : (await sessions.FindAsync(request.Cookies[CookieOf(context)]), null);
        if (session is null)
        {
            await ChallengeAsync(context, isOfApi, problem ?? NoCredentials);
            return;
        }

        var visitor = context.RequestServices.GetRequiredService<Visitor>();
        (visitor.Session, visitor.ShowsPassword) = (session, shown is not null);
        if (!visitor.IsOperator && OperatorPaths.Any(path => request.Path.StartsWithSegments(path)))
        {
            await RequestGuard.RefuseAsync(context, StatusCodes.Status403Forbidden, $"{session.Credentials.User} is not a superuser. Only superusers can do this.\n");
            return;
        }

        context.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, session.Credentials.User), new Claim(Claim, session.Id)], nameof(SessionGate)));
        await next(context);
    }

    private static Task ChallengeAsync(HttpContext context, bool isOfApi, LoginProblem problem)
    {
        if (!isOfApi && HttpMethods.IsGet(context.Request.Method) && !context.Request.Path.StartsWithSegments("/_blazor"))
        {
            var next = $"?next={Uri.EscapeDataString(context.Request.Path + context.Request.QueryString)}";
            context.Response.Redirect(next.Length > RequestGuard.QueryLengthMax ? LoginRoutes.Login : LoginRoutes.Login + next);
            return Task.CompletedTask;
        }

        return RequestGuard.RefuseAsync(context, problem.Status, $"{problem.Reason}\n");
    }
}
