namespace Coterie.Tools.Csv;

/// <summary>The special characters of a CSV file, all ASCII.</summary>
/// <param name="Escape">
/// The character that makes the next one literal. If it equals the quote, the only escape is a doubled quote inside quotes (RFC 4180), and
/// a backslash is an ordinary character.
/// </param>
public readonly record struct CsvDialect(byte Delimiter, byte Quote, byte Escape)
{
    public static CsvDialect Standard { get; } = new((byte)',', (byte)'"', (byte)'"');

    /// <summary>The delimiters that can be detected, in order of preference.</summary>
    internal static ReadOnlySpan<byte> Delimiters => ",\t;|"u8;

    public bool HasEscape => Escape != Quote;
}
