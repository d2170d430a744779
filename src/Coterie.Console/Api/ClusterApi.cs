using System.Text.Json.Nodes;
using Coterie.WebConsole.Cluster;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary><c>/api/cluster</c>: the cluster's status as JSON. All callers share the same polls of the nodes.</summary>
internal static class ClusterApi
{
    private const string Path = "/api/cluster";

    public static void Map(IEndpointRouteBuilder routes, JsonObject paths)
    {
        paths[Path] = new JsonObject { ["get"] = Describe() };
        routes.MapGet(Path, AnswerAsync);
    }

    /// <summary>Returns a cluster snapshot. Waits for a second poll if no poll is recent, since rates and latencies need two polls.</summary>
    public static async Task<ClusterSnapshot> LookAsync(HttpContext context)
    {
        var watch = context.RequestServices.GetRequiredService<IClusterWatch>();
        var moment = await watch.NextAsync(0, context.RequestAborted);
        return moment.Answers.Any(static answer => answer is { Status: not null, Before: null }) ? await watch.NextAsync(moment.Number, context.RequestAborted) : moment;
    }

    private static async Task AnswerAsync(HttpContext context) =>
        await ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, ClusterView.Of(await LookAsync(context)), ClusterJson.Default.ClusterReport);

    private static JsonObject Describe() => new()
    {
        ["operationId"] = "cluster",
        ["summary"] = "Shows the ring, who sees whom, and each node's load, rates, latencies, hints and tables. After a pause, the first answer takes a second to measure the rates",
        ["responses"] = new JsonObject { ["200"] = OpenApiParts.Answer("The cluster; nodes that do not answer are included", ClusterJson.Default.ClusterReport) },
    };
}
