using System.Text;
using System.Text.RegularExpressions;
using Coterie.Tools.Editing;

namespace Coterie.Cli.Cql.Scripts;

/// <summary>
/// Collects the lines between COPY FROM STDIN and the end mark, <c>\.</c>. All are read before the COPY runs, so that no row is left to run
/// as a statement, and nothing is stored if the mark was forgotten.
/// </summary>
/// <param name="options">The options of the COPY.</param>
/// <param name="bytesInMemoryMax">More than this goes to a temporary file.</param>
internal sealed partial class InlineRows(IReadOnlyDictionary<string, string> options, int bytesInMemoryMax)
{
    private const string EndMark = @"\.";

    // Two scanners: one for RFC 4180 quoting, and one for backslash escapes. Without an ESCAPE option, the import detects the escape from
    // all rows, so the end of the rows must be found with either.
    private readonly RowScanner _standard = new(options, EscapeOf(options));
    private readonly RowScanner _escaped = new(options, EscapeOf(options) ?? '\\');
    private readonly List<string> _ahead = [];

    private bool _hasQuotedMark;
    private bool _hasStatement;
    private bool _hasCopy;
    private string? _firstLine;

    /// <summary>The lines that were read beyond the end mark.</summary>
    public IReadOnlyList<string> LinesAfter => _ahead;

    public bool HasEndMark { get; private set; }

    /// <summary>False if there is no text, or its first line looks like a statement or a comment.</summary>
    public bool BeginsWithRow => _firstLine is not null && !IsStatement(_firstLine);

    public int LineCount { get; private set; }

    /// <summary>Why the lines may not all be rows, or null if they are.</summary>
    public string? Problem =>
        HasEndMark && !_hasCopy ? null
        : _hasQuotedMark ? $"a quote in the rows is not closed before the line {EndMark} (check QUOTE and ESCAPE); no row was stored"
        : _hasCopy ? $"the rows must end with the line {EndMark} before the next COPY (if that is a value, quote it); no row was stored"
        : _hasStatement ? $"the rows of COPY FROM STDIN must end with the line {EndMark} before the next statement; no row was stored"
        : null;

    /// <summary>Whether the text starts a COPY FROM STDIN, valid or not.</summary>
    public static bool Follow(string statement) => CopyFromStdin().IsMatch(statement);

    /// <summary>Reads up to the end mark, or else to the end. Returns the lines in UTF-8.</summary>
    public Stream Read(IEnumerator<string> lines)
    {
        Stream bytes = new MemoryStream();
        foreach (var line in Rows(lines))
        {
            LineCount++;
            bytes.Write(Encoding.UTF8.GetBytes(line));
            if (bytes is MemoryStream memory && memory.Length > bytesInMemoryMax)
            {
                // Only this user can read the file. It is deleted while open, so nothing remains if the process is killed.
                var path = Path.GetTempFileName();
                bytes = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 64 * 1024);
                File.Delete(path);
                memory.WriteTo(bytes);
            }
        }

        LineCount += HasEndMark ? 1 : 0;
        _hasCopy = _standard.IsValid ? _standard.HasCopy : _escaped.HasCopy || (!_escaped.IsValid && _standard.HasCopy);
        bytes.Position = 0;
        return bytes;
    }

    private static char? EscapeOf(IReadOnlyDictionary<string, string> options) =>
        options.GetValueOrDefault("ESCAPE") is [var escape, ..] ? escape
        : bool.TryParse(options.GetValueOrDefault("ESCAPETWICE"), out var isTwice) && isTwice ? '\\'
        : null;

    /// <summary>Whether the line begins like a statement, which may be empty, or like a comment.</summary>
    private static bool IsStatement(string line) =>
        StatementStart().Match(line) is { Success: true } first && first.Groups["word"].Value.ToUpperInvariant() is var word
            && (word.Length == 0 || CqlKeywords.Statements.ContainsKey(word) || ShellCommand.IsName(word));

    private IEnumerable<string> Rows(IEnumerator<string> lines)
    {
        while (lines.MoveNext())
        {
            var line = lines.Current;
            if (line.AsSpan().Trim() is EndMark)
            {
                HasEndMark = !_standard.IsInQuotes || (_escaped.IsValid && !ClosesQuoteLater(lines));
                if (HasEndMark)
                {
                    yield break;
                }

                _hasQuotedMark = true;
            }
            else if (!string.IsNullOrWhiteSpace(line))
            {
                Scan(line);
            }

            yield return line;
            foreach (var quoted in _ahead)
            {
                _escaped.Add(quoted, trustsQuotes: false);
                yield return quoted;
            }

            _ahead.Clear();
        }
    }

    /// <summary>
    /// Reads ahead to see whether the end mark is inside a quoted value that is valid by RFC 4180. If so, the rest of that value must not
    /// run as statements.
    /// </summary>
    private bool ClosesQuoteLater(IEnumerator<string> lines)
    {
        while (_standard is { IsInQuotes: true, HasMisplacedQuote: false } && lines.MoveNext())
        {
            _ahead.Add(lines.Current);
            _standard.Add(lines.Current, trustsQuotes: false);
        }

        return _standard.IsValid;
    }

    private void Scan(string line)
    {
        _firstLine ??= line;

        // A misspelled statement can be recognized only by its final semicolon.
        _hasStatement = _hasStatement || IsStatement(line)
            || (line.AsSpan().TrimEnd() is [.., ';'] && !_firstLine.Contains(';', StringComparison.Ordinal));
        _standard.Add(line, trustsQuotes: !_hasQuotedMark);
        _escaped.Add(line, trustsQuotes: !_hasQuotedMark);
    }

    [GeneratedRegex("""\A\s*COPY\b(?>[^'";]|"[^"]*")*?\bFROM\s+STDIN\b""", RegexOptions.IgnoreCase)]
    private static partial Regex CopyFromStdin();

    [GeneratedRegex("""\A[\s;]*((?<word>[a-zA-Z]+|\?)([\s;'"*(]|--|/[/*]|\z)|--|/[/*]|\z)""")]
    private static partial Regex StatementStart();
}
