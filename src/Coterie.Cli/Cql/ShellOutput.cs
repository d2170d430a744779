using System.Globalization;
using Coterie.Protocol;
using Spectre.Console;

namespace Coterie.Cli.Cql;

/// <summary>Prints the shell's rows and messages. With JSON, only rows go to standard output.</summary>
internal sealed class ShellOutput(bool terminal)
{
    private static readonly Style Bad = new(foreground: Color.Red);
    private static readonly Style Dim = new(foreground: Color.Grey);

    private readonly IAnsiConsole _console = ResultTable.CreateConsole(terminal);

    public bool IsJson { get; set; }

    public bool IsExpanded { get; set; }

    private IAnsiConsole Notes => IsJson && !terminal ? ResultTable.CreateConsole(terminal: false, Console.Error) : _console;

    /// <param name="shown">The number of rows on earlier pages.</param>
    public void Rows(CqlResult page, long shown)
    {
        if (IsJson)
        {
            JsonRows.Write(Console.Out, page);
        }
        else
        {
            ResultTable.Write(_console, page, IsExpanded, shown);
        }
    }

    public void RowCount(long count)
    {
        if (terminal || !IsJson)
        {
            Note(string.Create(CultureInfo.InvariantCulture, $"({count} row{(count == 1 ? "" : "s")})"));
        }
    }

    public void Trace(CqlResult events) => ResultTable.Write(Notes, events);

    public void Help() => Notes.Write(new Text(ShellCommand.HelpText));

    public void Note(string text, string end = "\n") => Notes.Write(new Text(text + end, Dim));

    public void Error(string message)
    {
        if (terminal)
        {
            _console.Write(new Text(message + "\n", Bad));
        }
        else
        {
            Console.Error.WriteLine(message);
        }
    }
}
