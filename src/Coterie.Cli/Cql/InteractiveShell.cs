using Coterie.Cli.Cql.Copy;
using Coterie.Cli.Cql.Editing;
using Coterie.Cli.Cql.Scripts;
using Coterie.Cli.Terminals;
using Coterie.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Cli.Cql;

/// <summary>Reads statements from the terminal and runs them, until EXIT or Ctrl-D.</summary>
internal static class InteractiveShell
{
    public static async Task RunAsync(CqlShell shell)
    {
        // This also turns off the terminal's echo and line buffering. Ctrl-C is a signal only while a statement runs, and never ends the
        // shell.
        Console.TreatControlCAsInput = true;
        Console.CancelKeyPress += static (_, press) => press.Cancel = true;

        // Console.OpenStandardInput would return whole lines.
        await using var input = OperatingSystem.IsWindows()
            ? null
            : new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0);
        var keyboard = shell.Keyboard = input is null ? new Keyboard(new WindowsKeys().ReadAsync) : new Keyboard(input);
        var screen = new EditorScreen(TerminalOutput.RawOut, WindowSize, IsDumb());
        var history = new History(History.DefaultPath(), static problem => Console.Error.WriteLine($"warning: {problem}"));
        history.Load();
        shell.History = history.Entries;
        var completion = new ShellCompletion(shell);
        var editor = new LineEditor(keyboard, screen, history, static text => Split(text) is not null, completion.SuggestAsync);
        while (!shell.ExitRequested && await editor.ReadAsync(shell.Keyspace.Length == 0 ? "cql> " : $"cql:{shell.Keyspace}> ") is { } text)
        {
            await RunAsync(shell, Split(text)!);
            completion.Invalidate();
        }
    }

    /// <summary>Splits what was entered into statements. Returns null if the last one is not finished.</summary>
    public static List<ScriptStep>? Split(string text)
    {
        // psql's commands and HELP with a topic would otherwise wait for a semicolon.
        if (text.StartsWith('\\') || text.StartsWith("HELP ", StringComparison.OrdinalIgnoreCase))
        {
            return [new ScriptStep(new ScriptStatement(text.Trim() == @"\q" ? "EXIT" : "HELP", 1))];
        }

        using var reader = new ScriptReader(new StringReader(text), isTyped: true);
        var steps = reader.Steps().ToList();
        return reader.IsUnfinished ? null : steps;
    }

    /// <summary>Runs statements that were entered together. Like a script, they stop at the first failure.</summary>
    private static async Task RunAsync(CqlShell shell, List<ScriptStep> statements)
    {
        using var interrupt = new InterruptKey(CancellationToken.None);
        for (var i = 0; i < statements.Count && !shell.ExitRequested; i++)
        {
            if (!await shell.RunAsync(statements[i], interrupt.Token) && statements.Count > 1)
            {
                await Console.Error.WriteLineAsync($"stopped at statement {i + 1} of {statements.Count}: {statements[i].Shown}");
                return;
            }
        }
    }

    private static bool IsDumb() => Environment.GetEnvironmentVariable("TERM") switch
    {
        "dumb" => true,
        var name => OperatingSystem.IsWindows() ? !WindowsConsole.TryEnableEscapeSequences() : string.IsNullOrEmpty(name),
    };

    private static (int Width, int Height) WindowSize() =>
        Console.WindowWidth > 0 && Console.WindowHeight > 0 ? (Console.WindowWidth, Console.WindowHeight) : (80, 24);
}
