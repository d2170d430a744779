namespace Coterie.Tools.Csv;

/// <summary>
/// Collects the evidence for and against backslash escapes in a file. Each property is the number of the first line with one kind of
/// evidence, or null if there is none.
/// </summary>
internal sealed class BackslashEvidence(CsvDialect dialect)
{
    private long? _twice;
    private bool _isOnce;

    /// <summary>The first line with an escape that other tools write. An unquoted path such as <c>\\host\a</c> has none.</summary>
    public long? Escape { get; private set; }

    /// <summary>The first line with a quote that those tools would have escaped, or with malformed quotes.</summary>
    public long? Violation { get; private set; }

    /// <summary>The first line with a backslash before a character that needs no escape.</summary>
    public long? Stray { get; private set; }

    /// <summary>
    /// The first line that still has an escape after unescaping, and so may be escaped twice. Null if any line shows that the file is
    /// escaped only once.
    /// </summary>
    public long? Twice => _isOnce || (Violation ?? Stray) is not null ? null : _twice;

    /// <param name="record">Its current record was read with a backslash as the escape.</param>
    public void Add(CsvReader record)
    {
        if (record.Problem is not null)
        {
            Violation ??= record.Line;
        }

        for (var field = 0; field < record.FieldCount; field++)
        {
            var raw = record.RawField(field, out var isQuoted);
            if (dialect.IsNullMarker(raw, isQuoted))
            {
                continue;
            }

            AddRaw(raw, isQuoted, record.Line);

            // The versions of cqlsh that escape twice quote a field only if it contains the delimiter.
            _isOnce |= isQuoted && !raw.Contains(dialect.Delimiter);
            if (!_isOnce)
            {
                AddUnescaped(record.Field(field, out _), record.Line);
            }
        }
    }

    private void AddRaw(ReadOnlySpan<byte> text, bool isQuoted, long line)
    {
        var (hasEscape, hasStray) = (false, false);
        while (text.IndexOfAny(CsvDialect.Backslash, dialect.Quote) is var at and >= 0)
        {
            var (isBackslash, next) = (text[at] == CsvDialect.Backslash, at + 1 < text.Length ? text[at + 1] : (byte)'\n');

            // cqlsh quotes each field that has such an escape, so an unquoted C:\new\table is not from cqlsh.
            var isControl = isQuoted && ControlEscape.Read(text[at..]) is not null;
            _isOnce |= isControl;
            if (isBackslash && (isControl || next is CsvDialect.Backslash or (byte)'\'' || next == dialect.Quote))
            {
                hasEscape = true;
            }
            else if (isBackslash)
            {
                hasStray = true;
                Stray ??= next != dialect.Delimiter && next is not ((byte)'\n' or (byte)'\r') ? line : null;
            }
            else
            {
                Violation ??= line;
            }

            text = text[Math.Min(at + (isBackslash ? 2 : 1), text.Length)..];
        }

        Escape ??= hasEscape && (isQuoted || !hasStray) ? line : null;
    }

    private void AddUnescaped(ReadOnlySpan<byte> text, long line)
    {
        while (text.IndexOf(CsvDialect.Backslash) is var at and >= 0)
        {
            _twice ??= line;
            _isOnce |= !text[at..].StartsWith(@"\\"u8) && ControlEscape.Read(text[at..]) is null;
            text = text[Math.Min(at + 2, text.Length)..];
        }
    }
}
