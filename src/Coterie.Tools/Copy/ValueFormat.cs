namespace Coterie.Tools.Copy;

/// <summary>The formatting of numbers, booleans and dates, which varies between CSV files.</summary>
public sealed record ValueFormat
{
    public char DecimalSeparator { get; init; } = '.';

    /// <summary>True if the file might use points as thousands separators. A number such as <c>1.250</c> is then rejected as ambiguous.</summary>
    public bool IsPointAmbiguous { get; init; }

    /// <summary>Null if numbers have no thousands separators.</summary>
    public char? ThousandsSeparator { get; init; }

    public string True { get; init; } = "true";

    public string False { get; init; } = "false";

    /// <summary>The DATETIMEFORMAT pattern. If null, ISO 8601 and other unambiguous forms are accepted.</summary>
    public DateTimePattern? DateTime { get; init; }

    /// <summary>True if text that a spreadsheet would treat as a formula is prefixed with an apostrophe.</summary>
    public bool EscapesFormulas { get; init; } = true;
}
