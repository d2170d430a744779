using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>Clients read lists in two leader-based tables and append by plain writes, conditional writes and logged batches.</summary>
public sealed class LeaderBatchWorkload
{
    private const int Lists = 5;
    private const int Clients = 5;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan ThinkTime = TimeSpan.FromMilliseconds(600);

    private readonly Simulation _simulation;
    private readonly string _keyspace;
    private readonly SeededRandom _random;
    private readonly AppendHistory[] _histories = [.. Enumerable.Range(0, Lists).Select(static _ => new AppendHistory())];
    private readonly OrderedBatchHistory _batches = new();
    private int _sequence;

    public LeaderBatchWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes, string keyspace)
    {
        _keyspace = keyspace;
        _simulation = simulation;
        _random = simulation.RandomStream("leader batch workload");
        Pool = new ClientPool(simulation, nodes, _random, Clients, network: 24);
    }

    public ClientPool Pool { get; }

    /// <summary>How many batches timed out after they had committed.</summary>
    public int Promised { get; private set; }

    /// <summary>How many batches failed before they were known to have committed.</summary>
    public int Uncommitted { get; private set; }

    public void CreateTables(Replication replication, TimeSpan limit) => Pool.Prepare(
        [
            $"CREATE KEYSPACE IF NOT EXISTS {_keyspace} WITH replication = {replication} AND consistency = 'global'",
            $"CREATE TABLE IF NOT EXISTS {_keyspace}.plain (k int PRIMARY KEY, l list<text>)",
            $"CREATE TABLE IF NOT EXISTS {_keyspace}.shared (k int, c int, l list<text> STATIC, PRIMARY KEY (k, c))",
        ],
        limit);

    public void Start() => Pool.Start(ActAsync, ThinkTime);

    /// <summary>Writes one batch to all partitions, which changes no list.</summary>
    public void TouchAll(TimeSpan limit)
    {
        var writes = Enumerable.Range(0, Lists).Select(list => list % 2 == 0
            ? $"INSERT INTO {TableOf(list)} (k) VALUES ({list}); "
            : $"INSERT INTO {TableOf(list)} (k, c) VALUES ({list}, 0); ");
        Pool.Insist($"BEGIN BATCH {string.Concat(writes)}APPLY BATCH", RegisterWorkloadOptions.Quorum, limit);
    }

    /// <summary>Reads and checks every list within the time limit. Call it after healing, once all batches have finished.</summary>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check(TimeSpan limit)
    {
        var last = Enumerable.Range(0, Lists).Select(list => Pool.Insist(Select(list), RegisterWorkloadOptions.Quorum, limit) is { } answer ? Values(answer) : []).ToList();
        return Pool.Wrong
            ?? Enumerable.Range(0, Lists).Select(list => _histories[list].Check(last[list]) is { } wrong ? $"list {list}: {wrong}" : null).FirstOrDefault(static wrong => wrong is not null)
            ?? _batches.Check(last);
    }

    /// <summary>Picks a list's table. One table keeps its lists in the static row, which also stores the write intents.</summary>
    private string TableOf(int list) => list % 2 == 0 ? $"{_keyspace}.plain" : $"{_keyspace}.shared";

    private string Select(int list) => $"SELECT l FROM {TableOf(list)} WHERE k = {list}";

    private string Append(int list, string value) => $"UPDATE {TableOf(list)} SET l = l + ['{value}'] WHERE k = {list}";

    private static List<string> Values(CqlAnswer answer) => CollectionValue.Texts(answer.Rows.Count == 0 ? null : answer.Rows[0][0]);

    private Task ActAsync(CqlClient connection, int number)
    {
        var (list, value) = (_random.Next(Lists), $"c{number}-{_sequence++:x4}");
        return _random.Next(10) switch
        {
            < 6 => BatchAsync(connection, value),
            6 => WriteAsync(connection, [list], value, Append(list, value)),
            7 => WriteAsync(connection, [list], value, $"{Append(list, value)} IF EXISTS"),
            _ => ReadAsync(connection, list),
        };
    }

    private async Task BatchAsync(CqlClient connection, string value)
    {
        int[] lists = [.. Enumerable.Range(0, Lists).OrderBy(_ => _random.Next()).Take(_random.Next(2, Lists))];
        var batch = _batches.Begin(value, lists);
        var answer = await WriteAsync(connection, lists, value, $"BEGIN BATCH {string.Concat(lists.Select(list => $"{Append(list, value)}; "))}APPLY BATCH");
        batch.IsPromised = answer.Outcome == CqlOutcome.Ok || answer.WriteType == "BATCH";
        Promised += answer.WriteType == "BATCH" ? 1 : 0;
        Uncommitted += batch.IsPromised ? 0 : 1;
    }

    private async Task<CqlAnswer> WriteAsync(CqlClient connection, int[] lists, string value, string statement)
    {
        var appends = Array.ConvertAll(lists, list => _histories[list].Begin(value, _simulation.NowTicks));
        var answer = await Pool.QueryAsync(connection, new CqlRequest(statement, RegisterWorkloadOptions.Quorum), RequestTimeout);
        foreach (var append in appends)
        {
            append.IsRefused = answer.Outcome == CqlOutcome.Unavailable || answer.Rows is [[[0], ..]];
            append.Acknowledged = answer.Outcome == CqlOutcome.Ok && !append.IsRefused ? _simulation.NowTicks : null;
        }

        return answer;
    }

    private async Task ReadAsync(CqlClient connection, int list)
    {
        var invoked = _simulation.NowTicks;
        var answer = await Pool.QueryAsync(connection, new CqlRequest(Select(list), RegisterWorkloadOptions.Quorum), RequestTimeout);
        if (answer.Outcome == CqlOutcome.Ok)
        {
            _histories[list].AddRead(Values(answer), invoked, _simulation.NowTicks);
        }
    }
}
