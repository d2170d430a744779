using System.Text.Json.Nodes;
using Coterie.Quorum;
using Coterie.Quorum.Reports;
using Coterie.WebConsole.Quorum;
using Coterie.WebConsole.Quorum.Trial;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary><c>/api/quorum</c>: the quorum calculator's HTTP API.</summary>
internal static class QuorumApi
{
    private const string Path = "/api/quorum";

    /// <summary>The OpenAPI parameters. They are created anew each time, since a JSON node can have only one parent.</summary>
    public static JsonNode[] Parameters =>
    [
        .. QuorumQuery.Parameters.Select(JsonNode (parameter) => new JsonObject
        {
            ["name"] = parameter.Key,
            ["in"] = "query",
            ["required"] = false,
            ["description"] = parameter.Description,
            ["example"] = parameter.Example,
            ["schema"] = new JsonObject { ["type"] = "string" },
        }),
    ];

    public static void Map(IEndpointRouteBuilder routes, JsonObject paths)
    {
        paths[Path] = new JsonObject { ["get"] = Describe() };
        routes.MapGet(Path, AnswerAsync);
    }

    /// <summary>Parses the query string into a question; null if it is invalid.</summary>
    /// <param name="also">Additional keys to allow, which the caller handles.</param>
    public static QuorumQuestion? QuestionOf(HttpContext context, out IReadOnlyList<string> problems, params string[] also)
    {
        var query = context.Request.Query;
        problems =
        [
            .. QuorumQuery.Unknown(query.Keys, also),
            .. QuorumQuery.Repeated(key => query[key]),
        ];
        var measured = context.RequestServices.GetRequiredService<ITrialService>().Measured;
        return problems.Count == 0 && QuorumQuestion.TryParse(QuorumQuery.Words(key => query[key]), measured, out var question, out problems) ? question : null;
    }

    private static Task AnswerAsync(HttpContext context)
    {
        if (QuestionOf(context, out var problems) is not { } question)
        {
            return ApiAnswer.WriteAsync(context, StatusCodes.Status400BadRequest, new QuorumProblems(problems), QuorumReportJson.Default.QuorumProblems);
        }

        var delays = context.RequestServices.GetRequiredService<Predictions>().Of(question).Report;
        var report = QuorumReport.Of(new QuorumVerdict(question), delays);
        return ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, report, QuorumReportJson.Default.QuorumReport);
    }

    private static JsonObject Describe() => new()
    {
        ["operationId"] = "quorum",
        ["summary"] = "Works out what N, R and W, or two consistency levels, guarantee, what they survive and what they cost",
        ["parameters"] = new JsonArray(Parameters),
        ["responses"] = new JsonObject
        {
            ["200"] = OpenApiParts.Answer("The answer", QuorumReportJson.Default.QuorumReport),
            ["400"] = OpenApiParts.Answer("The request is not valid; the answer has a sentence for each reason", QuorumReportJson.Default.QuorumProblems),
        },
    };
}
