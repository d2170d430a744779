using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary>What all parts of the API have in common: how they answer, and whom they refuse.</summary>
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

    /// <summary>Why a request that may change something is refused; null: no page elsewhere can have sent it.</summary>
    public static string? RefusalOf(HttpContext context) =>
        context.RequestServices.GetRequiredService<Visitor>().ShowsPassword || context.RequestServices.GetRequiredService<PageToken>().IsIn(context.Request)
        ? null
        : $"This request can change the cluster, so the header {PageToken.Header} must carry the token from a console page's meta element '{PageToken.MetaName}'.";
}
