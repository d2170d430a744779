using System.Runtime.CompilerServices;
using Coterie.Clients.Cql;

namespace Coterie.Cli.Cql;

/// <summary>Runs the statements of a file or a pipe one after the other, and stops at the first that fails, since those after it may rely on it.</summary>
internal static class Script
{
    /// <param name="file">Null: it is no file.</param>
    /// <returns>False: a statement failed; which one has been shown.</returns>
    public static async Task<bool> RunAsync(CqlShell shell, TextReader script, string? file, CancellationToken cancellationToken)
    {
        var count = 0;
        await foreach (var statement in StatementsAsync(script, cancellationToken))
        {
            count++;
            if (!await shell.RunAsync(statement.Text, cancellationToken))
            {
                await Console.Error.WriteLineAsync($"in statement {count}{(file is null ? "" : $" of {file}")}, starting on line {statement.Line}: {statement.Shown}");
                return false;
            }

            if (shell.ExitRequested)
            {
                break;
            }
        }

        return true;
    }

    private static async IAsyncEnumerable<ScriptStatement> StatementsAsync(
        TextReader script, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var splitter = new StatementSplitter();
        while (await script.ReadLineAsync(cancellationToken) is { } line)
        {
            foreach (var statement in splitter.Add(line))
            {
                yield return statement;
            }
        }

        if (splitter.Finish() is { } last)
        {
            yield return last;
        }
    }
}
