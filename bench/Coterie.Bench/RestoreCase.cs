using System.Diagnostics;
using System.Globalization;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Backs up a table of three nodes, and measures its restore into a new cluster of five.</summary>
internal static class RestoreCase
{
    public static async Task RunAsync(int rows)
    {
        using var directory = new TemporaryDirectory();
        var backups = Directory.CreateDirectory(directory["backups"]).FullName;
        await using (var source = await LargeTable.StartAsync(rows))
        {
            await CommandAsync(source.Node(0), "backup", "--to", backups);
        }

        var nodes = NodeConfiguration.Cluster(directory["new"], 5);
        var processes = nodes.Select(static node => node.Start()).ToList();
        try
        {
            await Task.WhenAll(processes.Select(static process => process.LineAsync(" Up: ")));
            var (watch, cpu) = (Stopwatch.StartNew(), CpuSeconds());
            Console.Write(await CommandAsync(nodes[0], "restore", "--from", backups));
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"restored into five nodes in {watch.Elapsed.TotalSeconds:F1} s, with {CpuSeconds() - cpu:F1} s of CPU time"));
        }
        finally
        {
            await Task.WhenAll(processes.Select(static process => process.DisposeAsync().AsTask()));
        }

        double CpuSeconds() => processes.Sum(static process => ProcessFigures.CpuSeconds(process.Id));
    }

    private static async Task<string> CommandAsync(NodeConfiguration contact, params string[] arguments)
    {
        var result = await CoterieCommand.RunAsync([.. arguments, "--contact", contact.Admin.ToString()]);
        return result.ExitCode == 0 ? result.Output : throw new InvalidOperationException(result.ToString());
    }
}
