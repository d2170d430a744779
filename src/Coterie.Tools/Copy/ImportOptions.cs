using System.Text;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>How a file is read. What is null is found out from its beginning.</summary>
public sealed record ImportOptions
{
    /// <summary>Null: all of the table, or those that the header names.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    public byte? Delimiter { get; init; }

    public byte Quote { get; init; } = CsvDialect.Standard.Quote;

    public byte Escape { get; init; } = CsvDialect.Standard.Escape;

    public Encoding? Encoding { get; init; }

    public bool? HasHeader { get; init; }

    public char? DecimalSeparator { get; init; }

    /// <summary>All but the decimal separator.</summary>
    public ValueFormat Values { get; init; } = new();

    public string Null { get; init; } = "";

    public EmptyCell Empty { get; init; }

    /// <summary>Columns of the file that are not taken.</summary>
    public IReadOnlySet<string> SkippedColumns { get; init; } = new HashSet<string>();

    public long SkippedRows { get; init; }

    public long RowsMax { get; init; } = long.MaxValue;

    /// <summary>Seconds; null: as the table has it.</summary>
    public int? TimeToLive { get; init; }

    /// <summary>After more rows than this have been refused, the rest is left.</summary>
    public long RefusedMax { get; init; } = long.MaxValue;

    /// <summary>How often a row is sent to a cluster that is overloaded or not there.</summary>
    public int AttemptsMax { get; init; } = 10;

    /// <summary>Rows that are sent and not answered.</summary>
    public int InFlightMax { get; init; } = 2_048;

    /// <summary>Gets a line for the user about what was detected or skipped.</summary>
    public Action<string> Report { get; init; } = static _ => { };

    /// <summary>Whether a field with this name in the header is left out.</summary>
    internal bool Skips(string name) => name == FileLayout.ReasonColumn || SkippedColumns.Contains(name);
}
