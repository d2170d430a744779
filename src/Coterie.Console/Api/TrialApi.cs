using System.Globalization;
using System.Text.Json.Nodes;
using Coterie.Model;
using Coterie.WebConsole.Quorum.Trial;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary><c>/api/quorum/trial</c>: real writes and reads with a quorum setting. Start and stop need a page token.</summary>
internal static class TrialApi
{
    private const string Path = "/api/quorum/trial";
    private const string StaleRead = Path + "/stale-read";
    private const string Trials = "trials";

    public static void Map(IEndpointRouteBuilder routes, JsonObject paths)
    {
        paths[Path] = new JsonObject
        {
            ["get"] = Describe("trial", "Shows the state of the trial, what was measured and what was predicted", []),
            ["post"] = DescribeChange(
                "startTrial",
                $"Measures the delays of this cluster, then writes and reads with this setting in a temporary keyspace, at most {TrialLimits.TrialsPerSecond} times a second",
                [
                    .. QuorumApi.Parameters,
                    OpenApiParts.Parameter(
                        Trials, "query", false,
                        $"How many rows to write and read: {TrialLimits.TrialsUsual} if not given, {TrialLimits.TrialsMax} at most; "
                        + "0 only measures the delays"),
                ]),
            ["delete"] = DescribeChange("stopTrial", "Ends the trial and drops its keyspace. Only its own role or a superuser can", []),
        };
        paths[StaleRead] = new JsonObject
        {
            ["post"] = DescribeChange(
                "startStaleRead", "Starts a short trial at ONE whose reads are stale, since it cuts a node of coterie dev off meanwhile", []),
        };
        routes.MapGet(Path, static context => LookAsync(context));
        routes.MapPost(Path, StartAsync);
        routes.MapDelete(Path, StopAsync);
        routes.MapPost(StaleRead, StartStaleReadAsync);
    }

    private static ITrialService Service(HttpContext context) => context.RequestServices.GetRequiredService<ITrialService>();

    private static Task LookAsync(HttpContext context) =>
        ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, Service(context).Look().Snapshot, TrialJson.Default.TrialSnapshot);

    private static async Task StartAsync(HttpContext context)
    {
        if (ApiAnswer.RefusalOf(context) is { } refusal)
        {
            await RefuseAsync(context, StatusCodes.Status403Forbidden, refusal);
            return;
        }

        var service = Service(context);
        var question = QuorumApi.QuestionOf(context, out var problems, Trials);
        var wish = context.Request.Query[Trials].ToString();
        var trials = TrialLimits.TrialsUsual;
        if (question is null)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, string.Join("; ", problems));
        }
        else if (wish.Length > 0 && !int.TryParse(wish, NumberStyles.None, CultureInfo.InvariantCulture, out trials))
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, $"{Trials} must be a number from 0 to {TrialLimits.TrialsMax}, not '{Quoted.Of(wish)}'");
        }
        else
        {
            await AnswerAsync(context, await service.StartAsync(question, trials, context.RequestAborted));
        }
    }

    private static async Task StartStaleReadAsync(HttpContext context) =>
        await AnswerAsync(context, TokenRefusal(context) ?? await Service(context).StartStaleReadAsync(context.RequestAborted));

    private static Task StopAsync(HttpContext context) => AnswerAsync(context, TokenRefusal(context) ?? Service(context).Stop());

    private static TrialRefusal? TokenRefusal(HttpContext context) =>
        ApiAnswer.RefusalOf(context) is { } reason ? new TrialRefusal(reason, IsForbidden: true) : null;

    private static Task AnswerAsync(HttpContext context, TrialRefusal? refusal) => refusal is null
        ? LookAsync(context)
        : RefuseAsync(context, refusal.IsForbidden ? StatusCodes.Status403Forbidden : StatusCodes.Status409Conflict, refusal.Reason);

    private static Task RefuseAsync(HttpContext context, int status, string problem) =>
        ApiAnswer.WriteAsync(context, status, new TrialProblem(problem), TrialJson.Default.TrialProblem);

    private static JsonObject DescribeChange(string id, string summary, JsonNode[] parameters)
    {
        var change = Describe(id, summary, parameters);
        change["security"] = OpenApiParts.NeedsPageToken();
        change["responses"]!["400"] = OpenApiParts.Answer("The request is not valid; the answer says why", TrialJson.Default.TrialProblem);
        change["responses"]!["403"] = OpenApiParts.Answer("The page token is missing or wrong, or the role lacks a permission", TrialJson.Default.TrialProblem);
        change["responses"]!["409"] = OpenApiParts.Answer("This cluster cannot run the trial, or one is already running", TrialJson.Default.TrialProblem);
        return change;
    }

    private static JsonObject Describe(string id, string summary, JsonNode[] parameters) => new()
    {
        ["operationId"] = id,
        ["summary"] = summary,
        ["parameters"] = new JsonArray(parameters),
        ["responses"] = new JsonObject { ["200"] = OpenApiParts.Answer("The state of the trial", TrialJson.Default.TrialSnapshot) },
    };
}
