using System.Text;
using Coterie.Model;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>How a file is written.</summary>
public sealed record ExportOptions
{
    /// <summary>Null: all of the table.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    public CsvDialect Dialect { get; init; } = CsvDialect.Standard;

    public Encoding? Encoding { get; init; }

    public bool HasHeader { get; init; }

    public ValueFormat Values { get; init; } = new();

    public string Null { get; init; } = "";

    public int PageRows { get; init; } = 1_000;

    public long RowsMax { get; init; } = long.MaxValue;

    /// <summary>Of the tokens after this one.</summary>
    public long FirstToken { get; init; } = long.MinValue;

    /// <summary>Up to this one, and with it.</summary>
    public long LastToken { get; init; } = long.MaxValue;

    /// <summary>How often a page is asked for.</summary>
    public int AttemptsMax { get; init; } = 10;

    internal int PageRowsAllowed => Math.Clamp(PageRows, 1, Limits.PageRowsMax);
}
