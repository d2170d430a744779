namespace Coterie.WebConsole.Api;

/// <summary>One method of one path, as the OpenAPI document describes it.</summary>
internal sealed record ApiOperation(
    string Id, string Method, string Path, string Summary, IReadOnlyList<ApiParameter> Parameters, IReadOnlyList<(string Status, string Meaning)> Answers)
{
    /// <summary>It can change something, so it takes the token of a page or a role.</summary>
    public bool Writes { get; init; }

    /// <summary>Null: it takes none.</summary>
    public (string Description, string Example)? Body { get; init; }

    /// <summary>The word after <c>/api</c>, as a heading.</summary>
    public string Group => string.Concat(Path.Split('/')[2].Select(static (letter, at) => at == 0 ? char.ToUpperInvariant(letter) : letter));
}

/// <param name="Words">All that it may be; none: any text.</param>
internal sealed record ApiParameter(string Name, bool IsInPath, bool IsRequired, string Description, string? Example, IReadOnlyList<string> Words);
