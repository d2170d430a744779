using System.Globalization;
using Coterie.Clients;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>
/// Appends to an event log for long enough that its rows expire and leave the disk, and prints each minute's costs for one replica. A read
/// by key from a table that never changes shows how fast the machine was in that minute.
/// </summary>
/// <remarks>With COTERIE_CASSANDRA set to "ADDRESS PID DIRECTORY", that one-node Cassandra gets the same load in turns.</remarks>
internal static class EventsCase
{
    private const int Devices = 1_000;
    private const int AppendsPerMinute = 50_000;
    private const int ReadsPerMinute = 3_000;
    private const int ValueBytes = 100;

    /// <summary>A value, a bigint and a timeuuid.</summary>
    private const int EventBytes = ValueBytes + 8 + 16;

    /// <summary>Coterie keeps an expired row for 31 minutes even without a grace period (decision 0003), so Cassandra gets that grace period.</summary>
    private const string CassandraOptions = "gc_grace_seconds = 1860 AND memtable_flush_period_in_ms = 120000 AND compaction = "
        + "{'class': 'TimeWindowCompactionStrategy', 'compaction_window_unit': 'MINUTES', 'compaction_window_size': 5}";

    public static async Task RunAsync(int minutes)
    {
        await using var cluster = await BenchCluster.StartAsync();
        List<Log> logs = [await Log.CreateAsync("Coterie", $"{cluster.Servers[0]}", 3, cluster.ProcessId(0), cluster.Node(0).DataDirectory, "gc_grace_seconds = 0")];
        if (Environment.GetEnvironmentVariable("COTERIE_CASSANDRA")?.Split(' ', 3) is [var address, var process, var directory])
        {
            logs.Add(await Log.CreateAsync("Cassandra", address, 1, int.Parse(process, CultureInfo.InvariantCulture), directory, CassandraOptions));
        }

        Console.WriteLine("minute            append µs  latest µs  by key µs  all CPU s files MB  bytes written for each byte");
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
        for (var minute = 1; minute <= minutes; minute++, await timer.WaitForNextTickAsync())
        {
            foreach (var log in logs)
            {
                await log.RunMinuteAsync(minute);
            }
        }

        logs.ForEach(static log => log.Db.Dispose());
    }

    private sealed record Log(string Name, CoterieClient Db, int Process, string Directory)
    {
        private readonly long _writtenAtStart = ProcessFigures.BytesWritten(Process);
        private double _cpuSeconds = ProcessFigures.CpuSeconds(Process);

        public static async Task<Log> CreateAsync(string name, string address, int copies, int process, string directory, string options)
        {
            var db = new CoterieClient($"Contact Points={address};Default Keyspace=logs;Timeout=120;Connection Timeout=60;Max Attempts=20");
            var keyspace = $"CREATE KEYSPACE logs WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {copies}}}";
            await db.ExecuteAsync(CqlStatement.FromText(keyspace));
            await db.ExecuteAsync($"CREATE TABLE devices (device bigint PRIMARY KEY, v blob)");
            await db.ExecuteAsync(CqlStatement.FromText(
                "CREATE TABLE events (device bigint, at timeuuid, v blob, PRIMARY KEY (device, at)) "
                + $"WITH CLUSTERING ORDER BY (at DESC) AND default_time_to_live = 300 AND {options}"));
            var log = new Log(name, db, process, directory);
            await log.CostAsync(Devices, device => db.ExecuteAsync($"INSERT INTO devices (device, v) VALUES ({device}, {Value()})"));
            return log;
        }

        public async Task RunMinuteAsync(int minute)
        {
            var repeatable = new RequestOptions { SafeToRepeat = true };
            var append = await CostAsync(AppendsPerMinute, device => Db.ExecuteAsync($"INSERT INTO events (device, at, v) VALUES ({device}, now(), {Value()})", repeatable));
            var latest = await CostAsync(ReadsPerMinute, device => Db.QueryFirstOrDefaultAsync<byte[]>($"SELECT v FROM events WHERE device = {device} LIMIT 20"));
            var byKey = await CostAsync(2 * ReadsPerMinute, device => Db.QueryFirstOrDefaultAsync<byte[]>($"SELECT v FROM devices WHERE device = {device}"));
            var before = _cpuSeconds;
            _cpuSeconds = ProcessFigures.CpuSeconds(Process);

            // RocksDB's and Cassandra's table files, without their logs.
            var files = BenchCluster.BytesIn(Directory, "*.sst") + BenchCluster.BytesIn(Directory, "*.db");
            var written = (ProcessFigures.BytesWritten(Process) - _writtenAtStart) / ((double)minute * AppendsPerMinute * EventBytes);
            Console.WriteLine(FormattableString.Invariant(
                $"{minute,6} {Name,-10} {append,9:F0}  {latest,9:F0}  {byKey,9:F0}  {_cpuSeconds - before,9:F1}  {files / 1e6,7:F0}  {written,5:F1}"));
        }

        private static byte[] Value()
        {
            var value = new byte[ValueBytes];
            Random.Shared.NextBytes(value);
            return value;
        }

        /// <summary>The node's CPU time for each request, in microseconds.</summary>
        private async Task<double> CostAsync(int requests, Func<long, Task> once)
        {
            var before = ProcessFigures.CpuSeconds(Process);
            await Parallel.ForAsync(0, requests, new ParallelOptions { MaxDegreeOfParallelism = 256 }, (i, _) => new ValueTask(once(i % Devices)));
            return (ProcessFigures.CpuSeconds(Process) - before) / requests * 1e6;
        }
    }
}
