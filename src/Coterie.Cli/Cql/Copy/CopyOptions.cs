using System.Globalization;
using Coterie.Model;
using Coterie.Tools.Copy;
using Coterie.Tools.Csv;

namespace Coterie.Cli.Cql.Copy;

/// <summary>Parses the options of COPY, named as in cqlsh. Unsupported options are rejected, unless they only tune speed.</summary>
internal sealed class CopyOptions
{
    /// <summary>Tuning options of cqlsh. They are accepted and ignored, since they do not affect which data is copied.</summary>
    private static readonly string[] WithoutEffect = ["CHUNKSIZE", "MAXBATCHSIZE", "MINBATCHSIZE", "MAXREQUESTS", "NUMPROCESSES", "PAGETIMEOUT", "PREPAREDSTATEMENTS", "REPORTFREQUENCY"];

    private readonly Dictionary<string, string> _left;
    private readonly List<string> _known = [];

    private CopyOptions(CopyStatement statement) => _left = new(statement.Options);

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public static ImportOptions ForImport(CopyStatement statement)
    {
        var options = new CopyOptions(statement);
        var import = new ImportOptions
        {
            Columns = statement.Columns,
            Delimiter = options.Character("DELIMITER"),
            Quote = options.Character("QUOTE") ?? CsvDialect.Standard.Quote,
            Escape = options.Character("ESCAPE") ?? options.Character("QUOTE") ?? CsvDialect.Standard.Escape,
            Encoding = options.Take("ENCODING", CsvEncoding.Named),
            HasHeader = options.Take<bool?>("HEADER", Boolean),
            DecimalSeparator = options.Character("DECIMALSEP") is { } point ? (char)point : null,
            Values = options.Format() with { ThousandsSeparator = options.Character("THOUSANDSSEP") is { } thousands ? (char)thousands : null },
            Null = options.Take("NULL", static text => text) ?? "",
            Empty = options.Take("EMPTY", Empty),
            SkippedColumns = options.Take("SKIPCOLS", static text => text.Split(',').Select(static name => name.Trim()).ToHashSet()) ?? [],
            SkippedRows = options.Take<long?>("SKIPROWS", Number) ?? 0,
            RowsMax = options.Take<long?>("MAXROWS", NumberOrNone) ?? long.MaxValue,
            TimeToLive = options.Take<int?>("TTL", static text => checked((int)Number(text)!)),
            RefusedMax = Math.Min(options.Take<long?>("MAXPARSEERRORS", NumberOrNone) ?? long.MaxValue, options.Take<long?>("MAXINSERTERRORS", NumberOrNone) ?? long.MaxValue),
            AttemptsMax = (int)Math.Clamp(options.Take<long?>("MAXATTEMPTS", Number) ?? 10, 1, 1_000),
        };
        options.Take("ERRFILE", static text => text);
        options.CheckAllKnown("FROM");
        return import;
    }

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public static ExportOptions ForExport(CopyStatement statement)
    {
        var options = new CopyOptions(statement);
        var quote = options.Character("QUOTE") ?? CsvDialect.Standard.Quote;
        var export = new ExportOptions
        {
            Columns = statement.Columns,
            Dialect = new CsvDialect(options.Character("DELIMITER") ?? CsvDialect.Standard.Delimiter, quote, options.Character("ESCAPE") ?? quote),
            Encoding = options.Take("ENCODING", CsvEncoding.Named),
            HasHeader = options.Take<bool?>("HEADER", Boolean) ?? false,
            Values = options.Format() with { DecimalSeparator = (char)(options.Character("DECIMALSEP") ?? (byte)'.') },
            Null = options.Take("NULL", static text => text) ?? "",
            PageRows = (int)Math.Clamp(options.Take<long?>("PAGESIZE", Number) ?? 1_000, 1, Limits.PageRowsMax),
            RowsMax = options.Take<long?>("MAXROWS", NumberOrNone) ?? long.MaxValue,
            FirstToken = options.Take<long?>("BEGINTOKEN", Token) ?? long.MinValue,
            LastToken = options.Take<long?>("ENDTOKEN", Token) ?? long.MaxValue,
            AttemptsMax = (int)Math.Clamp(options.Take<long?>("MAXATTEMPTS", Number) ?? 10, 1, 1_000),
        };
        options.CheckAllKnown("TO");
        return export;
    }

    private static bool? Boolean(string text) => bool.TryParse(text, out var value) ? value : throw new FormatException("must be 'true' or 'false'");

    private static EmptyCell Empty(string text) => text.ToUpperInvariant() switch
    {
        "NULL" => EmptyCell.Null,
        "TEXT" => EmptyCell.Text,
        _ => throw new FormatException("must be 'null' or 'text'"),
    };

    private static long? Number(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw new FormatException("must be a number");

    private static long? NumberOrNone(string text) => text == "-1" ? null : Number(text);

    private static long? Token(string text) => long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var token) ? token : throw new FormatException("must be a token");

    private ValueFormat Format()
    {
        var words = Take("BOOLSTYLE", static text => text.Split(',') is { Length: 2 } both ? both : throw new FormatException("must be two words, such as 'yes,no'")) ?? ["True", "False"];
        return new ValueFormat
        {
            True = words[0].Trim(),
            False = words[1].Trim(),
            DateTime = Take("DATETIMEFORMAT", static text => new DateTimePattern(text)),
            EscapesFormulas = Take<bool?>("ESCAPEFORMULAS", Boolean) ?? false,
        };
    }

    /// <summary>Reads an option that is one ASCII character. Also accepts the cqlsh escapes <c>\t</c> and <c>\\</c>.</summary>
    private byte? Character(string name) => Take<byte?>(name, static text => text switch
    {
        @"\t" => (byte)'\t',
        @"\\" => (byte)'\\',
        [< (char)128 and not ('\n' or '\r') and var sign] => (byte)sign,
        _ => throw new FormatException("must be one character"),
    });

    private T? Take<T>(string name, Func<string, T> read)
    {
        _known.Add(name);
        try
        {
            return _left.TryGetValue(name, out var text) ? read(text) : default;
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            throw new FormatException($"{name}: {e.Message}", e);
        }
    }

    private void CheckAllKnown(string direction)
    {
        if (_left.Keys.Except(_known).Except(WithoutEffect).FirstOrDefault() is { } unknown)
        {
            throw new FormatException($"COPY {direction} has no option {Quoted.Of(unknown)}; the options are {string.Join(", ", _known.Distinct().Order(StringComparer.Ordinal))}");
        }
    }
}
