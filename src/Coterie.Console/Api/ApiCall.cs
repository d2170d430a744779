using Coterie.WebConsole.Http;

namespace Coterie.WebConsole.Api;

/// <summary>An API operation with the user's input. The curl command and the page's button are both built from it, so they send the same request.</summary>
internal sealed class ApiCall(ApiOperation operation)
{
    public ApiOperation Operation { get; } = operation;

    /// <summary>Values by parameter name; an empty string means not given.</summary>
    public Dictionary<string, string> Values { get; } = operation.Parameters.ToDictionary(static parameter => parameter.Name, static _ => "", StringComparer.Ordinal);

    /// <summary>Null if the operation takes no body.</summary>
    public string? Body { get; set; } = operation.Body?.Example;

    public IReadOnlyList<string> Missing => [.. Operation.Parameters.Where(parameter => parameter.IsRequired && Values[parameter.Name].Length == 0).Select(static parameter => parameter.Name)];

    /// <summary>The path and query. A missing required value appears as its name in capitals.</summary>
    public string Address
    {
        get
        {
            var path = Operation.Parameters.Where(static parameter => parameter.IsInPath)
                .Aggregate(Operation.Path, (filled, parameter) => filled.Replace($"{{{parameter.Name}}}", Escaped(parameter), StringComparison.Ordinal));
            var query = string.Join('&', Operation.Parameters
                .Where(parameter => !parameter.IsInPath && (parameter.IsRequired || Values[parameter.Name].Length > 0))
                .Select(parameter => $"{parameter.Name}={Escaped(parameter)}"));
            return query.Length == 0 ? path : $"{path}?{query}";
        }
    }

    /// <summary>Returns a ready-to-run curl command for a POSIX shell, preceded by a line that fetches the token if needed.</summary>
    /// <param name="origin">Scheme, host and port of the console.</param>
    /// <param name="role">The user's role, whose password curl prompts for; null if authentication is off.</param>
    public string Curl(string origin, string? role)
    {
        var needsToken = Operation.Writes && role is null;
        string?[] words =
        [
            "curl",
            role is null ? null : $"--user {Quoted(role)}",
            Operation.Method == "GET" ? null : $"-X {Operation.Method}",
            needsToken ? $"-H \"{PageToken.Header}: $token\"" : null,
            Quoted(origin + Address),
            Body is null ? null : $"-H 'Content-Type: application/json' --data-raw {Quoted(Body)}",
        ];
        var line = string.Join(' ', words.OfType<string>());

        // Not the root, which a node's own console redirects.
        var token = $"curl -s {Quoted(origin + "/query")} | grep -o '{PageToken.MetaName}\" content=\"[^\"]*' | cut -d'\"' -f3";
        return needsToken ? $"token=$({token})\n{line}" : line;
    }

    private static string Quoted(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private string Escaped(ApiParameter parameter) =>
        Values[parameter.Name] is { Length: > 0 } value ? Uri.EscapeDataString(value).Replace("%2C", ",", StringComparison.Ordinal) : parameter.Name.ToUpperInvariant();
}
