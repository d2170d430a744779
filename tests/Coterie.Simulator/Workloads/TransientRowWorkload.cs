using System.Buffers.Binary;
using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Clients of a leader-based keyspace insert each row once, delete it once, and read whole partitions, all at QUORUM. They delete single
/// rows, ranges and whole partitions; a new partition replaces a deleted one.
/// </summary>
public sealed class TransientRowWorkload
{
    private const string Table = "sim.passing";
    private const int PlacesMax = 6;
    private const int RowsMax = 40;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly Simulation _simulation;
    private readonly SeededRandom _random;
    private readonly ClientPool _clients;
    private readonly int[] _places;

    public TransientRowWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes)
    {
        _simulation = simulation;
        _random = simulation.RandomStream("passing rows");
        _clients = new ClientPool(simulation, nodes, _random, 5, network: 7);
        _places = [.. Enumerable.Range(0, PlacesMax).Select(_ => Rows.AddPartition())];
    }

    public ClientPool Clients => _clients;

    public TransientRows Rows { get; } = new();

    public void CreateTable(Replication replication, int graceSeconds, TimeSpan limit) => _clients.Prepare(
        [
            $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {replication} AND consistency = 'global'",
            $"CREATE TABLE IF NOT EXISTS {Table} (p int, c int, v text, PRIMARY KEY (p, c)) WITH gc_grace_seconds = {graceSeconds}",
        ],
        limit);

    public void Start(TimeSpan thinkTime) => _clients.Start(ActAsync, thinkTime);

    /// <summary>Inserts one more row into each partition. Call it after healing.</summary>
    public void InsertAll(TimeSpan limit)
    {
        for (var partition = 0; partition < Rows.Partitions; partition++)
        {
            if (_clients.Insist(Insertion(Rows.Add(partition)), RegisterWorkloadOptions.Quorum, limit) is not null)
            {
                Rows.Of(partition)[^1].Inserted = _simulation.NowTicks;
            }
        }
    }

    /// <summary>Reads every partition at QUORUM within the time limit. Call it after healing.</summary>
    public void ReadBack(TimeSpan limit)
    {
        for (var partition = 0; partition < Rows.Partitions; partition++)
        {
            var invoked = _simulation.NowTicks;
            if (_clients.Insist(Selection(partition), RegisterWorkloadOptions.Quorum, limit) is { } answer)
            {
                Rows.Observe(partition, Keys(answer), invoked, _simulation.NowTicks);
            }
        }
    }

    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check() => _clients.Wrong ?? Rows.Wrong;

    private static string Insertion(TransientRow row) => $"INSERT INTO {Table} (p, c, v) VALUES ({row.Partition}, {row.Clustering}, 'v')";

    private static string Selection(int partition) => $"SELECT c FROM {Table} WHERE p = {partition}";

    private static HashSet<int> Keys(CqlAnswer answer) => [.. answer.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0]))];

    private Task ActAsync(CqlClient connection, int number)
    {
        var place = _random.Next(PlacesMax);
        return _random.NextDouble() switch
        {
            < 0.35 => ReadAsync(connection, _places[place]),
            < 0.70 => InsertAsync(connection, place),
            < 0.85 => DeleteRowAsync(connection, _places[place]),
            < 0.97 => DeleteRangeAsync(connection, _places[place]),
            _ => DeletePartitionAsync(connection, place),
        };
    }

    private async Task ReadAsync(CqlClient connection, int partition)
    {
        var invoked = _simulation.NowTicks;
        var answer = await _clients.QueryAsync(connection, new CqlRequest(Selection(partition), RegisterWorkloadOptions.Quorum), RequestTimeout);
        if (answer.Outcome == CqlOutcome.Ok)
        {
            Rows.Observe(partition, Keys(answer), invoked, _simulation.NowTicks);
        }
    }

    private async Task InsertAsync(CqlClient connection, int place)
    {
        if (Rows.Of(_places[place]).Count >= RowsMax)
        {
            _places[place] = Rows.AddPartition();
        }

        var row = Rows.Add(_places[place]);
        var answer = await _clients.QueryAsync(connection, new CqlRequest(Insertion(row), RegisterWorkloadOptions.Quorum), RequestTimeout);
        if (answer.Outcome == CqlOutcome.Ok)
        {
            row.Inserted = _simulation.NowTicks;
        }
    }

    /// <summary>Deletes a row whose insert was acknowledged. An unacknowledged insert might be applied after the deletion.</summary>
    private Task DeleteRowAsync(CqlClient connection, int partition)
    {
        var rows = Rows.Of(partition).Where(static row => row.Inserted is not null && row.DeletionBegun is null).ToList();
        if (rows.Count == 0)
        {
            return ReadAsync(connection, partition);
        }

        var row = rows[_random.Next(rows.Count)];
        return DeleteAsync(connection, $"DELETE FROM {Table} WHERE p = {partition} AND c = {row.Clustering}", [row]);
    }

    private Task DeleteRangeAsync(CqlClient connection, int partition)
    {
        var rows = Rows.Of(partition);
        var from = _random.Next(rows.Count + 1);
        var range = rows.Skip(from).Take(_random.Next(1, 6)).TakeWhile(static row => row.Inserted is not null).ToList();
        return range.Count == 0
            ? ReadAsync(connection, partition)
            : DeleteAsync(connection, $"DELETE FROM {Table} WHERE p = {partition} AND c >= {from} AND c < {from + range.Count}", range);
    }

    /// <summary>Deletes a partition. Unacknowledged inserts may be applied before or after the deletion.</summary>
    private Task DeletePartitionAsync(CqlClient connection, int place)
    {
        var partition = _places[place];
        _places[place] = Rows.AddPartition();
        Rows.BeginDeletion(Rows.Of(partition), _simulation.NowTicks);
        return DeleteAsync(connection, $"DELETE FROM {Table} WHERE p = {partition}", [.. Rows.Of(partition).Where(static row => row.Inserted is not null)]);
    }

    /// <param name="rows">The rows that must be gone once the statement is acknowledged.</param>
    private async Task DeleteAsync(CqlClient connection, string statement, List<TransientRow> rows)
    {
        Rows.BeginDeletion(rows, _simulation.NowTicks);
        var answer = await _clients.QueryAsync(connection, new CqlRequest(statement, RegisterWorkloadOptions.Quorum), RequestTimeout);
        if (answer.Outcome == CqlOutcome.Ok)
        {
            Rows.EndDeletion(rows, _simulation.NowTicks);
        }
    }
}
