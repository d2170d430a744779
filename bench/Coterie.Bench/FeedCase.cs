using System.Diagnostics;
using Coterie.Clients;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Measures what a change feed costs, how soon its readers get a write, and how both change with a dead node or a large backlog.</summary>
/// <param name="turn">The length of one turn of writes. All other durations and counts are multiples of it.</param>
internal sealed class FeedCase(BenchCluster cluster, CoterieClient db, TimeSpan turn)
{
    private const int WarmUpRounds = 2;
    private const int Rounds = 9;
    private const int IdleTables = 10;
    private const int IdleWindows = 7;
    private const int RecordsPerTurnSecond = 5_000;

    /// <summary>Measured: 0.26 to 0.53, depending on the run and the kind of table.</summary>
    private const double WriteRatioBound = 0.18;
    private const double WriteRatioAim = 0.3;

    /// <summary>Measured: 24.</summary>
    private const double ReadRatioBound = 5;

    // The load fills most of two cores. The median has measured 21 to 59 ms, and 150 ms while nodes compile their code; the p99 is about
    // four times the median. A feed that falls behind takes seconds.
    private const double MedianMillisecondsBound = 300;
    private const double MedianMillisecondsAim = 50;
    private const double P99MillisecondsBound = 1_500;
    private const double P99MillisecondsAim = 250;

    /// <summary>Pauses have measured 0.2 to 0.3 s, and up to 3.3 s while nodes compile their code or the machine is busy.</summary>
    private const double PauseMillisecondsBound = 6_000;
    private const double PauseMillisecondsAim = 2_000;

    /// <summary>The CPU time a second below which three nodes count as idle, as in <see cref="RestCase"/>.</summary>
    private const double IdleMillisecondsMax = 45;

    /// <summary>Measured: 4 ms. Idle clusters that should cost the same have differed by 5.</summary>
    private const double IdleExcessBound = 15;
    private const double IdleExcessAim = 5;

    /// <summary>Measured: 0.97 to 1.02.</summary>
    private const double MemoryGrowthBound = 1.25;

    /// <summary>Costs that should be equal have differed by half. One in proportion to the run or the backlog gives 5 to 10.</summary>
    private const double CpuGrowthBound = 2.5;
    private const double CpuGrowthAim = 1.25;

    /// <summary>The caches are small, so that filling them does not count as growth.</summary>
    private static readonly string[] Settings = ["--Storage:BlockCache=64MiB", "--Storage:RowCache=16MiB"];

    public static async Task RunAsync(int seconds)
    {
        await using var cluster = await BenchCluster.StartAsync(Settings);
        await using var db = Connect(cluster);
        var run = new FeedCase(cluster, db, TimeSpan.FromSeconds(seconds));
        await run.IdleAsync();
        await run.RatesAsync();
        var followed = await FeedTable.CreateAsync(db, "k", "followed");
        await run.DelayAsync(followed);

        // This needs a first node whose memory has reached its working size, so it comes before that node is killed.
        await run.GrowthAsync(seconds * RecordsPerTurnSecond);
        await run.PausesAsync(followed);
    }

    private static CoterieClient Connect(BenchCluster cluster) => new($"Contact Points={string.Join(',', cluster.Servers)};Timeout=60;Max Attempts=20");

    /// <summary>Compares with a second cluster at the same time, so that other load on the machine affects both equally.</summary>
    private async Task IdleAsync()
    {
        await using var plain = await BenchCluster.StartAsync(Settings);
        await using var plainDb = Connect(plain);
        for (var i = 0; i < IdleTables; i++)
        {
            await (await FeedTable.CreateAsync(plainDb, "k", $"idle{i}", hasFeed: false)).WriteManyAsync(10);
            var table = await FeedTable.CreateAsync(db, "k", $"idle{i}");
            await table.WriteManyAsync(10);
            await table.CatchUpAsync();
        }

        // New processes go on compiling their code for a while.
        await Polling.UntilAsync("the nodes are idle", TimeSpan.Zero, async () =>
            await UsageAsync(2 * turn) is { With: <= IdleMillisecondsMax, Without: <= IdleMillisecondsMax });
        var windows = new List<(double With, double Without)>();
        while (windows.Count < IdleWindows)
        {
            windows.Add(await UsageAsync(2 * turn));
        }

        var (with, without) = (Figures.Median(windows.Select(static one => one.With)), Figures.Median(windows.Select(static one => one.Without)));
        Say($"three idle nodes with {IdleTables} tables: {with:F1} ms of CPU a second with feeds, {without:F1} without");
        Verdict.AtMost($"ms of CPU a second for {IdleTables} idle feeds", with - without, IdleExcessBound, IdleExcessAim);

        async Task<(double With, double Without)> UsageAsync(TimeSpan window)
        {
            var before = (With: cluster.CpuSeconds(), Without: plain.CpuSeconds());
            await Task.Delay(window);
            return ((cluster.CpuSeconds() - before.With) * 1000 / window.TotalSeconds, (plain.CpuSeconds() - before.Without) * 1000 / window.TotalSeconds);
        }
    }

    private async Task RatesAsync()
    {
        var (table, writes) = await WriteRateAsync("leaderless", "k", onePartition: false);
        var watch = Stopwatch.StartNew();
        var reads = (await Task.WhenAll(Enumerable.Range(0, FeedTable.Shards).Select(ReadAllAsync))).Sum() / watch.Elapsed.TotalSeconds;
        Say($"reading a backlog of {table.Written} records: {reads:F0} a second");
        Verdict.AtLeast("rate of reading a backlog, against writes with a feed", reads / writes, ReadRatioBound);

        await cluster.CreateLeaderBasedAsync("g");
        await WriteRateAsync("leader-based", "g", onePartition: false);
        await WriteRateAsync("leader-based, one partition", "g", onePartition: true);

        async Task<long> ReadAllAsync(int shard)
        {
            var records = 0L;
            while (await table.ReadAsync(shard) is { Count: > 0 } ids)
            {
                records += ids.Count;
            }

            return records;
        }
    }

    /// <summary>Writes to a table with a feed and to one without. They take turns.</summary>
    private async Task<(FeedTable Table, double Rate)> WriteRateAsync(string what, string keyspace, bool onePartition)
    {
        var name = onePartition ? "one" : "many";
        var table = await FeedTable.CreateAsync(db, keyspace, name, hasFeed: true, onePartition);
        var plain = await FeedTable.CreateAsync(db, keyspace, $"{name}_plain", hasFeed: false, onePartition);
        var rounds = new List<(double With, double Without)>();
        for (var round = 0; round < WarmUpRounds + Rounds; round++)
        {
            rounds.Add((await RateAsync(table), await RateAsync(plain)));
        }

        rounds.RemoveRange(0, WarmUpRounds);
        var (with, without) = (Figures.Median(rounds.Select(static one => one.With)), Figures.Median(rounds.Select(static one => one.Without)));
        var ratio = Figures.Median(rounds.Select(static one => one.With / one.Without));
        Say($"writes a second, {what}: {with:F0} with a feed, {without:F0} without");
        Verdict.AtLeast($"{what}: rate of writes with a feed, against none", ratio, WriteRatioBound, WriteRatioAim);
        return (table, with);

        async Task<double> RateAsync(FeedTable to)
        {
            var (before, watch) = (to.Written, Stopwatch.StartNew());
            await to.WriteWhileAsync(() => watch.Elapsed < turn);
            await (to == table ? to.CatchUpAsync() : Task.CompletedTask);
            return (to.Written - before) / watch.Elapsed.TotalSeconds;
        }
    }

    private async Task DelayAsync(FeedTable table)
    {
        await WarmUpAsync(table);
        var calm = await FeedDelays.MeasureAsync(table, Task.Delay(5 * turn));
        Verdict.AtMost("median ms from acknowledgement to reader", calm.Median, MedianMillisecondsBound, MedianMillisecondsAim);
        Verdict.AtMost("p99 ms from acknowledgement to reader", calm.P99, P99MillisecondsBound, P99MillisecondsAim);
    }

    /// <summary>Kills each node in turn, and so each shard's sequencer once.</summary>
    private async Task PausesAsync(FeedTable table)
    {
        for (var node = 0; node < 3; node++)
        {
            var pause = (await FeedDelays.MeasureAsync(table, KillAsync(node))).LongestPause;
            Verdict.AtMost($"longest pause of a shard at node {node + 1}'s kill, ms", pause, PauseMillisecondsBound, PauseMillisecondsAim);
            await cluster.StartNodeAsync(node, Settings);
            await RecoverAsync();
            await WarmUpAsync(table);
        }

        async Task KillAsync(int node)
        {
            await Task.Delay(turn / 2);
            await cluster.KillAsync(node);
            await Task.Delay(2 * turn);
        }
    }

    /// <summary>A node compiles its code for the first half minute under this load, and takes most of a core for it.</summary>
    private Task<FeedDelays> WarmUpAsync(FeedTable table) => FeedDelays.MeasureAsync(table, Task.Delay(12 * turn));

    /// <summary>Measures the first node only, which has the backlog.</summary>
    private async Task GrowthAsync(int records)
    {
        var table = await FeedTable.CreateAsync(db, "k", "growing");
        var parts = new List<Cost>();

        // Each part is long enough to include flushes of the store.
        while (parts.Count < 10)
        {
            parts.Add(await CostAsync(4 * records, WriteAsync));
        }

        Compare($"the start and the end of a run of {40 * records} records", Cost.MedianOf(parts[..3]), Cost.MedianOf(parts[^3..]));
        Compare($"a backlog of {records} and of {10 * records} records", await CostAsync(records, DrainAsync), await CostAsync(10 * records, DrainAsync));

        async Task<double> WriteAsync(int count)
        {
            var before = FirstNodeCpuSeconds();
            await table.WriteManyAsync(count);
            await table.CatchUpAsync();
            return FirstNodeCpuSeconds() - before;
        }

        // The others are paused, not killed, since the fixed cost of two starts would be charged to the records of a small backlog.
        async Task<double> DrainAsync(int count)
        {
            SignalOthers(PosixSignalNumber.Stop);
            await Polling.UntilAsync("the others count as down", TimeSpan.FromMilliseconds(200), async () =>
                db.Nodes.Count(static node => node.IsConnected) == 1 && await cluster.MetricAsync("coterie_node_up", node: 0) == 1);
            await table.WriteManyAsync(count, Consistency.One);
            var before = FirstNodeCpuSeconds();
            SignalOthers(PosixSignalNumber.Continue);
            await RecoverAsync();
            await table.CatchUpAsync();
            return FirstNodeCpuSeconds() - before;
        }

        void SignalOthers(PosixSignalNumber signal)
        {
            Signals.Send(cluster.ProcessId(1), signal);
            Signals.Send(cluster.ProcessId(2), signal);
        }

        static void Compare(string what, Cost first, Cost second)
        {
            Say($"{what}: {first.Microseconds:F0} and {second.Microseconds:F0} µs each, {first.Megabytes:F0} MB at first");
            Verdict.AtMost($"{what}: ratio of CPU time", second.Microseconds / first.Microseconds, CpuGrowthBound, CpuGrowthAim);
            Verdict.AtMost($"{what}: ratio of memory", second.Megabytes / first.Megabytes, MemoryGrowthBound);
        }
    }

    /// <param name="run">Passes that many records through the feed, and returns the CPU seconds.</param>
    private async Task<Cost> CostAsync(int records, Func<int, Task<double>> run)
    {
        var (running, most) = (run(records), 0L);
        do
        {
            most = Math.Max(most, ProcessFigures.Memory(cluster.ProcessId(0)));
        }
        while (await Task.WhenAny(running, Task.Delay(50)) != running);
        return new Cost(await running / records * 1e6, most / 1e6);
    }

    private double FirstNodeCpuSeconds() => ProcessFigures.CpuSeconds(cluster.ProcessId(0));

    /// <summary>Waits until the nodes see each other, have delivered their hints, and are connected to the client.</summary>
    private Task RecoverAsync() => Polling.UntilAsync("the cluster has recovered", TimeSpan.FromMilliseconds(500), async () =>
        db.Nodes.All(static node => node.IsConnected)
        && await cluster.MetricAsync("coterie_node_up") == 3 * 3
        && await cluster.MetricAsync("coterie_hints_waiting") == 0);

    private static void Say(FormattableString figures) => Console.WriteLine(FormattableString.Invariant(figures));

    /// <summary>The CPU time for each record, and the peak memory.</summary>
    private sealed record Cost(double Microseconds, double Megabytes)
    {
        public static Cost MedianOf(List<Cost> costs) =>
            new(Figures.Median(costs.Select(static one => one.Microseconds)), Figures.Median(costs.Select(static one => one.Megabytes)));
    }
}
