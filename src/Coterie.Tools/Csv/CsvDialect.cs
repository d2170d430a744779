namespace Coterie.Tools.Csv;

/// <summary>The characters with a meaning, all of them ASCII.</summary>
/// <param name="Escape">What makes the character after it a plain one. As the quote itself: only a quote inside quotes is escaped, by being doubled (RFC 4180), and a backslash is a letter.</param>
public readonly record struct CsvDialect(byte Delimiter, byte Quote, byte Escape)
{
    public static CsvDialect Standard { get; } = new((byte)',', (byte)'"', (byte)'"');

    /// <summary>Those that are detected, in the order of preference.</summary>
    internal static ReadOnlySpan<byte> Delimiters => ",\t;|"u8;

    public bool HasEscape => Escape != Quote;
}
