using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using Microsoft.OpenApi;

namespace Coterie.WebConsole.Tests.Http;

/// <summary>Validates <c>/api/openapi.json</c>, and checks responses against its schemas.</summary>
internal sealed class ApiDocument
{
    private readonly JsonNode _paths;
    private readonly JsonNode _types;

    public ApiDocument(string text)
    {
        // A dangling reference is only a warning, so warnings fail too.
        var read = OpenApiDocument.Parse(text, OpenApiConstants.Json).Diagnostic!;
        Assert.Empty(read.Errors.Concat(read.Warnings).Select(static problem => problem.ToString()));

        // Each schema is evaluated standalone, with the types embedded as $defs.
        var document = JsonNode.Parse(text.Replace("#/components/schemas/", "#/$defs/", StringComparison.Ordinal))!;
        _paths = document["paths"]!;
        _types = document["components"]!["schemas"]!;
    }

    /// <summary>The paths that support GET.</summary>
    public IEnumerable<string> Readable => _paths.AsObject().Where(static path => path.Value!["get"] is not null).Select(static path => path.Key);

    /// <summary>The property names of a response's schema.</summary>
    public IEnumerable<string> PropertiesOf(string method, string path, int status) => TypeOf(method, path, status)["properties"]!.AsObject().Select(static one => one.Key);

    public void AssertDescribes(string method, string path, int status, string answer)
    {
        var template = _paths.AsObject().Select(static one => one.Key).FirstOrDefault(one => one == path) ?? _paths.AsObject().Select(static one => one.Key).First(one => Fits(one, path));
        var schema = SchemaOf(method, template, status)?.DeepClone().AsObject();
        Assert.True(schema is not null, $"{method} {path} answers with {status}, of which the document says nothing: {answer}");
        schema["$defs"] = _types.DeepClone();
        using var given = JsonDocument.Parse(answer);
        var result = JsonSchema.FromText(schema.ToJsonString()).Evaluate(given.RootElement, new EvaluationOptions { OutputFormat = OutputFormat.List });
        Assert.True(result.IsValid, $"{method} {path} answers with what its schema forbids: {Problems(result)} in {answer}");
    }

    private static string Problems(EvaluationResults result) => string.Join("; ", (result.Details ?? [])
        .Where(static one => one.Errors is not null)
        .SelectMany(static one => one.Errors!.Select(error => $"{one.InstanceLocation}: {error.Value}")));

    private static bool Fits(string template, string path)
    {
        var (expected, given) = (template.Split('/'), path.Split('/'));
        return expected.Length == given.Length && expected.Zip(given).All(static pair => pair.First.StartsWith('{') || pair.First == pair.Second);
    }

    private JsonNode TypeOf(string method, string path, int status) => _types[((string)SchemaOf(method, path, status)!["$ref"]!).Split('/')[^1]]!;

    private JsonNode? SchemaOf(string method, string path, int status) =>
        _paths[path]?[method.ToLowerInvariant()]?["responses"]?[$"{status}"]?["content"]?["application/json"]?["schema"];
}
