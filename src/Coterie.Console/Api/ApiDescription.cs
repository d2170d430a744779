using System.Text.Json;
using System.Text.Json.Nodes;

namespace Coterie.WebConsole.Api;

/// <summary>Parses the OpenAPI document for the API page, so that the page and programs share one source.</summary>
internal sealed class ApiDescription
{
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    private Lazy<IReadOnlyList<ApiOperation>> _operations = new([]);

    public IReadOnlyList<ApiOperation> Operations => _operations.Value;

    /// <summary>Called once, when the routes are mapped. The document is read when the page is first opened.</summary>
    public void Set(string document) => _operations = new(() => Read(document));

    private static List<ApiOperation> Read(string document) =>
    [
        .. from path in JsonNode.Parse(document)!["paths"]!.AsObject()
           from method in path.Value!.AsObject()
           select OperationOf(path.Key, method.Key, method.Value!),
    ];

    private static ApiOperation OperationOf(string path, string method, JsonNode operation) => new(
        (string)operation["operationId"]!,
        method.ToUpperInvariant(),
        path,
        (string)operation["summary"]!,
        [.. (operation["parameters"]?.AsArray() ?? []).Select(static parameter => ParameterOf(parameter!))],
        [.. operation["responses"]!.AsObject().Select(static response => (response.Key, (string)response.Value!["description"]!)).Order()])
    {
        Writes = operation["security"] is not null,
        Body = operation["requestBody"] is { } body ? ((string)body["description"]!, body["content"]!["application/json"]!["example"]?.ToJsonString(Readable) ?? "{}") : null,
    };

    private static ApiParameter ParameterOf(JsonNode parameter) => new(
        (string)parameter["name"]!,
        (string?)parameter["in"] == "path",
        (bool)parameter["required"]!,
        (string?)parameter["description"] ?? "",
        (string?)parameter["example"],
        [.. (parameter["schema"]!["enum"]?.AsArray() ?? []).Select(static word => (string)word!)]);
}
