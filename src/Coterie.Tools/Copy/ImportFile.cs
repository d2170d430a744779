using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>Reads the data records of one file, in the detected layout.</summary>
/// <remarks>
/// Detecting the escape takes extra passes over the file. Records without a backslash are the same with either escape, so those passes
/// wait for the first backslash, and most files are read once.
/// </remarks>
internal sealed class ImportFile(CsvReader reader, FileLayout layout, EscapeDetection escapes, ImportOptions options)
{
    private readonly BackslashEvidence _imported = new(layout.Dialect);
    private bool _isEscapeKnown = options.Escape is not null;
    private bool _warnsOfEndMark = options.WarnsOfEndMark;
    private int _recordsBefore = layout.RecordsBefore;

    /// <summary>The file's layout. Its escape character can change once, when the first backslash is read.</summary>
    public FileLayout Layout { get; private set; } = layout;

    /// <summary>The escape character. Null if none was given, and none has had to be detected so far.</summary>
    public byte? Escape => _isEscapeKnown ? Layout.Dialect.Escape : null;

    public CsvReader Record => reader;

    /// <exception cref="FormatException">The file does not fit the table.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static ImportFile Open(
        Stream file, CopyTable table, IReadOnlyDictionary<string, WireType> types, ImportOptions options,
        CancellationToken cancellationToken)
    {
        var text = CsvEncoding.Open(file, options.Encoding);
        var reader = new CsvReader(text, options.DialectWith(options.Delimiter ?? CsvDialect.Standard.Delimiter));
        var (sample, escapes) = (reader.Peek(), new EscapeDetection(file, table, options));
        if (options.Escape is null && sample.Span.Contains(CsvDialect.Backslash))
        {
            // The escape and the delimiter depend on each other, so take the delimiter that fits best with either escape.
            var (delimiter, _) = new[] { options.Quote, CsvDialect.Backslash }
                .Select(escape => new LayoutDetection(table, types, options with { Escape = escape }).FindDelimiter(sample))
                .MaxBy(static found => found.Fit);
            options = options with { Escape = escapes.Find(delimiter, cancellationToken) };
        }

        var layout = new LayoutDetection(table, types, options).Find(sample);
        reader.Use(layout.Dialect);
        return new ImportFile(reader, layout, escapes, options);
    }

    /// <summary>Advances to the next record after the titles and the header. Returns false at the end of the file.</summary>
    /// <exception cref="FormatException">Its backslashes are ambiguous.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public bool TryRead(CancellationToken cancellationToken)
    {
        while (reader.TryRead())
        {
            if (_warnsOfEndMark && reader.Raw.Trim(" \t"u8).SequenceEqual(@"\."u8))
            {
                _warnsOfEndMark = false;
                options.Report($@"warning: line {reader.Line} is \., where cqlsh would stop. It is read as a row, as are any later lines");
            }

            // Detect the escape at the first backslash, or at a malformed record. Such a record is cut off after its first line, and may
            // have a backslash in a later one.
            if (!_isEscapeKnown && (reader.Problem is not null || reader.Raw.Contains(CsvDialect.Backslash)))
            {
                var escape = escapes.Find(Layout.Dialect.Delimiter, cancellationToken);
                Layout = Layout with { Dialect = Layout.Dialect with { Escape = escape } };
                _isEscapeKnown = true;
                reader.Unread();
                reader.Use(Layout.Dialect);
            }
            else if (_recordsBefore > 0)
            {
                _recordsBefore--;
            }
            else
            {
                if (Layout.Dialect.Escape == CsvDialect.Backslash)
                {
                    _imported.Add(reader);
                }

                return true;
            }
        }

        return false;
    }

    /// <inheritdoc cref="EscapeDetection.Review"/>
    public void ReviewEscapes() => escapes.Review(_imported);
}
