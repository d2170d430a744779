using System.Globalization;
using Coterie.Model;
using Coterie.Model.Schema;
using Coterie.Tools.Copy;
using Coterie.Tools.Csv;

namespace Coterie.Cli.Cql.Copy;

/// <summary>Parses the options of COPY, named as in cqlsh. Unsupported options are rejected, unless they only tune speed.</summary>
internal sealed class CopyOptions
{
    /// <summary>Tuning options of cqlsh. They do not affect which data is copied, so they are ignored where nothing reads them.</summary>
    private static readonly string[] WithoutEffect =
    [
        "CHILDTIMEOUT", "CHUNKSIZE", "INGESTRATE", "MAXBACKOFFATTEMPTS", "MAXBATCHSIZE", "MAXINFLIGHTMESSAGES", "MAXPENDINGCHUNKS",
        "MAXREQUESTS", "MINBATCHSIZE", "NUMPROCESSES", "PAGESIZE", "PAGETIMEOUT", "PREPAREDSTATEMENTS", "RATEFILE", "REPORTFREQUENCY",
        "REQUESTTIMEOUT",
    ];

    /// <summary>Options for which the empty string, cqlsh's default, is the same as leaving them out.</summary>
    private static readonly string[] EmptyByDefault = ["BEGINTOKEN", "CONFIGFILE", "ENDTOKEN", "THOUSANDSSEP"];

    /// <summary>The options that also apply to a file of refused rows, which is in UTF-8 and has its own header.</summary>
    private static readonly string[] OfValues =
    [
        "BOOLSTYLE", "DATETIMEFORMAT", "DECIMALSEP", "DELIMITER", "EMPTY", "ESCAPEFORMULAS", "ESCAPETWICE", "NULL", "NULLVAL", "QUOTE",
        "SKIPCOLS", "SKIPNULLS", "THOUSANDSSEP", "TTL",
    ];

    private readonly Dictionary<string, string> _left;
    private readonly List<string> _known = [];

    private CopyOptions(CopyStatement statement) =>
        _left = new(statement.Options.Where(static option => option.Value.Length > 0 || !EmptyByDefault.Contains(option.Key)));

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public static ImportOptions ForImport(CopyStatement statement)
    {
        var options = new CopyOptions(statement);
        var isEscapedTwice = options.Take<bool?>("ESCAPETWICE", Boolean);
        var import = new ImportOptions
        {
            Columns = statement.Columns,
            Delimiter = options.Character("DELIMITER"),
            Quote = options.Character("QUOTE") ?? CsvDialect.Standard.Quote,
            Escape = options.Character("ESCAPE") ?? (isEscapedTwice == true ? CsvDialect.Backslash : null),
            IsEscapedTwice = isEscapedTwice,
            Encoding = options.Take("ENCODING", CsvEncoding.Named),
            HasHeader = options.Take<bool?>("HEADER", Boolean),
            DecimalSeparator = options.Character("DECIMALSEP") is { } point ? (char)point : null,
            Values = options.Format() with { ThousandsSeparator = options.Character("THOUSANDSSEP") is { } thousands ? (char)thousands : null },
            Null = options.Null(),
            Empty = options.Take("EMPTY", Empty),
            SkipsNulls = options.Take<bool?>("SKIPNULLS", Boolean) ?? false,
            SkippedColumns = options.Take("SKIPCOLS", static text => text.Split(',').Select(static name => name.Trim()).ToHashSet()) ?? [],
            SkippedRows = options.Take<long?>("SKIPROWS", Number) ?? 0,
            RowsMax = options.Take<long?>("MAXROWS", NumberOrNone) ?? long.MaxValue,
            TimeToLive = options.Take<int?>("TTL", static text => checked((int?)NumberOrNone(text))),
            RowsPerSecond = options.Take<long?>("INGESTRATE", PositiveOrNone),
            RefusedMax = Math.Min(options.Take<long?>("MAXPARSEERRORS", NumberOrNone) ?? long.MaxValue, options.Take<long?>("MAXINSERTERRORS", NumberOrNone) ?? long.MaxValue),
            AttemptsMax = (int)Math.Clamp(options.Take<long?>("MAXATTEMPTS", Number) ?? 10, 1, 1_000),
        };
        options.Take("ERRFILE", static text => text);
        options.CheckAllKnown("FROM", "DOUBLEPRECISION", "FLOATPRECISION");
        return isEscapedTwice != true || import.Escape == CsvDialect.Backslash
            ? import
            : throw new FormatException(@"ESCAPETWICE: needs ESCAPE = '\'");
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
            Null = options.Null(),
            PageRows = (int)Math.Clamp(options.Take<long?>("PAGESIZE", Number) ?? 1_000, 1, Limits.PageRowsMax),
            RowsMax = options.Take<long?>("MAXROWS", NumberOrNone) ?? long.MaxValue,
            FileRowsMax = options.Take<long?>("MAXOUTPUTSIZE", PositiveOrNone) ?? long.MaxValue,
            FirstToken = options.Take<long?>("BEGINTOKEN", Token) ?? long.MinValue,
            LastToken = options.Take<long?>("ENDTOKEN", Token) ?? long.MaxValue,
            AttemptsMax = (int)Math.Clamp(options.Take<long?>("MAXATTEMPTS", Number) ?? 10, 1, 1_000),
        };
        options.CheckAllKnown("TO");
        return statement.Path is null or "/dev/stdout" ? export with { FileRowsMax = long.MaxValue } : export;
    }

    /// <summary>The WITH clause that reads refused rows as their import did. It is empty or begins with a space.</summary>
    public static string ForRefusedRows(CopyStatement statement, byte? escape)
    {
        List<string> options =
            [.. OfValues.Where(statement.Options.ContainsKey).Select(name => $"{name} = {CqlText.Text(statement.Options[name])}")];
        if (escape is { } character)
        {
            options.Add($"ESCAPE = {CqlText.Text($"{(char)character}")}");
        }

        return options.Count == 0 ? "" : $" ... WITH {string.Join(" AND ", options)}";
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

    private static long? PositiveOrNone(string text) =>
        NumberOrNone(text) is var number and not 0 ? number : throw new FormatException("must be at least 1, or -1 for no limit");

    private static long? Token(string text) => long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var token) ? token : throw new FormatException("must be a token");

    /// <summary>cqlsh's manual calls the option NULLVAL.</summary>
    private string Null() => Take("NULL", static text => text) ?? Take("NULLVAL", static text => text) ?? "";

    private ValueFormat Format()
    {
        var words = Take("BOOLSTYLE", static text => text.Split(',') is { Length: 2 } both ? both : throw new FormatException("must be two words, such as 'yes,no'")) ?? ["True", "False"];
        return new ValueFormat
        {
            True = words[0].Trim(),
            False = words[1].Trim(),
            DateTime = Take("DATETIMEFORMAT", static text => new DateTimePattern(text)),
            EscapesFormulas = Take<bool?>("ESCAPEFORMULAS", Boolean) ?? true,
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

    private void CheckAllKnown(string direction, params string[] ignored)
    {
        if (_left.Keys.Except(_known).Except(WithoutEffect).Except(ignored).FirstOrDefault() is { } unknown)
        {
            var advice = unknown switch
            {
                "CONFIGFILE" => "give that file's options after WITH",
                "DOUBLEPRECISION" or "FLOATPRECISION" => "numbers are always written with all their digits",
                "THOUSANDSSEP" => "numbers are always written without thousands separators",
                _ => $"the options are {string.Join(", ", _known.Distinct().Order(StringComparer.Ordinal))}",
            };
            throw new FormatException($"COPY {direction} has no option {Quoted.Of(unknown)}; {advice}");
        }
    }
}
