namespace Coterie.Tools.Copy;

/// <summary>How values are written in a file, as far as that differs from one to the next.</summary>
public sealed record ValueFormat
{
    public char DecimalSeparator { get; init; } = '.';

    /// <summary>The file may have points between thousands, so <c>1.250</c> is refused.</summary>
    public bool IsPointAmbiguous { get; init; }

    /// <summary>Null: numbers have none.</summary>
    public char? ThousandsSeparator { get; init; }

    public string True { get; init; } = "true";

    public string False { get; init; } = "false";

    /// <summary>Null: ISO 8601, and what cannot be read in two ways.</summary>
    public DateTimePattern? DateTime { get; init; }

    /// <summary>Text that a spreadsheet would take for a formula has an apostrophe in front.</summary>
    public bool EscapesFormulas { get; init; }
}
