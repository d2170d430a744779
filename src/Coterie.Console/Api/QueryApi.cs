using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.WebConsole.Query;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary><c>/api/query</c>: runs CQL and returns the replica report. It needs a page token, since a statement can write.</summary>
internal static class QueryApi
{
    private const string Path = "/api/query";

    public static void Map(IEndpointRouteBuilder routes, JsonObject paths)
    {
        paths[Path] = new JsonObject { ["post"] = Describe() };
        routes.MapPost(Path, AnswerAsync);
    }

    private static async Task AnswerAsync(HttpContext context)
    {
        if (ApiAnswer.RefusalOf(context) is { } refusal)
        {
            await RefuseAsync(context, StatusCodes.Status403Forbidden, refusal);
            return;
        }

        QueryRequest? request;
        try
        {
            request = await JsonSerializer.DeserializeAsync(context.Request.Body, QueryJson.Default.QueryRequest, context.RequestAborted);
        }
        catch (BadHttpRequestException e)
        {
            await RefuseAsync(context, e.StatusCode, e.StatusCode == StatusCodes.Status413PayloadTooLarge
                ? $"the request is too large: a statement can have at most {QueryLimits.StatementLengthMax} characters"
                : "the request is malformed");
            return;
        }
        catch (JsonException e)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, $"the request is not the JSON that /api/openapi.json describes{(e.Path is { } path ? $", at {path}" : "")}");
            return;
        }

        if (request is null)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, "the request is null");
            return;
        }

        var outcome = await context.RequestServices.GetRequiredService<ClusterQueries>().AskAsync(request, context.RequestAborted);
        await (outcome.Answer is { } answer
            ? ApiAnswer.WriteAsync(context, StatusCodes.Status200OK, answer, QueryJson.Default.QueryAnswer)
            : ApiAnswer.WriteAsync(context, StatusOf(outcome.Problem!.Code), outcome.Problem, QueryJson.Default.QueryProblem));
    }

    private static int StatusOf(string code) => code switch
    {
        "Refused" or "SyntaxError" or "Invalid" or "AlreadyExists" or "ConfigError" or "ProtocolError" => StatusCodes.Status400BadRequest,
        "Unauthorized" => StatusCodes.Status403Forbidden,
        "BadCredentials" => StatusCodes.Status401Unauthorized,
        "Unreadable" => StatusCodes.Status502BadGateway,
        _ => StatusCodes.Status503ServiceUnavailable,
    };

    private static Task RefuseAsync(HttpContext context, int status, string reason) =>
        ApiAnswer.WriteAsync(context, status, new QueryProblem("Refused", reason), QueryJson.Default.QueryProblem);

    private static JsonObject DescribeBody()
    {
        var body = OpenApiParts.Answer(
            $"The statement has at most {QueryLimits.StatementLengthMax} characters. The rest is optional: consistency, "
            + "maxStaleness (the age that a read accepts, such as 2min), pageSize, and the pagingState of the previous page",
            QueryJson.Default.QueryRequest);
        body["content"]!["application/json"]!["example"] = new JsonObject { ["statement"] = "SELECT cluster_name, release_version FROM system.local", ["consistency"] = "ONE" };
        return body;
    }

    private static JsonObject Describe() => new()
    {
        ["operationId"] = "query",
        ["summary"] = "Runs a CQL statement, and returns the result and what each replica answered",
        ["security"] = OpenApiParts.NeedsPageToken(),
        ["requestBody"] = DescribeBody(),
        ["responses"] = new JsonObject
        {
            ["200"] = OpenApiParts.Answer("The answer", QueryJson.Default.QueryAnswer),
            ["400"] = OpenApiParts.Answer("The request or the statement is not valid", QueryJson.Default.QueryProblem),
            ["401"] = OpenApiParts.Answer("The role's password has changed, or the role was dropped", QueryJson.Default.QueryProblem),
            ["403"] = OpenApiParts.Answer("The page token is missing or wrong, or the role may not do this", QueryJson.Default.QueryProblem),
            ["413"] = OpenApiParts.Answer("The request is too large", QueryJson.Default.QueryProblem),
            ["502"] = OpenApiParts.Answer("The console cannot read the node's answer", QueryJson.Default.QueryProblem),
            ["503"] = OpenApiParts.Answer("The cluster could not do it, or no node answers", QueryJson.Default.QueryProblem),
        },
    };
}
