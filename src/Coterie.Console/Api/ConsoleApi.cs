using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.WebConsole.Http;
using Coterie.WebConsole.Lab;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Api;

/// <summary>Maps all of <c>/api</c> and builds its OpenAPI document. Unknown paths get a 404 that lists the valid ones.</summary>
internal static class ConsoleApi
{
    private const string Document = "/api/openapi.json";

    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    /// <param name="lab">Null if there is no lab.</param>
    public static void Map(IEndpointRouteBuilder routes, ILabService? lab)
    {
        var paths = new JsonObject();
        QuorumApi.Map(routes, paths);
        TrialApi.Map(routes, paths);
        ClusterApi.Map(routes, paths);
        RepairApi.Map(routes, paths, hasLab: lab is not null);
        QueryApi.Map(routes, paths);
        SchemaApi.Map(routes, paths);
        MetricsApi.Map(routes, paths);
        if (lab is not null)
        {
            LabApi.Map(routes, paths, lab);
        }

        var here = $"Available paths: {string.Join(' ', paths.Select(static path => path.Key).Append(Document))}\n";
        var document = Describe(paths).ToJsonString(Readable);
        routes.ServiceProvider.GetRequiredService<ApiDescription>().Set(document);
        routes.MapGet(Document, context =>
        {
            context.Response.ContentType = ApiAnswer.Json;
            return context.Response.WriteAsync(document, context.RequestAborted);
        });
        MapOtherMethods(routes, Document, ["GET"]);
        foreach (var (path, operations) in paths)
        {
            MapOtherMethods(routes, path, [.. operations!.AsObject().Select(static operation => operation.Key.ToUpperInvariant())]);
        }

        routes.Map("/api/{**anything}", context => RequestGuard.RefuseAsync(context, StatusCodes.Status404NotFound, here));
    }

    /// <summary>Answers 405 for the methods that the path does not support.</summary>
    private static void MapOtherMethods(IEndpointRouteBuilder routes, string path, string[] methods)
    {
        var allowed = string.Join(", ", methods);
        routes.Map(path, context =>
        {
            context.Response.Headers.Allow = allowed;
            return RequestGuard.RefuseAsync(context, StatusCodes.Status405MethodNotAllowed, $"Allowed methods: {allowed}\n");
        });
    }

    private static JsonObject Describe(JsonObject paths) => new()
    {
        ["openapi"] = "3.1.0",
        ["info"] = new JsonObject
        {
            ["title"] = "Coterie console",
            ["version"] = typeof(ConsoleApi).Assembly.GetName().Version!.ToString(3),
            ["description"] = "The data behind the console's pages, for scripts and programs.",
        },
        ["components"] = new JsonObject { ["schemas"] = OpenApiSchemas.TakeFrom(paths), ["securitySchemes"] = OpenApiParts.SecuritySchemes() },
        ["paths"] = paths,
    };
}
