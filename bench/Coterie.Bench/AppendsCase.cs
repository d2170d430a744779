using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Events;

namespace Coterie.Bench;

/// <summary>
/// Compares the nodes' CPU time for an append to a long stream with that for a conditional UPDATE of a table with a feed.
/// </summary>
internal static class AppendsCase
{
    private const int Streams = 32;
    private const int EarlierEvents = 3_000;
    private const int Rounds = 7;
    private const int WritesOfStream = 150;

    /// <summary>
    /// The bound on an append's CPU time, as a multiple of the UPDATE's. An append that read its whole stream
    /// would cost many times as much.
    /// </summary>
    private const double RatioBound = 2.5;
    private const double RatioAim = 1.5;

    public static async Task RunAsync()
    {
        await using var cluster = await BenchCluster.StartAsync();
        await using var db = new CoterieClient($"Contact Points={cluster.Servers[0]};Default Keyspace=k;Consistency=QUORUM");
        var store = new EventStore<string>(db, JsonSerializerOptions.Default.GetTypeInfo<string>(), "events");
        await store.CreateTableAsync();
        await db.ExecuteAsync($$"""CREATE TABLE states (id text PRIMARY KEY, version bigint, data text) WITH feed = {'shards': 4}""");
        var (data, versions, ratios) = (new string('x', 200), new long[Streams], new List<double>());
        for (var stream = 0; stream < Streams; stream++)
        {
            await db.ExecuteAsync($"INSERT INTO states (id, version) VALUES ({$"{stream}"}, 0) IF NOT EXISTS");
            while (versions[stream] < EarlierEvents)
            {
                versions[stream] = await store.AppendAsync($"{stream}", Enumerable.Repeat(data, 100), versions[stream]);
            }
        }

        for (var round = 0; round < Rounds; round++)
        {
            var updates = await CpuSecondsAsync((stream, write) => db.ExecuteAsync(
                $"UPDATE states SET version = {write + 1}, data = {data} WHERE id = {$"{stream}"} IF version = {write}"), round);
            var appends = await CpuSecondsAsync((stream, write) => store.AppendAsync($"{stream}", [data], EarlierEvents + write), round);
            ratios.Add(appends / updates);
        }

        var updated = await db.QueryAsync<long>($"SELECT version FROM states").ToListAsync();
        Verdict.Require("every UPDATE was applied", updated.TrueForAll(static version => version == Rounds * WritesOfStream));
        Verdict.AtMost("CPU time of an append, against a conditional UPDATE", ratios.Order().ElementAt(Rounds / 2), RatioBound, RatioAim);

        async Task<double> CpuSecondsAsync(Func<int, long, Task> write, int round)
        {
            var before = cluster.CpuSeconds();
            await Task.WhenAll(Enumerable.Range(0, Streams).Select(async stream =>
            {
                foreach (var number in Enumerable.Range(round * WritesOfStream, WritesOfStream))
                {
                    await write(stream, number);
                }
            }));
            return cluster.CpuSeconds() - before;
        }
    }
}
