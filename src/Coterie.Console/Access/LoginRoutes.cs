using Coterie.Clients.Cql;
using Coterie.WebConsole.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Coterie.WebConsole.Access;

/// <summary>The login and logout endpoints. They use plain forms, since an interactive page requires a session.</summary>
internal static class LoginRoutes
{
    public const string Login = "/login";
    public const string Logout = "/logout";

    public static void Map(IEndpointRouteBuilder routes, Sessions sessions)
    {
        routes.MapGet(Login, static context => ShowAsync(context, context.Request.Query["next"].ToString(), null));
        routes.MapPost(Login, context => LogInAsync(context, sessions));
        routes.MapPost(Logout, context =>
        {
            if (context.Request.Cookies[SessionGate.CookieOf(context)] is { } id)
            {
                sessions.End(id);
            }

            context.Response.Cookies.Delete(SessionGate.CookieOf(context));
            context.Response.Redirect(Login);
            return Task.CompletedTask;
        });
    }

    private static async Task LogInAsync(HttpContext context, Sessions sessions)
    {
        IFormCollection form;
        try
        {
            form = await context.Request.ReadFormAsync(context.RequestAborted);
        }
        catch (Exception e) when (e is InvalidDataException or BadHttpRequestException or InvalidOperationException)
        {
            await RequestGuard.RefuseAsync(context, StatusCodes.Status400BadRequest, "This request is not a login form.\n");
            return;
        }

        var next = form["next"].ToString();
        var (session, problem) = await sessions.OpenAsync(new CqlCredentials(form["name"].ToString(), form["password"].ToString()), context.Connection.RemoteIpAddress, context.RequestAborted);
        if (session is null)
        {
            await ShowAsync(context, next, problem);
            return;
        }

        context.Response.Cookies.Append(
            SessionGate.CookieOf(context), session.Id, new CookieOptions { HttpOnly = true, Secure = context.Request.IsHttps, SameSite = SameSiteMode.Lax, IsEssential = true });
        context.Response.Redirect(IsLocalPath(next) ? next : "/");
    }

    /// <summary>Prevents open redirects: accepts only a path on this console, encoded as a browser would send it.</summary>
    private static bool IsLocalPath(string next) => next is ['/', not ('/' or '\\'), ..] && next.All(static letter => char.IsAscii(letter) && !char.IsControl(letter));

    private static Task ShowAsync(HttpContext context, string next, LoginProblem? problem)
    {
        context.Response.Headers.CacheControl = "no-store";
        return new RazorComponentResult<LoginPage>(new Dictionary<string, object?> { [nameof(LoginPage.Next)] = next, [nameof(LoginPage.Problem)] = problem?.Reason })
        {
            StatusCode = problem?.Status ?? StatusCodes.Status200OK,
        }.ExecuteAsync(context);
    }
}
