using System.Text;
using Coterie.Tools.Csv;

namespace Coterie.Cli.Cql.Scripts;

/// <summary>Runs the statements of a file or pipe in order. Stops at the first failure: later statements may depend on it.</summary>
internal static class Script
{
    /// <returns>False if the file cannot be read or a statement failed, after printing why.</returns>
    public static async Task<bool> RunFileAsync(CqlShell shell, string path, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = File.OpenRead(path);
            return await RunAsync(shell, file, path, cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = Directory.Exists(path) ? "it is a directory" : File.Exists(path) ? e.Message : "there is no such file";
            Console.Error.WriteLine($"cannot read '{path}': {reason}");
            return false;
        }
    }

    /// <summary>Runs a script in UTF-8, or in UTF-16 with a byte-order mark. Other encodings are rejected.</summary>
    /// <inheritdoc cref="RunAsync(CqlShell, TextReader, string?, CancellationToken)"/>
    public static async Task<bool> RunAsync(CqlShell shell, Stream script, string? file, CancellationToken cancellationToken)
    {
        using var text = CsvEncoding.Open(script);
        try
        {
            return await RunAsync(shell, text, file, cancellationToken);
        }
        catch (DecoderFallbackException e)
        {
            Console.Error.WriteLine(
                $"{file ?? "the script"} is not UTF-8 or UTF-16: it has the bytes {Convert.ToHexString(e.BytesUnknown ?? [])}. "
                    + "Save it as UTF-8. Nothing from that statement on was run.");
            return false;
        }
    }

    /// <param name="file">The file name for error messages, or null if the script is not a file.</param>
    /// <returns>False if a statement failed, after printing which one.</returns>
    public static async Task<bool> RunAsync(CqlShell shell, TextReader script, string? file, CancellationToken cancellationToken)
    {
        var count = 0;
        using var reader = new ScriptReader(script);
        foreach (var step in reader.Steps())
        {
            await using var rows = step.Rows;
            count++;
            if (!await shell.RunAsync(step, cancellationToken))
            {
                Console.Error.WriteLine(
                    $"in statement {count}{(file is null ? "" : $" of {file}")}, "
                        + $"starting on line {step.Statement.Line}: {step.Shown}");
                return false;
            }

            if (shell.ExitRequested)
            {
                break;
            }
        }

        return true;
    }
}
