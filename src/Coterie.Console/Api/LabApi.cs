using System.Text.Json.Nodes;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Lab;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Coterie.WebConsole.Api;

/// <summary><c>/api/lab</c>: the lab's HTTP API, if the console has a lab. Only changes need a page token.</summary>
internal static class LabApi
{
    public const string State = "/api/lab";
    public const string Stream = "/api/lab/stream";
    public const string Check = "/api/lab/check";
    public const string Cart = "/api/lab/cart";
    public const string Regions = "/api/lab/regions";
    public const string Node = "/api/lab/nodes/{name}/{action}";

    private static readonly string[] Actions = [.. Enum.GetNames<LabAction>().Select(static name => name.ToLowerInvariant())];

    public static void Map(IEndpointRouteBuilder routes, JsonObject paths, ILabService service)
    {
        Describe(paths);
        routes.MapGet(State, async context => await ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, await service.LookAsync(), LabJson.Default.LabSnapshot));
        var start = new Change(service, StartAsync);
        var stop = new Change(service, StopAsync);
        var act = new Change(service, DoAsync);
        var cart = new Change(service, RunCartAsync);
        routes.MapPost(Stream, start.AnswerAsync);
        routes.MapDelete(Stream, stop.AnswerAsync);
        routes.MapPost(Check, new Change(service, CheckAgainAsync).AnswerAsync);
        routes.MapPost(Node, act.AnswerAsync);
        routes.MapPost(Cart, cart.AnswerAsync);
        routes.MapPost(Regions, new Change(service, RunRegionsAsync).AnswerAsync);
    }

    private static async Task ChangeAsync(HttpContext context, ILabService service, Func<HttpContext, ILabService, Task<Refusal?>> change)
    {
        if (ApiAnswer.RefusalOf(context) is { } refusal)
        {
            await ApiAnswer.WriteAsync(context, StatusCodes.Status403Forbidden, new LabProblem(refusal), LabJson.Default.LabProblem);
        }
        else if (await change(context, service) is { } problem)
        {
            await ApiAnswer.WriteAsync(context, problem.Status, new LabProblem(problem.Reason), LabJson.Default.LabProblem);
        }
        else
        {
            await ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, await service.LookAsync(), LabJson.Default.LabSnapshot);
        }
    }

    private static async Task<Refusal?> StartAsync(HttpContext context, ILabService service)
    {
        var word = context.Request.Query["workload"].ToString();
        return TryParse<WorkloadKind>(word.Length == 0 ? "plain" : word, out var workload)
            ? Conflict(await service.StartAsync(workload))
            : new Refusal(StatusCodes.Status400BadRequest, "There is no such workload; use plain, carts or events.");
    }

    private static async Task<Refusal?> StopAsync(HttpContext context, ILabService service) => Conflict(await service.StopAsync());

    private static async Task<Refusal?> CheckAgainAsync(HttpContext context, ILabService service) =>
        Conflict(await service.CheckAgainAsync());

    private static async Task<Refusal?> RunCartAsync(HttpContext context, ILabService service) => Conflict(await service.RunCartAsync());

    private static async Task<Refusal?> RunRegionsAsync(HttpContext context, ILabService service) =>
        Conflict(await service.RunRegionsAsync());

    private static async Task<Refusal?> DoAsync(HttpContext context, ILabService service)
    {
        var name = (string)context.Request.RouteValues["name"]!;
        var nodes = (await service.LookAsync()).Nodes;
        return nodes.All(node => node.Name != name)
            ? new Refusal(StatusCodes.Status404NotFound, $"There is no node with that name; the nodes are {string.Join(", ", nodes.Select(static node => node.Name))}.")
            : TryParse<LabAction>((string)context.Request.RouteValues["action"]!, out var action) ? Conflict(await service.DoAsync(name, action))
            : new Refusal(
                StatusCodes.Status400BadRequest, $"There is no such action; use {string.Join(", ", Actions[..^1])} or {Actions[^1]}.");
    }

    private static Refusal? Conflict(string? problem) => problem is null ? null : new Refusal(StatusCodes.Status409Conflict, problem);

    /// <summary>Parses the lower-case name of a value, and refuses numbers.</summary>
    private static bool TryParse<TEnum>(string word, out TEnum value)
        where TEnum : struct, Enum
    {
        value = default;
        return word.All(char.IsAsciiLetterLower) && Enum.TryParse(word, ignoreCase: true, out value);
    }

    private static void Describe(JsonObject paths)
    {
        paths[State] = new JsonObject { ["get"] = Describe("lab", "Shows the state of the lab: its nodes, the streams of writes, and what each fault cost", []) };
        paths[Stream] = new JsonObject
        {
            ["post"] = DescribeChange(
                "startWrites",
                "Starts writing to a leaderless and a leader-based keyspace, with conditional writes to the leaderless one",
                [("400", "There is no such workload")],
                OpenApiParts.Parameter(
                    "workload", "query", false, "What to write: plain rows (the default), shopping carts or an event log",
                    "plain", "carts", "events")),
            ["delete"] = DescribeChange("stopWrites", "Stops writing, and begins to check that every acknowledged write is there", []),
        };
        paths[Check] = new JsonObject
        {
            ["post"] = DescribeChange("checkAgain", "Begins the check again, if it could not read all writes", []),
        };
        paths[Node] = new JsonObject
        {
            ["post"] = DescribeChange(
                "act",
                "Kills a node, pauses it, cuts it off from the others, slows its disk or steps its clock, or undoes that",
                [("400", "There is no such action"), ("404", "There is no such node")],
                OpenApiParts.Parameter("name", "path", true, "The name of the node, such as node2"),
                OpenApiParts.Parameter("action", "path", true, "What to do to it", Actions)),
        };
        paths[Regions] = new JsonObject
        {
            ["post"] = DescribeChange(
                "runRegions",
                "Writes in each data centre while a distant link is up and while it is cut, and measures how they catch up",
                []),
        };
        paths[Cart] = new JsonObject
        {
            ["post"] = DescribeChange(
                "runCart",
                "Changes a cart on both sides of a split network, in an ordinary and an add-wins table, and lists the items that each lost",
                []),
        };
    }

    /// <param name="refusals">This operation's error statuses and their meanings, in addition to 403 and 409.</param>
    private static JsonObject DescribeChange(string id, string summary, (string Status, string Meaning)[] refusals, params JsonNode[] parameters)
    {
        var change = Describe(id, summary, parameters);
        change["security"] = OpenApiParts.NeedsPageToken();
        change["responses"]!["403"] = OpenApiParts.Answer("The page token is missing or wrong", LabJson.Default.LabProblem);
        change["responses"]!["409"] = OpenApiParts.Answer("It cannot be done; the answer says why", LabJson.Default.LabProblem);
        foreach (var (status, meaning) in refusals)
        {
            change["responses"]![status] = OpenApiParts.Answer(meaning, LabJson.Default.LabProblem);
        }

        return change;
    }

    private static JsonObject Describe(string id, string summary, JsonNode[] parameters) => new()
    {
        ["operationId"] = id,
        ["summary"] = summary,
        ["parameters"] = new JsonArray(parameters),
        ["responses"] = new JsonObject { ["200"] = OpenApiParts.Answer("The state of the lab", LabJson.Default.LabSnapshot) },
    };

    /// <summary>The reason why a request is refused.</summary>
    private sealed record Refusal(int Status, string Reason);

    /// <summary>A request that changes the lab, and so needs the page token.</summary>
    private sealed record Change(ILabService Service, Func<HttpContext, ILabService, Task<Refusal?>> Do)
    {
        public Task AnswerAsync(HttpContext context) => ChangeAsync(context, Service, Do);
    }
}
