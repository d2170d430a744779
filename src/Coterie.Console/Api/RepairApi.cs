using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Coterie.WebConsole.Repair;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary><c>/api/repair</c>: compares and repairs replicas. Repairs and the lab's changes need a page token.</summary>
internal static class RepairApi
{
    private const string Overview = "/api/repair";
    private const string Tree = "/api/repair/tree";
    private const string Row = "/api/repair/row";
    private const string Run = "/api/repair/run";
    private const string Lab = "/api/repair/lab";
    private const string Diverge = "/api/repair/lab/diverge";
    private const string Start = "/api/repair/lab/start";
    private const string Read = "/api/repair/lab/read";

    /// <param name="hasLab">Whether to map the lab's endpoints, which make replicas diverge.</param>
    public static void Map(IEndpointRouteBuilder routes, JsonObject paths, bool hasLab)
    {
        paths[Overview] = new JsonObject
        {
            ["get"] = Describe(
                "replicas",
                "Lists the nodes, the pending hints, and how stale the replicas of each table can be",
                RepairPageJson.Default.RepairOverview),
        };
        paths[Tree] = new JsonObject
        {
            ["get"] = Describe(
                "compareTrees", "Compares the Merkle trees of two replicas over a range of a table's keys",
                RepairPageJson.Default.TreeReport, ["table", "left", "right"], ["lower", "upper"]),
        };
        paths[Row] = new JsonObject
        {
            ["get"] = Describe(
                "compareRow", "Shows a row as each of two replicas has it. Give either key or partition",
                RepairPageJson.Default.RowReport, ["table", "left", "right"], ["key", "partition"]),
        };
        paths[Run] = new JsonObject
        {
            ["post"] = DescribeChange(
                "repair", "Compares all replicas of a table now, and sends each what it lacks",
                RepairPageJson.Default.RepairOutcome, Parameter("table", true)),
        };
        routes.MapGet(Overview, static async context =>
            await ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, await Trees(context).OverviewAsync(), RepairPageJson.Default.RepairOverview));
        routes.MapGet(Tree, TreeAsync);
        routes.MapGet(Row, RowAsync);
        routes.MapPost(Run, RunAsync);
        if (hasLab)
        {
            MapLab(routes, paths);
        }
    }

    private static void MapLab(IEndpointRouteBuilder routes, JsonObject paths)
    {
        var state = RepairPageJson.Default.RepairLabState;
        paths[Lab] = new JsonObject { ["get"] = Describe("repairLab", "Shows the most recently created difference", state) };
        paths[Diverge] = new JsonObject
        {
            ["post"] = DescribeChange(
                "diverge", "Makes a row differ on one replica", state,
                OpenApiParts.Parameter("net", "query", true, "What should find the difference", "hints", "readRepair", "trees")),
        };
        paths[Start] = new JsonObject { ["post"] = DescribeChange("startReplica", "Restarts the node that was killed to make the difference, so that its hint is delivered", state) };
        paths[Read] = new JsonObject { ["post"] = DescribeChange("readRow", "Reads the row at ALL, which repairs it", RepairPageJson.Default.QueryAnswer) };
        routes.MapGet(Lab, static context => ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, LabOf(context).Look(), RepairPageJson.Default.RepairLabState));
        routes.MapPost(Diverge, DivergeAsync);
        routes.MapPost(Start, StartAsync);
        routes.MapPost(Read, static async context =>
        {
            if (!await IsRefusedAsync(context))
            {
                await ApiAnswer.WriteAsync(
                    context, await LabOf(context).ReadAsync(context.RequestAborted), RepairPageJson.Default.QueryAnswer);
            }
        });
    }

    private static async Task DivergeAsync(HttpContext context)
    {
        if (context.Request.Query["net"].ToString() is { } word && word.All(char.IsAsciiLetter) && Enum.TryParse<RepairNet>(word, ignoreCase: true, out var net))
        {
            await ChangeAsync(context, lab => lab.DivergeAsync(net));
        }
        else if (!await IsRefusedAsync(context))
        {
            await ApiAnswer.WriteAsync(
                context,
                RepairReply<RepairLabState>.Refused("There is no such net; use hints, readRepair or trees.", StatusCodes.Status400BadRequest),
                RepairPageJson.Default.RepairLabState);
        }
    }

    private static Task StartAsync(HttpContext context) => ChangeAsync(context, static lab => lab.StartAsync());

    private static async Task ChangeAsync(HttpContext context, Func<IRepairLab, Task<string?>> change)
    {
        if (await IsRefusedAsync(context))
        {
            return;
        }

        var lab = LabOf(context);
        var problem = await change(lab);
        await ApiAnswer.WriteAsync(
            context,
            problem is null ? new RepairReply<RepairLabState>(lab.Look(), null) : RepairReply<RepairLabState>.Refused(problem, StatusCodes.Status409Conflict),
            RepairPageJson.Default.RepairLabState);
    }

    private static async Task TreeAsync(HttpContext context)
    {
        var query = context.Request.Query;
        await ApiAnswer.WriteAsync(
            context,
            TableName.TryParse(query["table"], out var table)
                ? await Trees(context).CompareAsync(table, query["left"].ToString(), query["right"].ToString(), query["lower"], query["upper"], context.RequestAborted)
                : NoTable<Host.Admin.Trees.TreeReport>(),
            RepairPageJson.Default.TreeReport);
    }

    private static async Task RowAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var which = query.ContainsKey("partition") ? "partition" : "key";
        await ApiAnswer.WriteAsync(
            context,
            TableName.TryParse(query["table"], out var table)
                ? await Trees(context).RowAsync(table, query["left"].ToString(), query["right"].ToString(), which, query[which].ToString(), context.RequestAborted)
                : NoTable<Host.Admin.Trees.RowReport>(),
            RepairPageJson.Default.RowReport);
    }

    private static async Task RunAsync(HttpContext context)
    {
        if (await IsRefusedAsync(context))
        {
            return;
        }

        await ApiAnswer.WriteAsync(
            context,
            TableName.TryParse(context.Request.Query["table"], out var table) ? await Trees(context).RepairAsync(table, context.RequestAborted) : NoTable<RepairOutcome>(),
            RepairPageJson.Default.RepairOutcome);
    }

    private static IReplicaTrees Trees(HttpContext context) => context.RequestServices.GetRequiredService<IReplicaTrees>();

    private static IRepairLab LabOf(HttpContext context) => context.RequestServices.GetRequiredService<IRepairLab>();

    private static RepairReply<T> NoTable<T>()
        where T : class => RepairReply<T>.Refused("table must be keyspace.table", StatusCodes.Status400BadRequest);

    private static async Task<bool> IsRefusedAsync(HttpContext context)
    {
        if (ApiAnswer.RefusalOf(context) is not { } refusal)
        {
            return false;
        }

        await ApiAnswer.WriteAsync(context, StatusCodes.Status403Forbidden, new RepairProblem(refusal), RepairPageJson.Default.RepairProblem);
        return true;
    }

    private static JsonObject Describe(string id, string summary, JsonTypeInfo answer, string[]? required = null, string[]? optional = null)
    {
        var parameters = (required ?? []).Select(static name => Parameter(name, true))
            .Concat((optional ?? []).Select(static name => Parameter(name, false)));
        return Describe(id, summary, answer, [.. parameters], required is null ? [] : ["400", "404", "409", "503"]);
    }

    private static JsonObject Parameter(string name, bool required) => OpenApiParts.Parameter(name, "query", required, name switch
    {
        "table" => "The table, as keyspace.table",
        "left" => $"The id of one node, from {Overview}",
        "right" => "The id of the other node",
        "lower" => "Where the range starts, from an earlier answer",
        "upper" => "Where the range ends, from an earlier answer",
        "key" => "The key of a row, from a tree",
        "partition" => "A partition key, in hex",
        _ => throw new ArgumentOutOfRangeException(nameof(name)),
    });

    private static string Meaning(string status) => status switch
    {
        "400" => "The request is not valid",
        "403" => "The page token is missing or wrong, or the role may not do this",
        "404" => "There is no such table or node",
        "409" => "It cannot be done; the answer says why",
        _ => "A node does not answer, or two replicas could not be compared",
    };

    private static JsonObject DescribeChange(string id, string summary, JsonTypeInfo answer, params JsonNode[] parameters)
    {
        var change = Describe(id, summary, answer, parameters, ["400", "403", "404", "409", "503"]);
        change["security"] = OpenApiParts.NeedsPageToken();
        return change;
    }

    private static JsonObject Describe(string id, string summary, JsonTypeInfo answer, JsonNode[] parameters, string[] refusals)
    {
        var responses = new JsonObject { ["200"] = OpenApiParts.Answer("The answer", answer) };
        foreach (var status in refusals)
        {
            responses[status] = OpenApiParts.Answer(Meaning(status), RepairPageJson.Default.RepairProblem);
        }

        return new JsonObject { ["operationId"] = id, ["summary"] = summary, ["parameters"] = new JsonArray(parameters), ["responses"] = responses };
    }
}
