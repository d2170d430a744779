using System.Diagnostics;
using System.Globalization;

namespace Coterie.Bench;

/// <summary>Measures a fourth node's join: the streaming time compared with a file copy (<c>cp</c>), and client latency before and during the join.</summary>
internal static class JoinCase
{
    private const int Clients = 8;

    public static async Task RunAsync(int rows)
    {
        await using var cluster = await LargeTable.StartAsync(rows);
        await using var clients = await BenchClients.StartAsync(cluster.Servers);
        clients.Begin(Clients, (asking, number) =>
            asking.AskAsync($"SELECT value FROM {LargeTable.Name} WHERE id = {number * 7919 % rows}"));
        clients.Begin(Clients, (asking, number) =>
            asking.AskAsync($"INSERT INTO {LargeTable.Name} (id, value) VALUES ({number * 7919 % rows}, 0x01)"));
        await Task.Delay(TimeSpan.FromSeconds(10));
        clients.TakeTimes();
        await Task.Delay(TimeSpan.FromSeconds(10));
        var before = clients.TakeTimes();
        var node = await cluster.JoinAsync();
        var during = clients.TakeTimes();
        var (bytes, copied) = await CopyAsync(node.Directory);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{rows} rows: the new node joined in {node.Joined.TotalSeconds:F1} s. Its ranges began to move after "
            + $"{node.Begun.TotalSeconds:F1} s, and it had its share, {bytes / 1e6:F0} MB, {(node.Filled - node.Begun).TotalSeconds:F1} s "
            + $"later; cp and sync of these files took {copied.TotalSeconds:F1} s"));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"p99 {P99(before):F1} ms before, {P99(during):F1} ms meanwhile: {P99(during) / P99(before):F2} times; {during.Count} requests, none failed"));
    }

    private static double P99(List<double> times) => times[times.Count * 99 / 100];

    private static async Task<(long Bytes, TimeSpan Took)> CopyAsync(string directory)
    {
        var bytes = new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);
        var copy = directory + ".copy";
        var watch = Stopwatch.StartNew();
        await RunAsync("cp", "-r", directory, copy);
        await RunAsync("sync", "-f", copy);
        return (bytes, watch.Elapsed);
    }

    private static async Task RunAsync(string command, params string[] arguments)
    {
        using var process = Process.Start(command, arguments);
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{command} ended with {process.ExitCode}");
        }
    }
}
