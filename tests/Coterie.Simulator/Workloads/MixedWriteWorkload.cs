using System.Buffers.Binary;
using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Each client increments its own rows through random nodes, mixing plain and conditional writes. There is no contention, so each condition
/// must see the client's last write if that was acknowledged.
/// </summary>
public sealed class MixedWriteWorkload
{
    private const string Table = "sim.mixed";
    private const int ClientCount = 6;
    private const int RowsOfEach = 3;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly SeededRandom _random;

    /// <summary>The current value of each row, or null if its last write was not acknowledged.</summary>
    private readonly Dictionary<int, int?> _known = [];
    private readonly Dictionary<int, int> _next = [];
    private string? _wrong;

    public MixedWriteWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes)
    {
        _random = simulation.RandomStream("mixed writes");
        Clients = new ClientPool(simulation, nodes, _random, ClientCount, network: 9);
    }

    public ClientPool Clients { get; }

    public void CreateTable(Replication replication, TimeSpan limit) => Clients.Prepare(
        [
            $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {replication}",
            $"CREATE TABLE IF NOT EXISTS {Table} (k int PRIMARY KEY, v int) WITH timestamps = 'server'",
        ],
        limit);

    public void Start(TimeSpan thinkTime) => Clients.Start(ActAsync, thinkTime);

    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check() => Clients.Wrong ?? _wrong;

    private async Task ActAsync(CqlClient connection, int number)
    {
        var key = (number * RowsOfEach) + _random.Next(RowsOfEach);
        var next = _next[key] = _next.GetValueOrDefault(key) + 1;
        if (!_known.TryGetValue(key, out var known) || known is null || _random.Chance(0.5))
        {
            var answer = await Clients.QueryAsync(connection, new CqlRequest($"INSERT INTO {Table} (k, v) VALUES ({key}, {next})", RegisterWorkloadOptions.Quorum), RequestTimeout);
            _known[key] = answer.Outcome == CqlOutcome.Ok ? next : null;
            return;
        }

        // Half of the conditions expect an outdated value and must fail.
        var expected = _random.Chance(0.5) ? known.Value : known.Value - 1;
        _known[key] = null;
        var conditional = await Clients.QueryAsync(connection, new CqlRequest($"UPDATE {Table} SET v = {next} WHERE k = {key} IF v = {expected}", RegisterWorkloadOptions.Quorum), RequestTimeout);
        if (conditional.Outcome != CqlOutcome.Ok)
        {
            return;
        }

        var isApplied = conditional.Rows[0][0] is [1];
        var found = isApplied ? next : BinaryPrimitives.ReadInt32BigEndian(conditional.Rows[0][^1]);
        if (isApplied != (expected == known) || (!isApplied && found != known))
        {
            _wrong ??= $"row {key} was {known}, and IF v = {expected} was {(isApplied ? "applied" : $"refused by {found}")}";
        }

        _known[key] = found;
    }
}
