using System.Globalization;
using Coterie.Cli.Terminals;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Tools.Copy;
using Microsoft.AspNetCore.WebUtilities;

namespace Coterie.Cli.Cql.Copy;

/// <summary>Runs COPY. Progress goes to standard error, because the rows may go to standard output.</summary>
/// <param name="level">The level that the user has chosen, if any. By default an export reads at QUORUM, so that it lacks no rows.</param>
internal sealed class CopyCommand(CqlServer server, ConsistencyLevel? level, string keyspaceInUse)
{
    /// <summary>How much of a pipe is kept in memory. A longer input is kept in a temporary file.</summary>
    private const int PipeMemoryBytes = 16 * 1024 * 1024;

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
        if (statement.Options.GetValueOrDefault("RATEFILE") is { Length: > 0 })
        {
            Console.Error.WriteLine("RATEFILE is not written: the rate goes to standard error");
        }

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
        var options = CopyOptions.ForImport(statement) with { Report = Console.Error.WriteLine, WarnsOfEndMark = statement.Path is null };
        var import = level is ConsistencyLevel.Serial or ConsistencyLevel.LocalSerial
            ? throw new FormatException("COPY FROM cannot write at a serial level: choose another with CONSISTENCY")
            : new CsvImport(server, level ?? CqlShell.DefaultLevel, table, options);
        List<string?> paths = statement.Path is null ? [null] : [.. FilePatterns.Find(statement.Path)];
        var refusedPath = statement.Options.GetValueOrDefault("ERRFILE") is { Length: > 0 } given ? FilePath.Expand(given) : null;
        var results = new List<ImportResult>();
        using var progress = new CopyProgress(() => import.Written, () => import.Refused);
        try
        {
            foreach (var path in paths.TakeWhile(_ => results is not [.., { Failure: not null }]))
            {
                if (paths.Count > 1)
                {
                    options.Report($"{path}:");
                }

                await using var file = path is null
                    ? OpenInput(statement, table)
                    : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);

                // Detecting the escape may read the input again.
                await using var kept = file.CanSeek || options.Escape is not null
                    ? null
                    : new FileBufferingReadStream(file, PipeMemoryBytes, bufferLimit: null, Path.GetTempPath());
                var refused = refusedPath ?? Path.ChangeExtension(path ?? "stdin", "refused.csv");
                results.Add(await import.RunAsync(kept ?? file, refused, cancellationToken));
            }
        }
        finally
        {
            // An error in one file must not hide what was imported from those before it.
            if (results.Count > 0)
            {
                progress.Finish("written");
                results.ForEach(result => Report(statement, result));
            }
        }

        return results.TrueForAll(static result => result is { Refused: 0, Failure: null });
    }

    private static void Report(CopyStatement statement, ImportResult result)
    {
        if (result.Failure is { } failure)
        {
            Console.Error.WriteLine(
                $"The rest was not read: {failure}. Writing a row twice is harmless, so you can run the same COPY again.");
        }

        if (result.Refused > 0)
        {
            Console.Error.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{result.Refused:N0} row{(result.Refused == 1 ? " was" : "s were")} refused: {result.RefusedPath} lists them "
                    + $"with the reasons. Correct them, then load that file with COPY FROM"
                    + $"{CopyOptions.ForRefusedRows(statement, result.Escape)}."));
        }
    }

    private async Task<bool> ExportAsync(CopyStatement statement, CopyTable table, CancellationToken cancellationToken)
    {
        var export = new CsvExport(server, level ?? ConsistencyLevel.Quorum, table, CopyOptions.ForExport(statement));
        using var progress = new CopyProgress(() => export.Written, static () => 0);
        if (statement.Path is null or "/dev/stdout")
        {
            await TerminalOutput.WriteBytesAsync(output => export.RunAsync(write => write(output), cancellationToken));
        }
        else
        {
            var (path, files) = (FilePath.Expand(statement.Path), 0);
            await export.RunAsync(write => FilePath.WriteWholeAsync(files++ == 0 ? path : $"{path}.{files - 1}", write), cancellationToken);
            if (statement.Options.ContainsKey("MAXOUTPUTSIZE") && File.Exists($"{path}.{files}"))
            {
                Console.Error.WriteLine($"warning: {path}.{files} and any later files are not part of this export");
            }
        }

        progress.Finish("written");
        return true;
    }
}
