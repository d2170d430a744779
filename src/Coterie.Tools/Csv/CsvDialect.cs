using System.Text;

namespace Coterie.Tools.Csv;

/// <summary>The special characters of a CSV file, all ASCII.</summary>
/// <param name="Escape">
/// The character that makes the next one literal. If it equals the quote, the only escape is a doubled quote inside quotes (RFC 4180), and
/// a backslash is an ordinary character.
/// </param>
public readonly record struct CsvDialect(byte Delimiter, byte Quote, byte Escape)
{
    public const byte Backslash = (byte)'\\';

    public static CsvDialect Standard { get; } = new((byte)',', (byte)'"', (byte)'"');

    /// <summary>The delimiters that can be detected, in order of preference.</summary>
    internal static ReadOnlySpan<byte> Delimiters => ",\t;|"u8;

    /// <summary>
    /// Whether the text was escaped before it was written as CSV. cqlsh escapes backslashes and control characters itself, and from
    /// Python 3.10 on, its CSV writer escapes the resulting backslashes again.
    /// </summary>
    public bool IsEscapedTwice { get; init; }

    public bool HasEscape => Escape != Quote;

    /// <summary>An unquoted field, such as <c>\N</c>, whose backslash is never an escape.</summary>
    internal string? NullMarker { get; init; }

    internal bool IsNullMarker(ReadOnlySpan<byte> raw, bool isQuoted) => !isQuoted && NullMarker is { } marker && Ascii.Equals(raw, marker);
}
