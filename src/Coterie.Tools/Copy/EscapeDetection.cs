using System.Text;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>
/// Decides whether a file's backslashes are escapes, as cqlsh and DSBulk write them, or text, as in RFC 4180. A file that could be either
/// is refused, unless it has exactly the form that COPY TO writes.
/// </summary>
/// <param name="file">Must be seekable. It is read from its start, and its position is then restored.</param>
internal sealed class EscapeDetection(Stream file, CopyTable table, ImportOptions options)
{
    /// <summary>Returns the escape character, and reports a detected backslash.</summary>
    /// <exception cref="FormatException">The file is ambiguous.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public byte Find(byte delimiter, CancellationToken cancellationToken)
    {
        var standard = options.DialectWith(delimiter) with { Escape = options.Quote, IsEscapedTwice = false };
        var escaped = standard with { Escape = CsvDialect.Backslash };
        var evidence = new BackslashEvidence(escaped);
        FirstLine(escaped, CompletesEvidence, cancellationToken);
        if (evidence.Escape is not { } first || delimiter == CsvDialect.Backslash)
        {
            return standard.Escape;
        }

        var notStandard = FirstLine(standard, BreaksStandard, cancellationToken);
        if (notStandard is null && (evidence.Violation is not null
            || FirstLine(standard, record => !IsAsExported(record, standard), cancellationToken) is null))
        {
            return standard.Escape;
        }

        if (notStandard is null || (evidence.Violation ?? evidence.Stray) is not null)
        {
            var twice = evidence.Twice is null ? "" : " (or ESCAPETWICE = true, for cqlsh on Python 3.10 or later)";
            throw Ambiguous(
                $@"line {first} has a backslash that may be an escape or text. If cqlsh or DSBulk wrote the file, use ESCAPE = '\'{twice}. "
                + $"To keep all backslashes, use ESCAPE = {Model.Schema.CqlText.Text($"{(char)options.Quote}")}");
        }

        if (options.IsEscapedTwice is null && evidence.Twice is { } line)
        {
            throw Ambiguous($"line {line} may be escaped twice. If cqlsh wrote the file on Python 3.10 or later, use ESCAPETWICE = true, "
                + "and otherwise ESCAPETWICE = false");
        }

        options.Report($@"line {notStandard} has a quote after a backslash, so the file is read with ESCAPE = '\'");
        return escaped.Escape;

        bool CompletesEvidence(CsvReader record)
        {
            evidence.Add(record);
            return evidence is { Escape: not null, Violation: not null };
        }

        static FormatException Ambiguous(string why) => new($"{why}. No row from the first backslash on was imported");
    }

    /// <summary>Warns of backslashes that an import with backslash escapes may have misread.</summary>
    public void Review(BackslashEvidence imported)
    {
        if (imported.Stray is { } stray)
        {
            options.Report($@"warning: line {stray} has a single backslash that may be text, but ESCAPE = '\' does not keep it");
        }

        if (options.IsEscapedTwice is null && imported.Twice is { } twice)
        {
            options.Report(
                $"warning: line {twice} may be escaped twice, but was unescaped once. If cqlsh wrote the file on Python 3.10 or later, "
                + "use ESCAPETWICE = true. If not, ESCAPETWICE = false turns this warning off");
        }
    }

    private bool BreaksStandard(CsvReader record)
    {
        for (var field = 0; field < record.FieldCount; field++)
        {
            if (record.RawField(field, out var isQuoted).Contains(options.Quote) && !isQuoted)
            {
                return true;
            }
        }

        return record.Problem is not null;
    }

    /// <summary>Whether COPY TO would write the record so. cqlsh ends its lines with CR LF, and other tools quote more or less.</summary>
    private bool IsAsExported(CsvReader record, CsvDialect dialect)
    {
        for (var field = 0; field < record.FieldCount; field++)
        {
            var text = record.Field(field, out var isQuoted);
            if (isQuoted != CsvWriter.NeedsQuotes(text, dialect) && !(isQuoted && MayBeQuoted(Encoding.UTF8.GetString(text))))
            {
                return false;
            }
        }

        return !record.EndsWithCarriageReturn;

        bool MayBeQuoted(string text) => text.Length == 0 || text == options.Null || table.IsKeyCalled(text);
    }

    private long? FirstLine(CsvDialect dialect, Func<CsvReader, bool> isWanted, CancellationToken cancellationToken)
    {
        var position = file.Position;
        file.Position = 0;
        using var text = CsvEncoding.Open(file, options.Encoding);
        var reader = new CsvReader(text, dialect);
        long? line = null;
        while (line is null && reader.TryRead())
        {
            cancellationToken.ThrowIfCancellationRequested();
            line = isWanted(reader) ? reader.Line : null;
        }

        file.Position = position;
        return line;
    }
}
