using System.Diagnostics;
using System.Globalization;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Backs up a table of three nodes, and measures its restore under another name.</summary>
internal static class RestoreCase
{
    public static async Task RunAsync(int rows)
    {
        using var backups = new TemporaryDirectory();
        await using var cluster = await LargeTable.StartAsync(rows);
        await CommandAsync("backup", "--to", backups.Path);
        var (watch, cpu) = (Stopwatch.StartNew(), cluster.CpuSeconds());
        await CommandAsync("restore", "--from", backups.Path, "--table", LargeTable.Name, "--as", "restored");
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{rows} rows: restored in {watch.Elapsed.TotalSeconds:F1} s, with {cluster.CpuSeconds() - cpu:F1} s of CPU time"));

        async Task CommandAsync(params string[] arguments)
        {
            if (await CoterieCommand.RunAsync([.. arguments, "--contact", cluster.Node(0).Admin.ToString()]) is { ExitCode: not 0 } failed)
            {
                throw new InvalidOperationException(failed.ToString());
            }
        }
    }
}
