using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Coterie.WebConsole.Http;

namespace Coterie.WebConsole.Api;

/// <summary>Pieces of which the parts of the API describe themselves in OpenAPI 3.1.</summary>
internal static class OpenApiParts
{
    private const string PageTokenScheme = "pageToken";
    private const string RoleScheme = "role";

    /// <param name="place">query or path.</param>
    /// <param name="words">All that it may be; none: any text.</param>
    public static JsonObject Parameter(string name, string place, bool required, string description, params string[] words)
    {
        var schema = new JsonObject { ["type"] = "string" };
        if (words.Length > 0)
        {
            schema["enum"] = new JsonArray([.. words.Select(static word => JsonValue.Create(word))]);
        }

        return new JsonObject { ["name"] = name, ["in"] = place, ["required"] = required, ["description"] = description, ["schema"] = schema };
    }

    /// <summary>The ways to prove that one may change something: the token of a page, or, where the cluster has roles, a name and a password.</summary>
    public static JsonObject SecuritySchemes() => new()
    {
        [PageTokenScheme] = new JsonObject
        {
            ["type"] = "apiKey",
            ["in"] = "header",
            ["name"] = PageToken.Header,
            ["description"] = $"The token in every console page's meta element '{PageToken.MetaName}'",
        },
        [RoleScheme] = new JsonObject
        {
            ["type"] = "http",
            ["scheme"] = "basic",
            ["description"] = "If the cluster requires a login, every route needs a cluster role, with the same permissions as in CQL",
        },
    };

    /// <summary>That an operation takes one of them.</summary>
    public static JsonArray NeedsPageToken() => [new JsonObject { [PageTokenScheme] = new JsonArray() }, new JsonObject { [RoleScheme] = new JsonArray() }];

    /// <summary>What is answered, or asked, in JSON.</summary>
    public static JsonObject Answer(string description, JsonTypeInfo type) => new()
    {
        ["description"] = description,
        ["content"] = new JsonObject
        {
            ["application/json"] = new JsonObject { ["schema"] = OpenApiSchemas.Of(type) },
        },
    };
}
