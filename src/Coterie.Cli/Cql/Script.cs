using System.Runtime.CompilerServices;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Tools.Csv;

namespace Coterie.Cli.Cql;

/// <summary>Runs the statements of a file or a pipe one after the other, and stops at the first that fails, since those after it may rely on it.</summary>
internal static class Script
{
    /// <summary>For a script in UTF-8 or UTF-16, with or without a byte-order mark. Any other is refused.</summary>
    /// <inheritdoc cref="RunAsync(CqlShell, TextReader, string?, CancellationToken)"/>
    public static async Task<bool> RunAsync(CqlShell shell, Stream script, string? file, CancellationToken cancellationToken)
    {
        var strict = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
        using var text = new StreamReader(await CsvEncoding.AsUtf8Async(script, encoding: null, cancellationToken), strict, detectEncodingFromByteOrderMarks: false);
        try
        {
            return await RunAsync(shell, text, file, cancellationToken);
        }
        catch (DecoderFallbackException e)
        {
            await Console.Error.WriteLineAsync($"{file ?? "the script"} is not UTF-8 or UTF-16: it has the bytes {Convert.ToHexString(e.BytesUnknown ?? [])}. Save it as UTF-8. Nothing from that statement on was run.");
            return false;
        }
    }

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
