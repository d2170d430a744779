using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.Protocol;

/// <summary>
/// Splits typed or piped input into statements at semicolons, except inside strings, quoted names, <c>$$</c> strings and comments, and
/// between BEGIN BATCH and APPLY BATCH. It does no I/O. An unterminated statement is buffered until more input arrives.
/// </summary>
public sealed partial class StatementSplitter
{
    private readonly StringBuilder _pending = new();
    private int _line = 1;

    /// <summary>Whether an unterminated statement is buffered.</summary>
    public bool HasPending => !IsBlank(_pending.ToString());

    /// <summary>Splits a whole script. The last statement needs no semicolon.</summary>
    public static List<ScriptStatement> Split(string script)
    {
        var splitter = new StatementSplitter();
        List<ScriptStatement> statements = [.. splitter.Add(script)];
        return splitter.Finish() is { } last ? [.. statements, last] : statements;
    }

    /// <summary>Adds a line and returns the statements that are now complete, without their semicolons.</summary>
    public IReadOnlyList<ScriptStatement> Add(string line)
    {
        _pending.Append(line).Append('\n');
        var complete = new List<ScriptStatement>();
        var text = _pending.ToString();
        var start = 0;
        for (var i = 0; i < text.Length;)
        {
            var next = SkipQuoted(text, i);
            if (next < 0)
            {
                break;
            }

            if (next == i)
            {
                if (text[i] == ';' && !IsOpenBatch(text[start..i]))
                {
                    Take(complete, text[start..i]);
                    start = i + 1;
                }

                next = i + 1;
            }

            i = next;
        }

        _pending.Clear();
        Keep(text[start..]);
        return complete;
    }

    /// <summary>Ends the input. Returns the last statement if its semicolon was missing, otherwise null.</summary>
    public ScriptStatement? Finish()
    {
        var complete = new List<ScriptStatement>();
        Take(complete, _pending.ToString());
        _pending.Clear();
        return complete.Count == 0 ? null : complete[0];
    }

    private void Take(List<ScriptStatement> complete, string text)
    {
        if (!IsBlank(text))
        {
            var begin = Begin(text);
            complete.Add(new ScriptStatement(text[begin..].TrimEnd(), _line + text.AsSpan(0, begin).Count('\n')));
        }

        _line += text.AsSpan().Count('\n');
    }

    private void Keep(string rest)
    {
        // Blank lines between statements need not be kept, only counted.
        if (string.IsNullOrWhiteSpace(rest))
        {
            _line += rest.AsSpan().Count('\n');
        }
        else
        {
            _pending.Append(rest);
        }
    }

    /// <summary>The end of the quoted text or comment at <paramref name="i"/>; the same index if none; −1 if unterminated.</summary>
    private static int SkipQuoted(string text, int i) => text[i] switch
    {
        '\'' => After(text, "'", i + 1),
        '"' => After(text, "\"", i + 1),
        '$' when StartsWith(text, i, "$$") => After(text, "$$", i + 2),
        '-' when StartsWith(text, i, "--") => After(text, "\n", i + 2),
        '/' when StartsWith(text, i, "//") => After(text, "\n", i + 2),
        '/' when StartsWith(text, i, "/*") => After(text, "*/", i + 2),
        _ => i,
    };

    private static bool StartsWith(string text, int at, string what) => string.CompareOrdinal(text, at, what, 0, what.Length) == 0;

    private static int After(string text, string end, int from)
    {
        var at = text.IndexOf(end, from, StringComparison.Ordinal);
        return at < 0 ? -1 : at + end.Length;
    }

    /// <summary>Whether the text starts with BEGIN BATCH and does not yet end with APPLY BATCH.</summary>
    private static bool IsOpenBatch(string text) => BatchBegin().IsMatch(text.AsSpan(Begin(text))) && !BatchEnd().IsMatch(text);

    [GeneratedRegex(@"\ABEGIN\s+(?:(?:UNLOGGED|LOGGED|COUNTER)\s+)?BATCH\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex BatchBegin();

    [GeneratedRegex(@"\bAPPLY\s+BATCH\s*\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex BatchEnd();

    /// <summary>Whether the text has only whitespace and comments.</summary>
    private static bool IsBlank(string text) => Begin(text) == text.Length;

    /// <summary>The index of the first character after leading whitespace and comments, or the text's length if none.</summary>
    private static int Begin(string text)
    {
        for (var i = 0; i < text.Length;)
        {
            if (char.IsWhiteSpace(text[i]))
            {
                i++;
                continue;
            }

            var next = text[i] is '-' or '/' ? SkipQuoted(text, i) : i;
            if (next == i)
            {
                return i;
            }

            i = next < 0 ? text.Length : next;
        }

        return text.Length;
    }
}
