using System.Buffers.Binary;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Counters that are incremented, deleted and read by one client at a time, so that each read has one right answer. A counter is given up
/// when a write to it has an unknown outcome.
/// </summary>
/// <param name="firstKey">The lowest partition key that it may use.</param>
internal sealed class CounterResets(ClientPool clients, SeededRandom random, CounterWorkloadOptions options, int firstKey)
{
    private readonly Queue<(int Key, long Value)> _idle = [];
    private int _nextKey = firstKey;

    public string? Wrong { get; private set; }

    public async Task ActAsync(CqlClient connection)
    {
        var (key, value) = _idle.TryDequeue(out var idle) ? idle : (_nextKey++, 0);
        var where = $"WHERE k = {key} AND r = 0";
        var (text, after, isRead) = random.NextDouble() switch
        {
            < 0.25 => ($"SELECT n FROM {CounterWorkload.Table} {where}", value, true),
            < 0.45 => ($"DELETE FROM {CounterWorkload.Table} {where}", 0, false),
            _ => ($"UPDATE {CounterWorkload.Table} SET n = n + 1 {where}", value + 1, false),
        };
        var answer = await clients.QueryAsync(connection, new CqlRequest(text, RegisterWorkloadOptions.Quorum), options.RequestTimeout);
        if (isRead && answer.Outcome == CqlOutcome.Ok && options.JudgesReads)
        {
            var read = answer.Rows is [[var bytes]] ? BinaryPrimitives.ReadInt64BigEndian(bytes) : 0;
            Wrong ??= read == value ? null
                : $"the counter of partition {key} is {read}, which is too {(read < value ? "little" : "much")}: it should be {value}";
        }

        if (isRead || answer.Outcome is CqlOutcome.Ok or CqlOutcome.Unavailable)
        {
            _idle.Enqueue((key, answer.Outcome == CqlOutcome.Ok ? after : value));
        }
    }
}
