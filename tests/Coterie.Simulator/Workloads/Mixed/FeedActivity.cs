using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Writes a row and follows the feed until its record appears. A late record counts as a failed request.</summary>
internal sealed class FeedActivity(RecordingClient client, string keyspace) : IActivity
{
    public static readonly TimeSpan PolledEvery = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(5);

    private const int Shards = 3;

    private readonly FeedHistory _history = new(Shards, isOrdered: keyspace == MixedWorkload.LeaderBased, allowsRepeats: false);
    private readonly List<int> _acknowledged = [];
    private int _lastWrite;

    public string Name => $"{keyspace}.events";

    public TimeSpan Interval => TimeSpan.FromSeconds(1);

    public Task PrepareAsync() =>
        client.PrepareAsync($"CREATE TABLE {Name} (p int, c int, v int, PRIMARY KEY (p, c)) WITH feed = {{'shards': {Shards}}}");

    public async Task ActAsync()
    {
        var (write, node) = (++_lastWrite, client.AnyNode());
        var kind = new RequestClass($"write of {Name}", IsPlain: keyspace == MixedWorkload.Leaderless);
        var answer = await client.QueryAsync(kind, $"INSERT INTO {Name} (p, c, v) VALUES ({write}, 0, {write})", node);
        if (answer.Outcome != CqlOutcome.Ok)
        {
            return;
        }

        _acknowledged.Add(write);
        var written = client.Now;
        while (!_history.Has(write) && client.Now - written < DelayMax)
        {
            await client.PauseAsync(PolledEvery);
            var counts = await Task.WhenAll(Enumerable.Range(0, Shards).Select(shard => ReadAsync(node, shard, _history.NewestOf(shard))));
            if (counts.Contains(null))
            {
                return;
            }
        }

        var end = _history.Has(write) ? RequestEnd.Succeeded : RequestEnd.Failed;
        client.Record(new RequestClass($"delivery by {Name}_feed"), node, written, $"the record of write {write}", end);
    }

    public async Task<IEnumerable<string>> CheckAsync()
    {
        foreach (var node in client.Cluster.Nodes)
        {
            for (var shard = 0; shard < Shards; shard++)
            {
                if (await ReadAsync(node, shard, 0) < _history.NewestOf(shard))
                {
                    return [$"lost: records of shard {shard}, via {node.Machine.Name}"];
                }
            }
        }

        var missing = _acknowledged.Count(write => !_history.Has(write));
        return _history.Wrong is { } wrong ? [wrong] : missing > 0 ? [$"the feed misses {missing} of {_acknowledged.Count} writes"] : [];
    }

    /// <returns>The number of records after the cursor, or null if the read failed.</returns>
    private async Task<int?> ReadAsync(SimulatedNode node, int shard, long cursor)
    {
        var select = $"SELECT JSON * FROM {Name}_feed WHERE feed_shard = {shard} AND feed_seq > {cursor}";
        var answer = await client.QueryAsync(new RequestClass($"read of {Name}_feed"), select, node);
        _history.Observe(shard, cursor, answer.Rows.Select(static row => FeedRecord.Parse(row[0]!)));
        return answer.Outcome == CqlOutcome.Ok ? answer.Rows.Count : null;
    }
}
