using System.Globalization;
using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Schema;
using Coterie.Cli.Terminals;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate;

/// <summary>Prints a migration's plan, progress and results. On a terminal, the progress line is updated in place.</summary>
internal sealed class MigrateOutput(TextWriter writer, bool isTerminal, TimeProvider time)
{
    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    public void ShowPlan(ClusterInfo source, ClusterInfo target, int tables, IReadOnlyList<SkippedItem> skipped)
    {
        writer.WriteLine($"from {source.Name} ({source.Version}) to {target.Name}: {tables} tables");
        foreach (var item in skipped)
        {
            writer.WriteLine($"not copied: {item.Kind} {ValueText.Escape(item.Name)}: {ValueText.Escape(item.Reason)}");
        }
    }

    /// <param name="done">The number of token ranges that an interrupted earlier run has already copied.</param>
    public void ShowBegin(int done)
    {
        if (done > 0)
        {
            writer.WriteLine(string.Create(Culture, $"resuming after {done:N0} finished ranges; they will be checked for changes at the end"));
        }
    }

    /// <summary>Runs a phase and shows its progress periodically, and once more at the end.</summary>
    public async Task WatchAsync(string what, Tally tally, Retries retries, Func<Task> run)
    {
        var started = time.GetTimestamp();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(isTerminal ? 0.5 : 10), time);
        var running = run();
        var tick = timer.WaitForNextTickAsync().AsTask();
        while (await Task.WhenAny(running, tick) == tick)
        {
            Show(Line());
            tick = timer.WaitForNextTickAsync().AsTask();
        }

        Show(Line());
        if (isTerminal)
        {
            writer.WriteLine();
        }

        await running;

        string Line()
        {
            var seconds = Math.Max(0.001, time.GetElapsedTime(started).TotalSeconds);
            var part = tally.RangesTotal == 0 ? 1 : (double)tally.RangesDone / tally.RangesTotal;
            var retried = retries.Count > 0 ? string.Create(Culture, $", {retries.Count:N0} requests repeated") : "";
            return string.Create(Culture, $"{what}: {part * 100:N1} %, {tally.SourceRows:N0} rows, {tally.SourceRows / seconds:N0} rows/s{retried}");
        }
    }

    public void ShowCopied(Tally tally, IReadOnlyList<TableCopy> tables)
    {
        writer.WriteLine(string.Create(Culture, $"copied: {tally.Changed:N0} rows written, {tally.Deleted:N0} deleted, {tally.SourceRows:N0} read"));
        ShowProblems(tally, tables);
    }

    public void ShowCompared(Tally tally, IReadOnlyList<TableCopy> tables, int differentOptions)
    {
        var outcome = tally.Different > 0 ? string.Create(Culture, $"{tally.Different:N0} different")
            : differentOptions > 0 ? string.Create(Culture, $"the same rows, but different options ({differentOptions:N0}, listed above)")
            : "alike";
        writer.WriteLine(string.Create(Culture, $"compared: {tally.SourceRows:N0} rows in the source, {tally.TargetRows:N0} in the target: {outcome}"));
        ShowProblems(tally, tables);
    }

    public void ShowLeftBehind(IReadOnlyList<string> tables)
    {
        if (tables.Count > 0)
        {
            writer.WriteLine("incomplete: some tables are not copied, for the reasons above. Once you have moved them in another way, or "
                + $"if you do not need them, add --skip-table {ValueText.Escape(string.Join(' ', tables))}");
        }
    }

    private void ShowProblems(Tally tally, IReadOnlyList<TableCopy> tables)
    {
        foreach (var example in tally.Examples)
        {
            writer.WriteLine($"  {ValueText.Escape(example)}");
        }

        if (tally.Different > tally.Examples.Count)
        {
            writer.WriteLine(string.Create(Culture, $"  and {tally.Different - tally.Examples.Count:N0} more"));
        }

        foreach (var table in tables.Where(static table => table.Failure is not null))
        {
            writer.WriteLine($"gave up on: {table.Shape.FullName}: {ValueText.Escape(table.Failure!)}");
        }
    }

    private void Show(string line)
    {
        if (isTerminal)
        {
            // Return to the start of the line and clear it.
            TerminalOutput.RawOut.Write($"\r\e[K{line}");
        }
        else
        {
            writer.WriteLine(line);
        }
    }
}
