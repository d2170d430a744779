using System.IO.Pipelines;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Extensions.Logging.Console;
using Spectre.Console;

namespace Coterie.Cli.Terminals;

/// <summary>
/// Keeps stored text from controlling the terminal. On a terminal, <see cref="Console.Out"/> and <see cref="Console.Error"/> escape control
/// characters. Code that draws with escape sequences uses the raw writers, and must escape the text that it shows.
/// </summary>
internal static class TerminalOutput
{
    public static TextWriter RawOut { get => field ?? Console.Out; private set; }

    public static TextWriter RawError { get => field ?? Console.Error; private set; }

    /// <summary>
    /// <see cref="RawOut"/> as an output for tables and progress bars. The wrapper is needed because Spectre.Console recognizes only
    /// <c>Console.Out</c> as a terminal.
    /// </summary>
    public static IAnsiConsoleOutput RawScreen => new Screen(new AnsiConsoleOutput(Console.Out));

    /// <summary>
    /// Makes standard output and standard error escape control characters if they are terminals. Call it once, before anything is written.
    /// </summary>
    public static void Install()
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsConsole.UseUnicode();
            _ = WindowsConsole.TryEnableEscapeSequences();
        }

        if (!Console.IsOutputRedirected)
        {
            Console.SetOut(new EscapingWriter(RawOut = Console.Out));
        }

        if (!Console.IsErrorRedirected)
        {
            Console.SetError(new EscapingWriter(RawError = Console.Error));
        }
    }

    /// <summary>Configures a log without colours, whose escape sequences would be shown as text.</summary>
    public static void PlainLog(SimpleConsoleFormatterOptions log) =>
        (log.SingleLine, log.ColorBehavior) = (true, LoggerColorBehavior.Disabled);

    /// <summary>Writes to standard output. A pipe or a file gets the bytes unchanged, and a terminal gets them as escaped text.</summary>
    public static async Task WriteBytesAsync(Func<Stream, Task> write)
    {
        await using var output = Console.OpenStandardOutput();
        await (Console.IsOutputRedirected ? write(output) : WriteAsTextAsync(Console.Out, write));
    }

    /// <summary>Writes to a file, with escapes if it is a terminal such as /dev/tty.</summary>
    public static async Task WriteBytesAsync(FileStream file, Func<Stream, Task> write)
    {
        await using var text = new StreamWriter(file, leaveOpen: true);
        await using var escaping = new EscapingWriter(text);
        await (IsTerminal(file) ? WriteAsTextAsync(escaping, write) : write(file));
    }

    public static bool IsTerminal(FileStream file) =>
        !OperatingSystem.IsWindows() && IsTerminal((int)file.SafeFileHandle.DangerousGetHandle()) == 1;

    [DllImport("libc", EntryPoint = "isatty")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int IsTerminal(int descriptor);

    private static async Task WriteAsTextAsync(TextWriter terminal, Func<Stream, Task> write)
    {
        var pipe = new Pipe();
        var showing = ShowAsync(pipe.Reader.AsStream(), terminal);
        try
        {
            await using var output = pipe.Writer.AsStream();
            await write(output);
        }
        finally
        {
            await showing;
        }
    }

    private static async Task ShowAsync(Stream bytes, TextWriter terminal)
    {
        using var text = new StreamReader(bytes);
        var buffer = new char[4096];
        while (await text.ReadAsync(buffer) is > 0 and var count)
        {
            await terminal.WriteAsync(buffer, 0, count);
        }
    }

    private sealed class Screen(AnsiConsoleOutput standard) : IAnsiConsoleOutput
    {
        public TextWriter Writer => RawOut;

        public bool IsTerminal => standard.IsTerminal;

        public int Width => standard.Width;

        public int Height => standard.Height;

        public void SetEncoding(Encoding encoding) => standard.SetEncoding(encoding);
    }
}
