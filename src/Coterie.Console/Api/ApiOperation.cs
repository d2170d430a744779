namespace Coterie.WebConsole.Api;

/// <summary>One method of one path, as the OpenAPI document describes it.</summary>
internal sealed record ApiOperation(
    string Id, string Method, string Path, string Summary, IReadOnlyList<ApiParameter> Parameters, IReadOnlyList<(string Status, string Meaning)> Answers)
{
    /// <summary>Whether the operation can modify state, and so requires a page token or a role's credentials.</summary>
    public bool Writes { get; init; }

    /// <summary>Null if the operation takes no body.</summary>
    public (string Description, string Example)? Body { get; init; }

    /// <summary>The path segment after <c>/api</c>, capitalized for use as a heading.</summary>
    public string Group => string.Concat(Path.Split('/')[2].Select(static (letter, at) => at == 0 ? char.ToUpperInvariant(letter) : letter));
}

/// <param name="Words">The allowed values; empty if any text is allowed.</param>
internal sealed record ApiParameter(string Name, bool IsInPath, bool IsRequired, string Description, string? Example, IReadOnlyList<string> Words);
