using System.Text;
using Coterie.Model;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>The options of a CSV export (COPY TO).</summary>
public sealed record ExportOptions
{
    /// <summary>The columns to export, or null for all.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    public CsvDialect Dialect { get; init; } = CsvDialect.Standard;

    public Encoding? Encoding { get; init; }

    public bool HasHeader { get; init; }

    public ValueFormat Values { get; init; } = new();

    public string Null { get; init; } = "";

    public int PageRows { get; init; } = 1_000;

    public long RowsMax { get; init; } = long.MaxValue;

    /// <summary>The most rows in one file. Further rows go into further files.</summary>
    public long FileRowsMax { get; init; } = long.MaxValue;

    /// <summary>The exclusive start of the token range to export.</summary>
    public long FirstToken { get; init; } = long.MinValue;

    /// <summary>The inclusive end of the token range to export.</summary>
    public long LastToken { get; init; } = long.MaxValue;

    /// <summary>The maximum number of attempts to read one page.</summary>
    public int AttemptsMax { get; init; } = 10;

    internal int PageRowsAllowed => Math.Clamp(PageRows, 1, Limits.PageRowsMax);
}
