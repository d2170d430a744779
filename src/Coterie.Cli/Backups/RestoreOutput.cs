using System.Globalization;
using System.Text.Json;
using Coterie.Cli.Cql;
using Coterie.Cli.Terminals;
using Coterie.Host.Backups;
using Spectre.Console;

namespace Coterie.Cli.Backups;

/// <summary>Shows a restore: a progress bar per table on a terminal and progress lines elsewhere, then the totals as JSON or as text.</summary>
internal sealed class RestoreOutput(bool json)
{
    public async Task<RestoreProgress> WatchAsync(Func<Action<RestoreProgress>, Task<RestoreProgress>> run)
    {
        if (json || Console.IsOutputRedirected)
        {
            var lines = json ? null : new ProgressLines();
            return await run(progress => lines?.Report(progress.Tables.FirstOrDefault(static table => !table.Done) is { } table
                ? $"{Describe(table)}, {(int)(100 * table.Fraction)} %"
                : progress.Tables.Count == 0 ? "reading the backup" : "all tables are restored"));
        }

        return await ResultTable.CreateConsole(terminal: true)
            .Progress()
            .AutoClear(true)
            .Columns(new TaskDescriptionColumn { Alignment = Justify.Left }, new ProgressBarColumn(), new PercentageColumn(), new ElapsedTimeColumn())
            .StartAsync(context =>
            {
                var bars = new Dictionary<string, ProgressTask>(StringComparer.Ordinal);
                return run(progress =>
                {
                    foreach (var table in progress.Tables)
                    {
                        if (!bars.TryGetValue(table.Table, out var bar))
                        {
                            bars[table.Table] = bar = context.AddTask(Markup.Escape(EscapingWriter.Escape(table.Table)), maxValue: 1);
                        }

                        bar.Description = Markup.Escape(EscapingWriter.Escape(Describe(table)));
                        bar.Value = table.Fraction;
                    }
                });
            });
    }

    public void Show(RestoreProgress restore)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(restore, BackupJson.Default.RestoreProgress));
            return;
        }

        foreach (var table in restore.Tables.Where(static table => table.Done))
        {
            Console.WriteLine(Describe(table));
        }

        foreach (var note in restore.Notes)
        {
            Console.WriteLine($"note: {note}");
        }

        if (restore.Failure is not null)
        {
            Console.Error.WriteLine($"coterie: {restore.Failure}");
        }
    }

    private static string Describe(TableProgress table) => string.Create(CultureInfo.InvariantCulture, $"{table.Table}: {table.Rows:N0} rows");
}
