using System.Buffers.Binary;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Increments and reads a few counters. An increment with an id is sent twice, and must count once.</summary>
internal sealed class CounterActivity(RecordingClient client, string table = "counters") : IActivity
{
    private const int Counters = 8;

    private readonly CounterHistory _history = new();

    public string Name => $"{MixedWorkload.Leaderless}.{table}";

    public TimeSpan Interval => TimeSpan.FromMilliseconds(500);

    public Task PrepareAsync() => client.PrepareAsync($"CREATE TABLE {Name} (k int PRIMARY KEY, n counter)");

    public async Task ActAsync()
    {
        var (counter, hasId) = (client.Random.Next(Counters), client.Random.Chance(0.5));
        var id = new byte[16];
        client.Random.NextBytes(id);
        var kind = new RequestClass(hasId ? "increment with an id" : "increment");
        var request = new CqlRequest($"UPDATE {Name} SET n = n + 1 WHERE k = {counter}", RegisterWorkloadOptions.Quorum)
        {
            Id = hasId ? new Guid(id) : null,
        };
        var increment = _history.Begin(counter, 1, client.Now.Ticks);
        var first = await client.QueryAsync(kind, request, client.AnyNode());
        var second = hasId ? await client.QueryAsync(kind, request, client.AnyNode()) : first;
        if (first.Outcome == CqlOutcome.Ok || second.Outcome == CqlOutcome.Ok)
        {
            increment.Acknowledged = client.Now.Ticks;
        }
        else if (first.Outcome == CqlOutcome.Unavailable && second.Outcome == CqlOutcome.Unavailable)
        {
            _history.NotApplied(increment);
        }

        await ReadAsync(counter);
    }

    public async Task<IEnumerable<string>> CheckAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, Counters).Select(ReadAsync));
        return _history.Check() is { } wrong ? [wrong] : [];
    }

    private async Task ReadAsync(int counter)
    {
        var (kind, sent) = (new RequestClass($"read of {Name}", IsPlain: true), client.Now);
        var answer = await client.QueryAsync(kind, $"SELECT n FROM {Name} WHERE k = {counter}", client.AnyNode());
        if (answer.Outcome == CqlOutcome.Ok)
        {
            var value = answer.Rows is [[var bytes]] ? BinaryPrimitives.ReadInt64BigEndian(bytes) : 0;
            _history.Observe(counter, value, sent.Ticks, client.Now.Ticks);
        }
    }
}
