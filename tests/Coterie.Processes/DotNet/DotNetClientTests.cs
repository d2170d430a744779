using Coterie.Clients;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.DotNet;

/// <summary>The .NET client against real processes.</summary>
public sealed class DotNetClientTests : IDisposable
{
    private const int Tasks = 64;

    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    /// <summary>The client gets more time and attempts than by default, so that a busy machine does not use them up.</summary>
    [Fact]
    [Long]
    public async Task No_safe_request_fails_and_counters_are_exact_while_nodes_die_pause_join_and_leave()
    {
        var nodes = NodeConfiguration.Growing(_directory.Path, first: 3, joining: 1);
        List<CoterieProcess> processes = [.. nodes[..3].Select(static node => node.Start())];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        try
        {
            await Task.WhenAll(processes.Select(static process => process.LineAsync(" Up: ")));
            await using var db = new CoterieClient($"Contact Points={nodes[0].Cql};Keyspace=k;Timeout=120;Max Attempts=100");
            await CreateAsync(db);
            var (rounds, running) = (new int[Tasks], new SemaphoreSlim(0));
            Task[] workers = [.. Enumerable.Range(0, Tasks).Select(task => WorkAsync(db, task, rounds, running, stop.Token))];

            for (var i = 0; i < 3; i++)
            {
                await DuringLoadAsync(() => processes[i].Signal(PosixSignalNumber.Kill));
                await processes[i].DisposeAsync();
                processes[i] = await nodes[i].StartUpAsync();
                await ConnectedAsync(3);
                await DuringLoadAsync(() => processes[i].Signal(PosixSignalNumber.Stop));
                processes[i].Signal(PosixSignalNumber.Continue);
                await ConnectedAsync(3);
            }

            var joining = nodes[3].StartUpAsync("--join", nodes[0].Peer.ToString());
            await WithLoadUntilAsync(joining);
            processes.Add(await joining);
            await ConnectedAsync(4);
            var leaving = CoterieCommand.RunAsync("leave", "--contact", nodes[0].Admin.ToString());
            await WithLoadUntilAsync(leaving);
            Assert.Equal(0, (await leaving).ExitCode);
            await Until.TrueAsync("the client forgets the node that left", () => db.Nodes.All(node => !node.Address.Equals(nodes[0].Cql)));
            await stop.CancelAsync();
            await Task.WhenAll(workers);

            var counted = await db.QueryAsync<(int Task, long N)>($"SELECT task, n FROM counts", Cancel).AggregateBy(static row => row.Task, 0L, static (sum, row) => sum + row.N).ToListAsync(Cancel);
            Assert.Equal(rounds.Select(static one => (long)one), counted.OrderBy(static one => one.Key).Select(static one => one.Value));

            Task ConnectedAsync(int count) => Until.TrueAsync($"{count} nodes are connected", () => db.Nodes.Count(static node => node.IsConnected) == count);

            // The fault strikes when the first of these rounds has ended. All rounds must end in spite of it.
            async Task DuringLoadAsync(Action fault)
            {
                var target = rounds.Sum() + (8 * Tasks);
                running.Release(8 * Tasks);
                await ReachAsync(target - (8 * Tasks) + 1);
                fault();
                running.Release(Tasks);
                await ReachAsync(target + Tasks);
            }

            async Task WithLoadUntilAsync(Task change)
            {
                while (!change.IsCompleted)
                {
                    var target = rounds.Sum() + Tasks;
                    running.Release(Tasks);
                    await ReachAsync(target);
                }
            }

            async Task ReachAsync(int total)
            {
                while (rounds.Sum() < total)
                {
                    await await Task.WhenAny([.. workers, Task.Delay(Until.Pause, Cancel)]);
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
            foreach (var process in processes)
            {
                await process.DisposeAsync();
            }
        }
    }

    [Fact]
    [Long]
    public async Task A_hundred_thousand_increments_of_one_row_are_not_refused()
    {
        await using var cluster = await DevCluster.StartAsync();
        await using var db = new CoterieClient($"Contact Points={cluster.Cql(1)};Keyspace=k;Timeout=120;Connection Timeout=60");
        await CreateAsync(db);

        await Parallel.ForAsync(0, 100_000, new ParallelOptions { MaxDegreeOfParallelism = Tasks }, async (_, cancel) =>
            await db.ExecuteAsync($"UPDATE counts SET n = n + 1 WHERE task = {0} AND part = 0", cancel));

        Assert.Equal(100_000, await db.QueryFirstOrDefaultAsync<long>($"SELECT n FROM counts", Cancel));
    }

    private static async Task CreateAsync(CoterieClient db)
    {
        await db.ExecuteAsync($$"""CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}""", Cancel);
        await db.ExecuteAsync($"CREATE TABLE latest (task int PRIMARY KEY, round int)", Cancel);
        await db.ExecuteAsync($"CREATE TABLE counts (task int, part int, n counter, PRIMARY KEY ((task, part)))", Cancel);
    }

    /// <summary>Writes, reads and counts once for each permit. A new counter row every 500 rounds stays below the limit on ids.</summary>
    private static async Task WorkAsync(CoterieClient db, int task, int[] rounds, SemaphoreSlim running, CancellationToken stop)
    {
        while (await Record.ExceptionAsync(() => running.WaitAsync(stop)) is null)
        {
            var round = rounds[task];
            await db.ExecuteAsync($"INSERT INTO latest (task, round) VALUES ({task}, {round})", Cancel);
            Assert.Equal(round, await db.QueryFirstOrDefaultAsync<int?>($"SELECT round FROM latest WHERE task = {task}", Cancel));
            await db.ExecuteAsync($"UPDATE counts SET n = n + 1 WHERE task = {task} AND part = {round / 500}", Cancel);
            Volatile.Write(ref rounds[task], round + 1);
        }
    }
}
