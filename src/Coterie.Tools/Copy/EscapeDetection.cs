using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>
/// Decides whether a file's backslashes are escapes, as cqlsh and DSBulk write them, or text, as in RFC 4180. They are escapes only if the
/// whole file is valid that way and invalid the other way. COPY TO writes valid RFC 4180, so its backslashes are always text.
/// </summary>
/// <param name="file">Must be seekable. It is read from its start, and its position is then restored.</param>
internal sealed class EscapeDetection(Stream file, ImportOptions options)
{
    /// <summary>Returns the escape character. Reports a detected backslash, and warns if the file is ambiguous.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public async Task<byte> FindAsync(byte delimiter, CancellationToken cancellationToken)
    {
        var standard = options.DialectWith(delimiter) with { Escape = options.Quote, IsEscapedTwice = false };
        var escaped = standard with { Escape = CsvDialect.Backslash };
        var evidence = new BackslashEvidence(escaped);
        await FirstLineAsync(escaped, CompletesEvidence, cancellationToken);
        if (evidence.Escape is not { } first || delimiter == CsvDialect.Backslash)
        {
            return standard.Escape;
        }

        var notStandard = await FirstLineAsync(standard, BreaksStandard, cancellationToken);
        switch (notStandard, evidence.Violation)
        {
            case (not null, null):
                options.Report($@"line {notStandard} has a quote after a backslash, so the file is read with ESCAPE = '\'");
                return escaped.Escape;
            case (not null, not null) or (null, null):
                var twice = evidence.Twice is null ? "" : " (or ESCAPETWICE = true, for cqlsh on Python 3.10 or later)";
                options.Report(
                    $"warning: line {first} has a backslash that may be an escape, but backslashes are imported as they are. "
                    + $@"If cqlsh or DSBulk wrote the file, use ESCAPE = '\'{twice}. "
                    + $"If not, ESCAPE = {Model.Schema.CqlText.Text($"{(char)options.Quote}")} turns this warning off");
                break;
        }

        return standard.Escape;

        bool CompletesEvidence(CsvReader record)
        {
            evidence.Add(record);
            return evidence is { Escape: not null, Violation: not null };
        }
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

    private async Task<long?> FirstLineAsync(CsvDialect dialect, Func<CsvReader, bool> isWanted, CancellationToken cancellationToken)
    {
        var position = file.Position;
        file.Position = 0;
        var reader = new CsvReader(await CsvEncoding.AsUtf8Async(file, options.Encoding, cancellationToken), dialect);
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
