using System.Text.Json.Nodes;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Repair;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary><c>/api/cluster</c>: the cluster's status as JSON. All callers share the same polls of the nodes.</summary>
internal static class ClusterApi
{
    private const string Path = "/api/cluster";
    private const string Key = "/api/cluster/key";
    private const string Answer = "The cluster; nodes that do not answer are included. For each keyspace, availability has the share "
        + "of its keys, from 0 to 1, that can be written and read at each consistency level";

    public static void Map(IEndpointRouteBuilder routes, JsonObject paths)
    {
        paths[Path] = new JsonObject { ["get"] = Describe() };
        paths[Key] = new JsonObject { ["get"] = DescribeKey() };
        routes.MapGet(Path, AnswerAsync);
        routes.MapGet(Key, LocateAsync);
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

    private static async Task LocateAsync(HttpContext context)
    {
        var (locator, query) = (context.RequestServices.GetRequiredService<IKeyLocator>(), context.Request.Query);
        var reply = TableName.TryParse(query["table"], out var table)
            ? await locator.LocateAsync(table, [.. query["key"].OfType<string>()], context.RequestAborted)
            : RepairReply<KeyPlace>.Refused("table must be keyspace.table", StatusCodes.Status400BadRequest);
        await ApiAnswer.WriteAsync(context, reply, ClusterJson.Default.KeyPlace);
    }

    private static JsonObject DescribeKey() => new()
    {
        ["operationId"] = "locateKey",
        ["summary"] = "Shows where a partition key lives: its token and its replicas",
        ["parameters"] = new JsonArray(
            OpenApiParts.Parameter("table", "query", true, "The table, as keyspace.table"),
            OpenApiParts.Parameter("key", "query", true, "The key's value, without quotes. Repeat it for each column of a composite key")),
        ["responses"] = new JsonObject
        {
            ["200"] = OpenApiParts.Answer("The token, and the replicas in placement order", ClusterJson.Default.KeyPlace),
            ["400"] = OpenApiParts.Answer("The key does not fit the table", RepairPageJson.Default.RepairProblem),
            ["404"] = OpenApiParts.Answer("There is no such table", RepairPageJson.Default.RepairProblem),
            ["503"] = OpenApiParts.Answer("No node answers", RepairPageJson.Default.RepairProblem),
        },
    };

    private static JsonObject Describe() => new()
    {
        ["operationId"] = "cluster",
        ["summary"] = "Shows the ring, who sees whom, and each node's load, rates, latencies, hints and tables. After a pause, the first answer takes a second to measure the rates",
        ["responses"] = new JsonObject { ["200"] = OpenApiParts.Answer(Answer, ClusterJson.Default.ClusterReport) },
    };
}
