using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Http;
using Coterie.WebConsole.Repair;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary>Response writing and CSRF checks shared by all API endpoints.</summary>
internal static class ApiAnswer
{
    public const string Json = "application/json; charset=utf-8";

    public static Task WriteAsync<T>(HttpContext context, int status, T answer, JsonTypeInfo<T> type)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = Json;
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsync(JsonSerializer.Serialize(answer, type), context.RequestAborted);
    }

    public static Task WriteAsync<T>(HttpContext context, RepairReply<T> reply, JsonTypeInfo<T> type)
        where T : class => reply.Answer is { } answer
        ? WriteAsync(context, StatusCodes.Status200OK, answer, type)
        : WriteAsync(context, reply.Status, new RepairProblem(reply.Problem!), RepairPageJson.Default.RepairProblem);

    /// <summary>Returns why a modifying request is refused, or null if it cannot have come from another site.</summary>
    public static string? RefusalOf(HttpContext context) =>
        context.RequestServices.GetRequiredService<Visitor>().ShowsPassword || context.RequestServices.GetRequiredService<PageToken>().IsIn(context.Request)
        ? null
        : $"This request can change the cluster, so the header {PageToken.Header} must carry the token from a console page's meta element '{PageToken.MetaName}'.";
}
