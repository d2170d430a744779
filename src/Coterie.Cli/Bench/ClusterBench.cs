using System.Globalization;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.Model.Consistency;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Cli.Bench;

/// <summary>Benchmarks a running cluster: creates the table, fills it if the workload reads, then measures.</summary>
internal static class ClusterBench
{
    public static async Task<int> RunAsync(BenchSettings settings, BenchOutput output, CancellationToken cancellationToken)
    {
        try
        {
            var options = await PrepareAsync(settings, cancellationToken);
            if (settings.Workload is BenchWorkload.Read or BenchWorkload.Mixed)
            {
                output.Progress(string.Create(CultureInfo.InvariantCulture, $"writing {settings.Rows:N0} rows"));
                var filled = new LoadLoop(options with { Rate = null, Consistency = ConsistencyLevel.Quorum }).Fill(cancellationToken);
                if (filled.Errors.Count > 0)
                {
                    Console.Error.WriteLine($"coterie: filling the table failed: {string.Join(", ", filled.Errors.Select(error => $"{error.Value} {error.Key}"))}");
                    return ExitCodes.Failure;
                }
            }

            output.Progress($"{settings.Workload} at {ConsistencyLevelNames.Format(settings.Consistency)} on {string.Join(", ", options.Servers)}");
            var report = new LoadLoop(options).Run(cancellationToken);
            output.Show(BenchOutput.Describe(settings, report));
            return report.Operations > 0 ? ExitCodes.Success : ExitCodes.Failure;
        }
        catch (Exception e) when (e is IOException or CqlErrorException or FormatException)
        {
            Console.Error.WriteLine($"coterie: {e.Message}");
            return e is IOException ? ExitCodes.Unavailable : ExitCodes.Failure;
        }
    }

    private static async Task<LoadOptions> PrepareAsync(BenchSettings settings, CancellationToken cancellationToken)
    {
        var target = await BenchTarget.FindAsync(settings, cancellationToken);
        var counts = settings.Workload == BenchWorkload.Count;
        var table = $"{target.Keyspace}.{(counts ? "counts" : "data")}";
        await target.ExecuteAsync($"CREATE TABLE IF NOT EXISTS {table} (id bigint PRIMARY KEY, value {(counts ? "counter" : "blob")})", cancellationToken);
        ReadOnlyMemory<byte> write = default, read = default;
        foreach (var server in target.Servers)
        {
            // Prepare the statements on every node. All nodes return the same ids.
            await using var one = await target.ConnectAsync(server, cancellationToken);
            write = await one.PrepareAsync(counts ? $"UPDATE {table} SET value = value + ? WHERE id = ?" : $"INSERT INTO {table} (id, value) VALUES (?, ?)", cancellationToken);
            read = await one.PrepareAsync($"SELECT value FROM {table} WHERE id = ?", cancellationToken);
        }

        var load = settings.LoadOn(target.Servers, write, read);
        return counts ? load with { ValueFirst = true, ValueBytes = sizeof(long) } : load;
    }
}
