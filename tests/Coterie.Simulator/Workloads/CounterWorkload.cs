using System.Buffers.Binary;
using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>Clients increment counters, singly and in batches, and read them, at QUORUM. Only increments with ids are retried.</summary>
public sealed class CounterWorkload
{
    public const string Table = "sim.counters";
    private const int AmountMax = 9;

    private readonly Simulation _simulation;
    private readonly CounterWorkloadOptions _options;
    private readonly SeededRandom _random;
    private readonly CounterHistory _history = new();
    private readonly CounterResets _resets;

    public CounterWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes, CounterWorkloadOptions options)
    {
        _simulation = simulation;
        _options = options;
        _random = simulation.RandomStream("counter workload");
        Clients = new ClientPool(simulation, nodes, _random, options.Clients, network: 7);
        _resets = new CounterResets(Clients, _random, options, firstKey: options.Partitions);
    }

    public ClientPool Clients { get; }

    public void CreateTable(Replication replication, TimeSpan limit) => Clients.Prepare(
        [
            $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {replication}",
            $"CREATE TABLE IF NOT EXISTS {Table} (k int, r int, n counter, PRIMARY KEY (k, r))",
        ],
        limit);

    public void Start() => Clients.Start((connection, number) => _random.NextDouble() switch
    {
        _ when _options.Deletes && _random.Chance(0.5) => _resets.ActAsync(connection),
        < 0.25 => ReadAsync(connection, _random.Next(_options.Partitions)),
        < 0.90 => AddAsync(connection, number, 1),
        _ => AddAsync(connection, number, _random.Next(2, 5)),
    }, _options.ThinkTime);

    /// <summary>Reads every counter at ALL within the time limit. Call it after healing.</summary>
    public void ReadBack(TimeSpan limit)
    {
        for (var partition = 0; partition < _options.Partitions; partition++)
        {
            var invoked = _simulation.NowTicks;
            if (Clients.Insist(Select(partition), RegisterWorkloadOptions.All, limit) is { } answer)
            {
                Observe(partition, answer, invoked);
            }
        }
    }

    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check() => Clients.Wrong ?? _history.Check() ?? _resets.Wrong;

    private static string Select(int partition) => $"SELECT r, n FROM {Table} WHERE k = {partition}";

    private async Task ReadAsync(CqlClient connection, int partition)
    {
        var invoked = _simulation.NowTicks;
        var answer = await Clients.QueryAsync(connection, new CqlRequest(Select(partition), RegisterWorkloadOptions.Quorum), _options.RequestTimeout);
        if (answer.Outcome == CqlOutcome.Ok && _options.JudgesReads)
        {
            Observe(partition, answer, invoked);
        }
    }

    private void Observe(int partition, CqlAnswer answer, long invoked)
    {
        var values = new long[_options.Rows];
        foreach (var row in answer.Rows)
        {
            values[BinaryPrimitives.ReadInt32BigEndian(row[0])] = BinaryPrimitives.ReadInt64BigEndian(row[1]);
        }

        for (var row = 0; row < values.Length; row++)
        {
            _history.Observe((partition * _options.Rows) + row, values[row], invoked, _simulation.NowTicks);
        }
    }

    private async Task<CqlAnswer> InsistAsync(CqlClient connection, int number, string text)
    {
        var request = new CqlRequest(text, _options.Level);
        if (_options.RetryFor == TimeSpan.Zero)
        {
            return await Clients.QueryAsync(connection, request, _options.RequestTimeout);
        }

        var id = new byte[16];
        _random.NextBytes(id);
        var until = _simulation.NowTicks + _options.RetryFor.Ticks;
        var isUnknown = false;
        while (true)
        {
            var answer = await Clients.QueryAsync(connection, request with { Id = new Guid(id) }, _options.RequestTimeout);
            isUnknown |= answer.Outcome is not (CqlOutcome.Ok or CqlOutcome.Unavailable);
            if (answer.Outcome == CqlOutcome.Ok || _simulation.NowTicks >= until)
            {
                return answer.Outcome == CqlOutcome.Unavailable && isUnknown ? answer with { Outcome = CqlOutcome.Unknown } : answer;
            }

            await Clients.PauseAsync(number, TimeSpan.FromMilliseconds(200));
        }
    }

    /// <param name="statements">The number of increments. More than one are sent as a batch.</param>
    private async Task AddAsync(CqlClient connection, int number, int statements)
    {
        var (texts, begun) = (new List<string>(), new List<CounterHistory.Increment>());
        for (var i = 0; i < statements; i++)
        {
            var counter = _random.Next(_options.Partitions * _options.Rows);
            var amount = _random.Chance(0.8) ? 1 + _random.Next(AmountMax) : -1 - _random.Next(AmountMax);
            texts.Add($"UPDATE {Table} SET n = n + {amount} WHERE k = {counter / _options.Rows} AND r = {counter % _options.Rows}");
            begun.Add(_history.Begin(counter, amount, _simulation.NowTicks));
        }

        var text = statements == 1 ? texts[0] : $"BEGIN COUNTER BATCH {string.Join("; ", texts)}; APPLY BATCH";
        var answer = await InsistAsync(connection, number, text);
        foreach (var one in begun)
        {
            if (answer.Outcome == CqlOutcome.Ok)
            {
                one.Acknowledged = _simulation.NowTicks;
            }
            else if (answer.Outcome == CqlOutcome.Unavailable)
            {
                _history.NotApplied(one);
            }
        }
    }
}
