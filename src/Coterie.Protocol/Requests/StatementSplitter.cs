using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.Protocol;

/// <summary>
/// Splits typed or piped input into statements at semicolons, except inside strings, quoted names, <c>$$</c> strings and comments, and
/// between BEGIN BATCH and APPLY BATCH. It does no I/O. An unterminated statement is buffered until more input arrives.
/// </summary>
/// <remarks>Lines end with LF, CR LF or CR. Inside quotes a line end is kept as it is, and elsewhere it becomes LF.</remarks>
public sealed partial class StatementSplitter
{
    private const string CommentEnd = "*/";

    /// <summary>The current statement, from its first word on.</summary>
    private readonly StringBuilder _pending = new();

    /// <summary>The closing delimiter of the current string or comment; null outside of one.</summary>
    private string? _closer;

    /// <summary>The index in <see cref="_pending"/> of an open batch's last semicolon, or 0.</summary>
    private int _batchPart;
    private int _line = 1;
    private int _firstLine;

    /// <summary>Whether an unterminated statement or comment is buffered.</summary>
    public bool HasPending => _pending.Length > 0 || _closer is not null;

    private bool IsInComment => _closer is CommentEnd or "\n";

    /// <summary>Splits a whole script. The last statement needs no semicolon.</summary>
    public static List<ScriptStatement> Split(string script)
    {
        var splitter = new StatementSplitter();
        List<ScriptStatement> statements = [.. splitter.Add(script)];
        return splitter.Finish() is { } last ? [.. statements, last] : statements;
    }

    /// <summary>Adds a line, with or without its end, and returns the statements that are now complete, without their semicolons.</summary>
    public IReadOnlyList<ScriptStatement> Add(string line)
    {
        var complete = new List<ScriptStatement>();
        ReadOnlySpan<char> rest = line is [.., '\n' or '\r'] ? line : line + "\n";
        while (!rest.IsEmpty)
        {
            var ends = rest[0] == ';' && _closer is null && !ContinuesBatch();
            if (ends && Finish() is { } statement)
            {
                complete.Add(statement);
            }

            rest = rest[(ends ? 1 : Take(rest))..];
        }

        return complete;
    }

    /// <summary>Counts lines of the input that are not CQL, so that later statements have the right line numbers.</summary>
    public void Skip(int lines) => _line += lines;

    /// <summary>Ends the current statement without a semicolon. Returns null if there is none.</summary>
    public ScriptStatement? Finish()
    {
        // An unclosed comment may hide statements, so it is passed on for the server to refuse.
        var text = _pending.Length == 0 && _closer == CommentEnd ? "/*" : _pending.ToString().TrimEnd();
        _pending.Clear();
        (_closer, _batchPart) = (null, 0);
        return text.Length == 0 ? null : new ScriptStatement(text, _firstLine);
    }

    /// <summary>Consumes one character, line end or delimiter, and returns its length.</summary>
    private int Take(ReadOnlySpan<char> rest)
    {
        _firstLine = HasPending ? _firstLine : _line;
        var length = 1;
        if (rest[0] is '\r' or '\n')
        {
            length = rest.StartsWith("\r\n") ? 2 : 1;
            Keep(_closer is null || IsInComment ? "\n" : rest[..length]);
            _closer = _closer == "\n" ? null : _closer;
            _line++;
        }
        else if (_closer is null)
        {
            (_closer, length) = Opening(rest);
            Keep(rest[..length]);
        }
        else if (rest.StartsWith(_closer))
        {
            Keep(_closer);
            length = _closer.Length;
            _closer = null;
        }
        else
        {
            Keep(rest[..1]);
        }

        return length;
    }

    private static (string? Closer, int Length) Opening(ReadOnlySpan<char> rest) => rest switch
    {
        ['\'', ..] => ("'", 1),
        ['"', ..] => ("\"", 1),
        ['$', '$', ..] => ("$$", 2),
        ['-', '-', ..] or ['/', '/', ..] => ("\n", 2),
        ['/', '*', ..] => (CommentEnd, 2),
        _ => (null, 1),
    };

    private void Keep(ReadOnlySpan<char> text)
    {
        if (_pending.Length > 0 || !(IsInComment || text.IsWhiteSpace()))
        {
            _pending.Append(text);
        }
    }

    /// <summary>Called at a semicolon: whether the statement starts with BEGIN BATCH and does not yet end with APPLY BATCH.</summary>
    private bool ContinuesBatch()
    {
        var part = _pending.ToString(_batchPart, _pending.Length - _batchPart);
        var isOpen = (_batchPart > 0 || BatchBegin().IsMatch(part)) && !BatchEnd().IsMatch(part);
        _batchPart = isOpen ? _pending.Length : 0;
        return isOpen;
    }

    [GeneratedRegex(@"\ABEGIN\s+(?:(?:UNLOGGED|LOGGED|COUNTER)\s+)?BATCH\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex BatchBegin();

    [GeneratedRegex(@"\bAPPLY\s+BATCH\s*\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex BatchEnd();
}
