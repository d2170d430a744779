using Coterie.Cli.Terminals;
using Coterie.Protocol;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Coterie.Cli.Cql;

/// <summary>
/// Prints rows as a table if they fit, otherwise one value per line. A terminal gets borders and colour; a file or a pipe gets plain text
/// of any width.
/// </summary>
internal static class ResultTable
{
    private const int PipeWidth = 100_000;
    private const int ColumnFrame = 3;

    private static readonly Style Dim = new(foreground: Color.Grey);
    private static readonly Style Head = new(foreground: Color.Teal, decoration: Decoration.Bold);

    /// <param name="output">Where to write if not to the terminal; standard output by default.</param>
    public static IAnsiConsole CreateConsole(bool terminal, TextWriter? output = null)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = terminal ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = terminal ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Out = terminal ? TerminalOutput.RawScreen : new AnsiConsoleOutput(output ?? Console.Out),
        });
        if (!terminal)
        {
            console.Profile.Width = PipeWidth;
            console.Profile.Capabilities.Unicode = false;
        }

        return console;
    }

    /// <summary>The writer for text without styles or wrapping. On a terminal, it escapes control characters.</summary>
    public static TextWriter PlainWriter(IAnsiConsole console) => console.Profile.Out.IsTerminal ? Console.Out : console.Profile.Out.Writer;

    /// <summary>Text for the console. On a terminal, its control characters are escaped.</summary>
    public static Text Styled(IAnsiConsole console, string text, Style style) =>
        new(console.Profile.Out.IsTerminal ? EscapingWriter.Escape(text) : text, style);

    /// <summary>Whether a table of these rows is narrow enough for the console.</summary>
    public static bool Fits(IAnsiConsole console, IEnumerable<string> names, IReadOnlyList<string[]> rows) =>
        names.Select((name, i) => rows.Select(row => row[i]).Append(name).Max(static text => ValueText.Escape(text).GetCellWidth()))
            .Sum(static width => width + ColumnFrame) < console.Profile.Width;

    /// <param name="expands">True to print one value per line even if the table would fit.</param>
    /// <param name="shown">The number of rows on earlier pages.</param>
    public static void Write(IAnsiConsole console, CqlResult result, bool expands = false, long shown = 0)
    {
        var columns = result.Columns!;
        var rows = result.Rows.Select(row => columns.Select((column, i) => ValueText.Format(column.Type, row[i])).ToArray()).ToList();
        if (expands || !Fits(console, columns.Select(static column => column.Name), rows))
        {
            WriteExpanded(console, columns, rows, shown);
        }
        else
        {
            Write(console, [.. columns.Select(column => (column.Name, ValueText.IsNumeric(column.Type)))], rows);
        }
    }

    public static void Write(IAnsiConsole console, IReadOnlyList<(string Name, bool RightAligned)> columns, IReadOnlyList<string[]> rows)
    {
        var table = new Table { Border = console.Profile.Capabilities.Unicode ? TableBorder.Minimal : TableBorder.Ascii, BorderStyle = Dim };
        foreach (var (name, rightAligned) in columns)
        {
            var column = new TableColumn(new Text(ValueText.Escape(name), Head)) { NoWrap = true };
            table.AddColumn(rightAligned ? column.RightAligned() : column);
        }

        foreach (var row in rows)
        {
            table.AddRow(row.Select(IRenderable (value) => Styled(console, value, value == "null" ? Dim : Style.Plain)));
        }

        console.Write(table);
    }

    private static void WriteExpanded(IAnsiConsole console, IReadOnlyList<CqlColumn> columns, List<string[]> rows, long shown)
    {
        var widest = columns.Max(column => column.Name.Length);
        for (var i = 0; i < rows.Count; i++)
        {
            console.Write(new Text($"@ row {shown + i + 1}\n", Dim));
            for (var column = 0; column < columns.Count; column++)
            {
                console.Write(new Text($" {ValueText.Escape(columns[column].Name).PadRight(widest)} ", Head));

                // Bypass the console library's wrapping, which splits words. The terminal wraps better.
                PlainWriter(console).Write(rows[i][column] + "\n");
            }
        }
    }
}
