using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Coterie.WebConsole.Http;

namespace Coterie.WebConsole.Api;

/// <summary>Building blocks with which the API endpoints describe themselves in OpenAPI 3.1.</summary>
internal static class OpenApiParts
{
    private const string PageTokenScheme = "pageToken";
    private const string RoleScheme = "role";

    /// <param name="place">"query" or "path".</param>
    /// <param name="words">The allowed values; empty if any text is allowed.</param>
    public static JsonObject Parameter(string name, string place, bool required, string description, params string[] words)
    {
        var schema = new JsonObject { ["type"] = "string" };
        if (words.Length > 0)
        {
            schema["enum"] = new JsonArray([.. words.Select(static word => JsonValue.Create(word))]);
        }

        return new JsonObject { ["name"] = name, ["in"] = place, ["required"] = required, ["description"] = description, ["schema"] = schema };
    }

    /// <summary>The two ways to authorize a change: a page token or, if the cluster has roles, a name and password.</summary>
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

    /// <summary>The security requirement of an operation that needs a page token or a role's credentials.</summary>
    public static JsonArray NeedsPageToken() => [new JsonObject { [PageTokenScheme] = new JsonArray() }, new JsonObject { [RoleScheme] = new JsonArray() }];

    /// <summary>Describes a JSON response or request body.</summary>
    public static JsonObject Answer(string description, JsonTypeInfo type) => new()
    {
        ["description"] = description,
        ["content"] = new JsonObject
        {
            ["application/json"] = new JsonObject { ["schema"] = OpenApiSchemas.Of(type) },
        },
    };
}
