using System.Text;
using Coterie.Cli.Cql.Copy;
using Coterie.Protocol;
using Coterie.Clients.Schema;

namespace Coterie.Cli.Cql.Scripts;

/// <summary>Divides a script into statements, shell commands and the rows of COPY FROM STDIN.</summary>
/// <param name="isTyped">True for text in the editor, which the user may still continue.</param>
internal sealed class ScriptReader(TextReader script, bool isTyped = false) : IDisposable
{
    private const int RowBytesInMemoryMax = 4 * 1024 * 1024;

    private readonly StatementSplitter _splitter = new();
    private readonly Stack<string> _unread = new();
    private IEnumerator<string> _lines = Lines(script).GetEnumerator();

    /// <summary>Whether a comment has marked the rest as the part with which a migration tool undoes the script.</summary>
    private bool _isInUndo;
    private bool _hasForwardMarker;

    /// <summary>
    /// Whether typed text ends inside a statement, a comment or the rows of a COPY. It is valid after the last step has been read.
    /// </summary>
    public bool IsUnfinished { get; private set; }

    /// <summary>Reads the script as far as each step needs. The caller disposes of the steps' rows.</summary>
    public IEnumerable<ScriptStep> Steps()
    {
        foreach (var statement in Statements())
        {
            var step = StepOf(statement);
            yield return step;
            if (step.Problem is not null)
            {
                break;
            }
        }
    }

    public void Dispose() => _lines.Dispose();

    /// <summary>Reads lines with their ends, which may be part of a value.</summary>
    private static IEnumerable<string> Lines(TextReader text)
    {
        using var owned = text;
        var line = new StringBuilder();
        while (text.Read() is >= 0 and var next)
        {
            line.Append((char)next);
            if (next == '\n' || (next == '\r' && text.Peek() != '\n'))
            {
                yield return line.ToString();
                line.Clear();
            }
        }

        if (line.Length > 0)
        {
            yield return line.ToString();
        }
    }

    private IEnumerable<string> RemainingLines()
    {
        while (_unread.TryPop(out var line) || _lines.MoveNext())
        {
            yield return line ?? _lines.Current;
        }
    }

    private IEnumerable<ScriptStatement> Statements()
    {
        foreach (var line in RemainingLines())
        {
            var isCommand = !_splitter.HasPending && (isTyped ? ShellCommand.IsLine(line) : ShellCommand.IsScriptLine(line));
            _isInUndo |= !isTyped && !_splitter.HasPending && ForwardPart.BeginsUndo(line, ref _hasForwardMarker);
            foreach (var statement in _splitter.Add(line))
            {
                yield return statement;
            }

            if (isCommand && _splitter.Finish() is { } command)
            {
                yield return command;
            }
        }

        IsUnfinished |= _splitter.HasPending;
        if (_splitter.Finish() is { } last)
        {
            yield return last;
        }
    }

    private ScriptStep StepOf(ScriptStatement statement)
    {
        if (_isInUndo)
        {
            return new ScriptStep(
                statement, Problem: "a comment above marks this as the part that undoes the script. Remove that part, or the comment");
        }

        if (!statement.Text.StartsWith("COPY", StringComparison.OrdinalIgnoreCase)
            || (ShellCommand.WithoutComments(statement.Text) is var copy && !InlineRows.Follow(copy)))
        {
            return new ScriptStep(statement);
        }

        var rows = new InlineRows(OptionsOf(copy), isTyped ? int.MaxValue : RowBytesInMemoryMax);
        Stream bytes;
        try
        {
            using var lines = RemainingLines().GetEnumerator();
            bytes = rows.Read(lines);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new ScriptStep(statement, Problem: $"cannot collect the rows in {Path.GetTempPath()}: {e.Message}");
        }

        IsUnfinished |= !rows.HasEndMark;
        if (!rows.HasEndMark && (_splitter.HasPending || !rows.BeginsWithRow))
        {
            // The rest of the script is statements, so the rows come from standard input.
            _lines = Lines(new StreamReader(bytes)).GetEnumerator();
            return new ScriptStep(statement);
        }

        foreach (var line in rows.LinesAfter.Reverse())
        {
            _unread.Push(line);
        }

        _splitter.Skip(rows.LineCount);
        var problem = _splitter.HasPending ? "the rows of COPY FROM STDIN must begin on a new line" : rows.Problem;
        return new ScriptStep(statement, bytes, problem);
    }

    private static IReadOnlyDictionary<string, string> OptionsOf(string copy)
    {
        try
        {
            return CopyStatement.Parse(copy).Options;
        }
        catch (FormatException)
        {
            // The error is reported when the COPY runs. Its rows must still be kept apart from the statements.
            return new Dictionary<string, string>();
        }
    }
}
