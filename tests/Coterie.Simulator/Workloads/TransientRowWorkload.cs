using System.Buffers.Binary;
using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Clients insert each row once, delete it once, and read whole partitions, all at QUORUM. They delete single rows, ranges and whole
/// partitions; a new partition replaces a deleted one. In a leaderless table with a TTL, they also overwrite rows with ones that expire.
/// </summary>
public sealed class TransientRowWorkload
{
    private const int PlacesMax = 6;
    private const int RowsMax = 40;
    private const int ShortTimeToLive = 3;
    private const int ActionsPerSwitch = 150;

    /// <summary>The seconds by which a row may expire early or late: expiry times are whole seconds, and clocks differ a little.</summary>
    private const int ExpiryMargin = 2;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly Simulation _simulation;
    private readonly TransientRowOptions _options;
    private readonly SeededRandom _random;
    private readonly ClientPool _clients;
    private readonly int[] _places;
    private int _actions;
    private bool _sweepsEarly = true;

    public TransientRowWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes, TransientRowOptions options)
    {
        (_simulation, _options) = (simulation, options);
        _random = simulation.RandomStream("passing rows");
        _clients = new ClientPool(simulation, nodes, _random, options.Clients, network: 7);
        _places = [.. Enumerable.Range(0, PlacesMax).Select(_ => Rows.AddPartition())];
    }

    public ClientPool Clients => _clients;

    public TransientRows Rows { get; } = new();

    private string Table => $"{_options.Keyspace}.passing";

    public void CreateTable(Replication replication, int graceSeconds, TimeSpan limit) => _clients.Prepare(
        [
            $"CREATE KEYSPACE IF NOT EXISTS {_options.Keyspace} WITH replication = {replication}"
                + (_options.IsLeaderBased ? " AND consistency = 'global'" : ""),
            $"CREATE TABLE IF NOT EXISTS {Table} (p int, c int, v text, PRIMARY KEY (p, c)) WITH gc_grace_seconds = {graceSeconds}"
                + (_options.TimeToLive > 0 ? $" AND default_time_to_live = {_options.TimeToLive}" : "")
                + (_options.HasMaxTtl ? $" AND max_ttl = {_options.TimeToLive}" : "")
                + (_options.SwitchesSweeps ? " AND sweep_expired = 'early'" : ""),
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

    private string Insertion(TransientRow row) => $"INSERT INTO {Table} (p, c, v) VALUES ({row.Partition}, {row.Clustering}, 'v')";

    private string Selection(int partition) => $"SELECT c FROM {Table} WHERE p = {partition}";

    private static HashSet<int> Keys(CqlAnswer answer) => [.. answer.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0]))];

    private Task ActAsync(CqlClient connection, int number)
    {
        if (_options.SwitchesSweeps && ++_actions % ActionsPerSwitch == 0)
        {
            _sweepsEarly = !_sweepsEarly;
            var change = $"ALTER TABLE {Table} WITH sweep_expired = '{(_sweepsEarly ? "early" : "after_grace")}'";
            return _clients.QueryAsync(connection, new CqlRequest(change, RegisterWorkloadOptions.Quorum), RequestTimeout);
        }

        var place = _random.Next(PlacesMax);
        var writer = new Writer(connection, _options.IsLeaderBased ? null : _clients.Stamp(number));
        return _random.NextDouble() switch
        {
            < 0.35 => ReadAsync(connection, _places[place]),
            < 0.70 => InsertAsync(writer, place),
            < 0.85 => DeleteRowAsync(writer, _places[place]),
            < 0.97 => DeleteRangeAsync(writer, _places[place]),
            _ => DeletePartitionAsync(writer, place),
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

    private async Task InsertAsync(Writer writer, int place)
    {
        if (Rows.Of(_places[place]).Count >= RowsMax)
        {
            _places[place] = Rows.AddPartition();
        }

        var row = Rows.Add(_places[place]);
        int? timeToLive = _options is { TimeToLive: > 0, HasMaxTtl: false } && _random.Chance(0.5) ? 0 : null;
        if (await WriteAsync(writer, row, timeToLive))
        {
            row.Inserted = _simulation.NowTicks;
        }
    }

    /// <param name="timeToLive">The TTL in seconds; null for the table's default.</param>
    /// <returns>Whether the write was acknowledged.</returns>
    private async Task<bool> WriteAsync(Writer writer, TransientRow row, int? timeToLive)
    {
        var seconds = timeToLive ?? _options.TimeToLive;
        if (seconds > 0)
        {
            (row.MayExpire, row.Expired) = (Math.Min(row.MayExpire ?? long.MaxValue, In(seconds - ExpiryMargin)), null);
        }

        var isAcknowledged = await SendAsync(writer, Insertion(row) + (timeToLive is null ? "" : $" USING TTL {timeToLive}"));
        row.Expired = isAcknowledged && seconds > 0 ? In(seconds + ExpiryMargin) : null;
        return isAcknowledged;

        long In(int later) => _simulation.NowTicks + (later * TimeSpan.TicksPerSecond);
    }

    private async Task<bool> SendAsync(Writer writer, string statement)
    {
        var request = new CqlRequest(statement, RegisterWorkloadOptions.Quorum, writer.Timestamp);
        return (await _clients.QueryAsync(writer.Connection, request, RequestTimeout)).Outcome == CqlOutcome.Ok;
    }

    /// <summary>Deletes a row whose insert was acknowledged. An unacknowledged insert might be applied after the deletion.</summary>
    private Task DeleteRowAsync(Writer writer, int partition)
    {
        var rows = Rows.Of(partition).Where(static row => row.Inserted is not null && row.DeletionBegun is null).ToList();
        if (rows.Count == 0)
        {
            return ReadAsync(writer.Connection, partition);
        }

        // The old value must not return when the one that replaced it has expired and is swept.
        var row = rows[_random.Next(rows.Count)];
        if (_options is { TimeToLive: > 0, IsLeaderBased: false } && !row.IsOverwritten && _random.Chance(0.5))
        {
            row.IsOverwritten = true;
            return WriteAsync(writer, row, ShortTimeToLive);
        }

        return DeleteAsync(writer, $"DELETE FROM {Table} WHERE p = {partition} AND c = {row.Clustering}", [row]);
    }

    private Task DeleteRangeAsync(Writer writer, int partition)
    {
        var rows = Rows.Of(partition);
        var from = _random.Next(rows.Count + 1);
        var range = rows.Skip(from).Take(_random.Next(1, 6)).TakeWhile(static row => row.Inserted is not null).ToList();
        return range.Count == 0
            ? ReadAsync(writer.Connection, partition)
            : DeleteAsync(writer, $"DELETE FROM {Table} WHERE p = {partition} AND c >= {from} AND c < {from + range.Count}", range);
    }

    /// <summary>Deletes a partition. Unacknowledged inserts may be applied before or after the deletion.</summary>
    private Task DeletePartitionAsync(Writer writer, int place)
    {
        var partition = _places[place];
        _places[place] = Rows.AddPartition();
        Rows.BeginDeletion(Rows.Of(partition), _simulation.NowTicks);
        return DeleteAsync(writer, $"DELETE FROM {Table} WHERE p = {partition}", [.. Rows.Of(partition).Where(static row => row.Inserted is not null)]);
    }

    /// <param name="rows">The rows that must be gone once the statement is acknowledged.</param>
    private async Task DeleteAsync(Writer writer, string statement, List<TransientRow> rows)
    {
        Rows.BeginDeletion(rows, _simulation.NowTicks);
        if (await SendAsync(writer, statement))
        {
            Rows.EndDeletion(rows, _simulation.NowTicks);
        }
    }

    /// <param name="Timestamp">The timestamp of the client's next write; null if a leader assigns it.</param>
    private readonly record struct Writer(CqlClient Connection, long? Timestamp);
}
