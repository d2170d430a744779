using System.Text;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>The options of a CSV import (COPY FROM). Format options that are null are detected from the start of the file.</summary>
public sealed record ImportOptions
{
    /// <summary>The columns to import. Null means those that the header names, or all if there is no header.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    public byte? Delimiter { get; init; }

    public byte Quote { get; init; } = CsvDialect.Standard.Quote;

    /// <summary>Null to choose between doubled quotes and backslashes, by the whole file.</summary>
    public byte? Escape { get; init; }

    /// <summary>See <see cref="CsvDialect.IsEscapedTwice"/>. Null is like false, unless the file looks so.</summary>
    public bool? IsEscapedTwice { get; init; }

    public Encoding? Encoding { get; init; }

    public bool? HasHeader { get; init; }

    public char? DecimalSeparator { get; init; }

    /// <summary>The format of values, except for the decimal separator, which has its own option.</summary>
    public ValueFormat Values { get; init; } = new();

    public string Null { get; init; } = "";

    public EmptyCell Empty { get; init; }

    /// <summary>True if a null keeps the value that a row has. By default it clears that value.</summary>
    public bool SkipsNulls { get; init; }

    /// <summary>The columns of the file that are not imported.</summary>
    public IReadOnlySet<string> SkippedColumns { get; init; } = new HashSet<string>();

    public long SkippedRows { get; init; }

    public long RowsMax { get; init; } = long.MaxValue;

    /// <summary>The TTL in seconds, or null for the table's default.</summary>
    public int? TimeToLive { get; init; }

    /// <summary>The import stops once more rows than this have been rejected.</summary>
    public long RefusedMax { get; init; } = long.MaxValue;

    /// <summary>The maximum number of attempts to send a row to an overloaded or unreachable cluster.</summary>
    public int AttemptsMax { get; init; } = 10;

    /// <summary>The maximum number of rows that await a response.</summary>
    public int InFlightMax { get; init; } = 2_048;

    /// <summary>Null for no limit.</summary>
    public long? RowsPerSecond { get; init; }

    /// <summary>Whether to warn of a line <c>\.</c>, at which cqlsh stops reading standard input.</summary>
    public bool WarnsOfEndMark { get; init; }

    /// <summary>Receives messages for the user about the detected format and skipped lines.</summary>
    public Action<string> Report { get; init; } = static _ => { };

    internal CsvDialect DialectWith(byte delimiter) => new(delimiter, Quote, Escape ?? Quote)
    {
        IsEscapedTwice = IsEscapedTwice == true,
        NullMarker = Null.Contains('\\', StringComparison.Ordinal) ? Null : null,
    };

    /// <summary>Whether a field with this name in the header is left out.</summary>
    internal bool Skips(string name) => name == FileLayout.ReasonColumn || SkippedColumns.Contains(name);
}
