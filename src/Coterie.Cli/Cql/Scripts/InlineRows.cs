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

    private readonly char _quote = options.GetValueOrDefault("QUOTE") is [var quote] ? quote : '"';
    private readonly char? _escape = options.GetValueOrDefault("ESCAPE") is [var escape, ..] ? escape : null;
    private readonly string _delimiters = options.GetValueOrDefault("DELIMITER") is [_] delimiter ? delimiter : ",;|\t";

    private bool _isInQuotes;
    private bool _hasQuotedMark;
    private bool _hasStatement;
    private bool _hasCopy;
    private bool? _beginsWithRow;

    /// <summary>Whether the rows have backslash escapes without the ESCAPE option. No value of such rows can look like the mark.</summary>
    private bool _isEscaped = bool.TryParse(options.GetValueOrDefault("ESCAPETWICE"), out var isTwice) && isTwice;

    public bool HasEndMark { get; private set; }

    /// <summary>False if there is no text, or its first line looks like a statement or a comment.</summary>
    public bool BeginsWithRow => _beginsWithRow == true;

    public int LineCount { get; private set; }

    /// <summary>Why the lines may not all be rows, or null if they are.</summary>
    public string? Problem =>
        HasEndMark && !_hasCopy ? null
        : _hasQuotedMark ? $"a quote in the rows is not closed before the line {EndMark} (check QUOTE and ESCAPE); no row was stored"
        : _hasStatement ? $"the rows of COPY FROM STDIN must end with the line {EndMark} before the next statement; no row was stored"
        : null;

    /// <summary>Whether the text starts a COPY FROM STDIN, valid or not.</summary>
    public static bool Follow(string statement) => CopyFromStdin().IsMatch(statement);

    /// <summary>Reads up to the end mark, or else to the end. Returns the lines in UTF-8.</summary>
    public Stream Read(IEnumerator<string> lines)
    {
        Stream bytes = new MemoryStream();
        while (lines.MoveNext() && Accept(lines.Current))
        {
            bytes.Write(Encoding.UTF8.GetBytes(lines.Current));
            if (bytes is MemoryStream memory && memory.Length > bytesInMemoryMax)
            {
                // Only this user can read the file. It is deleted while open, so nothing remains if the process is killed.
                var path = Path.GetTempFileName();
                bytes = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 64 * 1024);
                File.Delete(path);
                memory.WriteTo(bytes);
            }
        }

        bytes.Position = 0;
        return bytes;
    }

    private static bool IsStatement(string line) =>
        FirstWord().Match(line) is { Success: true } first && first.Groups["word"].Value.ToUpperInvariant() is var word
            && (CqlKeywords.Statements.ContainsKey(word) || ShellCommand.IsName(word));

    /// <returns>False for the end mark.</returns>
    private bool Accept(string line)
    {
        LineCount++;
        var text = line.AsSpan().Trim();
        if (text is EndMark)
        {
            HasEndMark = !_isInQuotes;
            _hasQuotedMark |= _isInQuotes;
        }
        else if (!text.IsEmpty)
        {
            _beginsWithRow ??= text is not (['-', '-', ..] or ['/', '/' or '*', ..]) && !IsStatement(line);
            _hasStatement = _hasStatement || IsStatement(line);
            _hasCopy |= (!_isInQuotes || _hasQuotedMark) && Follow(line);
            TrackQuotes(line);
            _isInQuotes &= !_isEscaped;
        }

        return !HasEndMark;
    }

    private void TrackQuotes(string line)
    {
        // A quote opens at the start of a field, and directly after a closing quote, where the two stand for one.
        var mayOpen = true;
        for (var i = 0; i < line.Length; i++)
        {
            if (line[i] == _quote)
            {
                var isMisplaced = !_isInQuotes
                    || (line.AsSpan(i + 1).TrimStart() is [var next, ..] && next != _quote && line[i + 1] != '\t'
                        && !_delimiters.Contains(next, StringComparison.Ordinal));
                _isEscaped |= _escape is null && i > 0 && line[i - 1] == '\\' && isMisplaced;
                (_isInQuotes, mayOpen) = (!_isInQuotes && mayOpen, _isInQuotes);
            }
            else
            {
                mayOpen = _delimiters.Contains(line[i], StringComparison.Ordinal) || (mayOpen && line[i] == ' ');
                i += line[i] == _escape ? 1 : 0;
            }
        }
    }

    [GeneratedRegex("""\A\s*COPY\b(?>[^'";]|"[^"]*")*?\bFROM\s+STDIN\b""", RegexOptions.IgnoreCase)]
    private static partial Regex CopyFromStdin();

    [GeneratedRegex(@"\A\s*(?<word>[a-zA-Z]+)([\s;'*]|\z)")]
    private static partial Regex FirstWord();
}
