using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>
/// Each action writes a new key, overwrites it and sometimes deletes it, through random nodes. It reads the key during and after each
/// write. The nodes assign the timestamps, so a wrong clock shows as an old value.
/// </summary>
internal abstract class RegisterActivity(RecordingClient client, string name) : IActivity
{
    /// <summary>The lifetime of values that must be gone at the end of the run.</summary>
    public static readonly TimeSpan ShortLife = TimeSpan.FromSeconds(8);

    /// <summary>The number of the write that deletes a key. The first two writes store the values 1 and 2.</summary>
    protected const int Deletion = 3;

    /// <summary>
    /// The pause between two writes of a key. It exceeds the difference between healthy clocks, so the later write must win.
    /// </summary>
    private static readonly TimeSpan WritesApart = TimeSpan.FromMilliseconds(300);

    private readonly List<List<RegisterOperation>> _histories = [];

    public string Name => name;

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1.5);

    /// <summary>The time after which a value expires.</summary>
    public TimeSpan Life { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Whether each write also goes to the negated key, atomically.</summary>
    public bool WritesTwoKeys { get; init; }

    /// <summary>The guarantee of the reads during the run. At the end, every replica must have every acknowledged write.</summary>
    public RegisterRule Rule { get; init; } = RegisterRule.Begin;

    protected RecordingClient Client => client;

    public abstract Task PrepareAsync();

    public async Task ActAsync()
    {
        _histories.Add([]);
        var key = _histories.Count;
        var writes = client.Random.Next(1, Deletion + 1);
        for (var value = 1; value <= writes; value++)
        {
            var concurrentRead = RecordReadAsync(key, client.Random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(20)));
            var outcome = await RecordWriteAsync(key, value);
            await Task.WhenAll(concurrentRead, RecordReadAsync(key, TimeSpan.Zero), client.PauseAsync(WritesApart));
            if (outcome != CqlOutcome.Ok)
            {
                // Stop writing this key: a write with an unknown outcome could be applied after the next one.
                return;
            }
        }
    }

    public async Task<IEnumerable<string>> CheckAsync()
    {
        var keys = Enumerable.Range(1, _histories.Count).ToList();
        var findings = keys.ConvertAll(key => Violation("misread", key, _histories[key - 1], Rule));
        foreach (var node in client.Cluster.Nodes)
        {
            foreach (var isConsistent in (bool[])[false, true])
            {
                if (await ReadAllAsync(node, isConsistent) is { } values)
                {
                    findings.AddRange(keys.Select(key => AtEnd(key, values, node.Machine.Name)));
                }
            }
        }

        return
            from finding in findings.OfType<Finding>()
            group finding by finding.Harm into same
            select $"{same.Key}: {same.DistinctBy(static one => one.Key).Count()}, first key {same.First().Key}, {same.First().Text}";
    }

    /// <returns><see cref="CqlOutcome.Unavailable"/> if the answer promises that nothing was applied.</returns>
    protected abstract Task<CqlOutcome> WriteAsync(int key, int value);

    /// <returns>The values by key, or null if the read failed. Other keys may be among them.</returns>
    protected abstract Task<Dictionary<int, int>?> ReadAsync(int key);

    protected abstract Task<Dictionary<int, int>?> ReadAllAsync(SimulatedNode node, bool isConsistent);

    private static Finding? Violation(string harm, int key, List<RegisterOperation> history, RegisterRule rule)
    {
        if (RegisterChecker.Check(history, rule) is not { Read: var read, Why: var why })
        {
            return null;
        }

        var (firstUsed, readAt) = (new TimeSpan(history[0].Invoked), new TimeSpan(read.Invoked));
        return new Finding(harm, key, $"used from {firstUsed}, had {read.Order} at {readAt}: {why}");
    }

    private Finding? AtEnd(int key, Dictionary<int, int> values, string node)
    {
        if (Life == ShortLife)
        {
            return values.ContainsKey(key) ? new Finding("not expired", key, $"via {node}") : null;
        }

        if (WritesTwoKeys && values.GetValueOrDefault(key) != values.GetValueOrDefault(-key))
        {
            return new Finding("applied in part", key, $"via {node}");
        }

        var harm = values.ContainsKey(key) ? "wrong at the end" : "lost";
        var finding = Violation(harm, key, [.. WritesOf(key), ReadOf(key, values, client.Now)], RegisterRule.Recency);
        return finding is null ? null : finding with { Text = $"via {node}, {finding.Text}" };
    }

    private IEnumerable<RegisterOperation> WritesOf(int key) => _histories[key - 1].Where(static one => one.Kind == OperationKind.Write);

    private RegisterOperation ReadOf(int key, Dictionary<int, int> values, TimeSpan sent)
    {
        var absent = WritesOf(key).Any(static write => write.Order == Deletion) ? Deletion : 0;
        return new RegisterOperation(OperationKind.Read, values.GetValueOrDefault(key, absent), sent.Ticks, client.Now.Ticks);
    }

    private async Task<CqlOutcome> RecordWriteAsync(int key, int value)
    {
        var history = _histories[key - 1];
        var write = new RegisterOperation(OperationKind.Write, value, client.Now.Ticks, null);
        history.Add(write);
        var outcome = await WriteAsync(key, value);
        if (outcome == CqlOutcome.Ok)
        {
            history[history.IndexOf(write)] = write with { Ended = client.Now.Ticks };
        }
        else if (outcome == CqlOutcome.Unavailable)
        {
            history.Remove(write);
        }

        return outcome;
    }

    private async Task RecordReadAsync(int key, TimeSpan delay)
    {
        await client.PauseAsync(delay);
        var sent = client.Now;
        var values = await ReadAsync(key);
        var mayHaveExpired = WritesOf(key).Any(write => client.Now - new TimeSpan(write.Invoked) > Life / 2);

        // Where stale reads are allowed, an empty result is not recorded: it could show the state before the first write as well as
        // the state after the deletion.
        if (values is not null && !mayHaveExpired && (Rule != RegisterRule.Real || values.ContainsKey(key)))
        {
            _histories[key - 1].Add(ReadOf(key, values, sent));
        }
    }

    private sealed record Finding(string Harm, int Key, string Text);
}
