using System.Globalization;
using Coterie.Cli.Terminals;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Tools.Copy;

namespace Coterie.Cli.Cql.Copy;

/// <summary>Runs COPY. Progress goes to standard error, because the rows may go to standard output.</summary>
internal sealed class CopyCommand(CqlServer server, ConsistencyLevel level, string keyspaceInUse)
{
    /// <summary>The rows that follow the statement in its script, in UTF-8, or null.</summary>
    public Stream? InlineRows { get; init; }

    /// <inheritdoc cref="CqlShell.IsInputTheScript"/>
    public bool IsInputTheScript { get; init; }

    /// <returns>False if rows were rejected or the copy did not finish.</returns>
    /// <exception cref="FormatException">The statement is invalid, or the file does not match the table.</exception>
    /// <exception cref="CqlErrorException">The server rejected a request.</exception>
    /// <exception cref="IOException">The file cannot be read or written, or the server does not respond.</exception>
    public async Task<bool> RunAsync(string text, CancellationToken cancellationToken)
    {
        var statement = ForItsInput(CopyStatement.Parse(text));
        var keyspace = statement.Keyspace ?? (keyspaceInUse.Length > 0 ? keyspaceInUse : throw new FormatException("no keyspace is in use: USE one, or COPY keyspace.table"));
        using var interrupt = new InterruptKey(cancellationToken);
        await using var connection = await NodeClient.ConnectAsync(server, interrupt.Token);
        var table = await CopyTable.ReadAsync(connection, keyspace, statement.Table, interrupt.Token);
        return statement.IsImport ? await ImportAsync(statement, table, interrupt.Token) : await ExportAsync(statement, table, interrupt.Token);
    }

    private CopyStatement ForItsInput(CopyStatement statement)
    {
        if (InlineRows is not null)
        {
            // The script has been decoded already.
            return statement with { Options = new Dictionary<string, string>(statement.Options) { ["ENCODING"] = "utf-8" } };
        }

        return IsInputTheScript && statement.IsImport && (statement.Path is null || FilePath.IsStandardInput(statement.Path))
            ? throw new FormatException(@"standard input is the script: put the rows after COPY FROM STDIN, and end them with the line \.")
            : statement;
    }

    /// <summary>With only one column, cqlsh's end mark may be a value that was exported.</summary>
    private Stream OpenInput(CopyStatement statement, CopyTable table) => InlineRows
        ?? ((statement.Columns?.Count ?? table.Columns.Count) > 1 && Console.IsInputRedirected
            ? new StandardInputRows(Console.OpenStandardInput())
            : Console.OpenStandardInput());

    private async Task<bool> ImportAsync(CopyStatement statement, CopyTable table, CancellationToken cancellationToken)
    {
        var import = new CsvImport(server, level, table, CopyOptions.ForImport(statement) with { Report = Console.Error.WriteLine });
        var path = statement.Path is null ? null : FilePath.Expand(statement.Path);
        var refusedPath = statement.Options.TryGetValue("ERRFILE", out var said) ? FilePath.Expand(said) : Path.ChangeExtension(path ?? "stdin", "refused.csv");
        await using var file = path is null ? OpenInput(statement, table) : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        using var progress = new CopyProgress(() => import.Written, () => import.Refused);
        var result = await import.RunAsync(file, refusedPath, cancellationToken);
        progress.Finish("written");
        if (result.Failure is { } failure)
        {
            await Console.Error.WriteLineAsync($"The rest was not read: {failure}. Writing a row twice is harmless, so you can run the same COPY again.");
        }

        if (result.Refused > 0)
        {
            await Console.Error.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"{result.Refused:N0} row{(result.Refused == 1 ? " was" : "s were")} refused: {result.RefusedPath} lists them "
                    + $"with the reasons. Correct them, then load that file with COPY FROM."));
        }

        return result is { Refused: 0, Failure: null };
    }

    private async Task<bool> ExportAsync(CopyStatement statement, CopyTable table, CancellationToken cancellationToken)
    {
        var export = new CsvExport(server, level, table, CopyOptions.ForExport(statement));
        using var progress = new CopyProgress(() => export.Written, static () => 0);
        if (statement.Path is null or "/dev/stdout")
        {
            await TerminalOutput.WriteBytesAsync(output => export.RunAsync(output, cancellationToken));
        }
        else
        {
            await FilePath.WriteWholeAsync(FilePath.Expand(statement.Path), file => export.RunAsync(file, cancellationToken));
        }

        progress.Finish("written");
        if (export.Formulas > 0)
        {
            await Console.Error.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"{export.Formulas:N0} {(export.Formulas == 1 ? "cell begins" : "cells begin")} with =, +, - or @, which a spreadsheet "
                    + $"takes for a formula. To keep such cells as text, use ESCAPEFORMULAS = true with both TO and FROM."));
        }

        return true;
    }
}
