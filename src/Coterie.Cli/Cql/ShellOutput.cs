using System.Globalization;
using Coterie.Cli.Terminals;
using Coterie.Protocol;
using Spectre.Console;

namespace Coterie.Cli.Cql;

/// <summary>Prints the shell's rows and messages. With JSON, only rows go to standard output.</summary>
internal sealed class ShellOutput(bool terminal) : IDisposable
{
    private static readonly Style Bad = new(foreground: Color.Red);
    private static readonly Style Dim = new(foreground: Color.Grey);

    private readonly IAnsiConsole _console = ResultTable.CreateConsole(terminal);
    private StreamWriter? _capture;

    public bool IsJson { get; set; }

    public bool IsExpanded { get; set; }

    /// <summary>The file that gets the results instead of standard output, or null.</summary>
    public string? CapturePath { get; private set; }

    /// <summary>Where results go that are not tables.</summary>
    public TextWriter Results => _capture is { BaseStream: FileStream file } && TerminalOutput.IsTerminal(file)
        ? new EscapingWriter(_capture)
        : _capture ?? Console.Out;

    private IAnsiConsole Tables => _capture is null ? _console : ResultTable.CreateConsole(terminal: false, _capture);

    private IAnsiConsole Notes => IsJson && !terminal ? ResultTable.CreateConsole(terminal: false, Console.Error) : _console;

    /// <param name="shown">The number of rows on earlier pages.</param>
    public void Rows(CqlResult page, long shown)
    {
        if (IsJson)
        {
            JsonRows.Write(Results, page);
        }
        else
        {
            ResultTable.Write(Tables, page, IsExpanded, shown);
        }
    }

    public void RowCount(long count)
    {
        if (!IsJson || (terminal && _capture is null))
        {
            Tables.Write(new Text(string.Create(CultureInfo.InvariantCulture, $"({count} row{(count == 1 ? "" : "s")})\n"), Dim));
        }
    }

    /// <param name="path">The file to append results to, or null to show them again.</param>
    public void Capture(string? path)
    {
        var file = path is null ? null : new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0);
        _capture?.Dispose();
        (_capture, CapturePath) = (file is null ? null : new StreamWriter(file) { AutoFlush = true }, path);
    }

    public void Dispose() => _capture?.Dispose();

    public void Trace(Guid id, CqlResult events)
    {
        Note($"Tracing session {id}");
        ResultTable.Write(Notes, events);
    }

    public void Clear()
    {
        if (terminal)
        {
            _console.Clear();
        }
    }

    public void Help() => Notes.Write(new Text(ShellCommand.HelpText));

    public void Note(string text, string end = "\n") => Notes.Write(ResultTable.Styled(Notes, text + end, Dim));

    public void Error(string message)
    {
        if (terminal)
        {
            _console.Write(ResultTable.Styled(_console, message + "\n", Bad));
        }
        else
        {
            Console.Error.WriteLine(message);
        }
    }
}
