using System.Globalization;
using System.Net;
using Coterie.Model.Metadata;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Clients concurrently create, alter and drop tables through random nodes, and write to each new table through another node. Most tables
/// have unique names, so their creation must not be refused. Clients race for the other names, and at most one may win.
/// </summary>
public sealed class SchemaWorkload
{
    public const string Keyspace = "ddl";

    private const ushort Level = RegisterWorkloadOptions.One;
    private const string AlreadyExists = "2400";

    // A change may take ten seconds to be decided and five to propagate.
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(5);

    private readonly Simulation _simulation;
    private readonly IReadOnlyList<IPEndPoint> _nodes;
    private readonly SchemaWorkloadOptions _options;
    private readonly SeededRandom _random;
    private readonly RunningClients _clients;
    private readonly SortedDictionary<string, SchemaTable> _tables = new(StringComparer.Ordinal);
    private readonly List<string> _wrong = [];
    private int _sequence;

    public SchemaWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes, SchemaWorkloadOptions options)
    {
        _simulation = simulation;
        _nodes = nodes;
        _options = options;
        _random = simulation.RandomStream("schema workload");
        _clients = new RunningClients(simulation, nodes);
        for (var client = 1; client <= options.Clients; client++)
        {
            _clients.Add($"d{client}", 200 + client, network: 2, new SimulatedClock());
        }
    }

    /// <summary>The number of schema changes that succeeded.</summary>
    public int Succeeded { get; private set; }

    public int Failed { get; private set; }

    /// <summary>The number of CREATE TABLE statements that lost the race for a name to another client.</summary>
    public int RacesLost { get; private set; }

    /// <summary>The number of writes to a new table that another node refused because it did not know the table yet.</summary>
    public int WritesTooEarly { get; private set; }

    public void CreateKeyspace(TimeSpan limit) => _clients.Prepare(
        [$"CREATE KEYSPACE IF NOT EXISTS {Keyspace} WITH replication = {_options.Replication}"], Level, limit);

    public void Start() => _clients.Start((client, _) => RunClientAsync(client));

    public void Stop(TimeSpan limit) => _clients.Stop(limit);

    /// <summary>Checks the final metadata against the changes that were acknowledged to clients.</summary>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check(ClusterMetadata agreed)
    {
        foreach (var (name, table) in _tables)
        {
            var columns = agreed.Table(Keyspace, name)?.Columns.Select(static column => column.Name).ToList();
            if (columns is null ? table is { Winner: not null, MayBeDropped: false } : table.IsDropped)
            {
                return $"table {name} is {(columns is null ? "lost" : "there again")}: {table}";
            }

            if (columns is not null && table.WrongColumn(columns) is { } column)
            {
                return $"table {name} has the columns {string.Join(", ", columns)}, which is not what was acknowledged of {column}";
            }

            if (columns is not null && table.Winner is { } winner && !columns.Contains(winner))
            {
                return $"table {name} has the columns {string.Join(", ", columns)}, but {winner} was acknowledged";
            }
        }

        return _wrong.Count > 0 ? _wrong[0] : null;
    }

    /// <summary>Checks that the first few tables accept a write through every node. Call it after healing.</summary>
    public string? WriteToAll(ClusterMetadata agreed, TimeSpan limit)
    {
        foreach (var table in agreed.Keyspaces[Keyspace].Tables.Keys.Order(StringComparer.Ordinal).Take(_options.TablesWrittenAtEnd))
        {
            foreach (var node in _nodes)
            {
                var answer = _simulation.Insist(_clients[0], [node], new CqlRequest(Insert(table), RegisterWorkloadOptions.All), limit);
                if (answer.Outcome != CqlOutcome.Ok)
                {
                    return $"a write to {table} through {node} after everything was healed: {answer.Text}";
                }
            }
        }

        return null;
    }

    private async Task RunClientAsync(SimulatedProcess client)
    {
        while (!_clients.AreStopping)
        {
            var draw = _random.NextDouble();
            if (draw < _options.RaceShare)
            {
                await CreateAsync(client, $"race{_random.Next(_options.RaceNames).ToString(CultureInfo.InvariantCulture)}", isRace: true);
            }
            else if (draw < _options.RaceShare + _options.DropShare && Droppable() is { } name)
            {
                await DropAsync(client, name);
            }
            else if (draw > 1 - _options.AlterShare && Droppable() is { } altered)
            {
                await AlterAsync(client, altered);
            }
            else
            {
                await CreateAsync(client, $"t{_sequence++:x4}", isRace: false);
            }

            await Task.Delay(_random.Between(TimeSpan.Zero, _options.ThinkTime), client.Time);
        }

        _clients.End();
    }

    private async Task CreateAsync(SimulatedProcess client, string name, bool isRace)
    {
        if (!_tables.TryGetValue(name, out var table))
        {
            if (_tables.Count == _options.TablesMax)
            {
                return;
            }

            _tables.Add(name, table = new SchemaTable(isRace));
        }

        var column = $"{client.Name}_{_sequence++:x4}";
        var (node, answer) = await ChangeAsync(client, $"CREATE TABLE {Keyspace}.{name} (k int PRIMARY KEY, v text, {column} text)");
        if (answer.Outcome == CqlOutcome.Ok)
        {
            if (table.Winner is { } before)
            {
                _wrong.Add($"two CREATE TABLE {name} were acknowledged: of {before} and of {column}");
            }

            table.Winner = column;
            await WriteElsewhereAsync(client, name, node, Insert(name));
        }
        else if (answer.Outcome == CqlOutcome.Refused)
        {
            var isLostRace = isRace && answer.Text.StartsWith(AlreadyExists, StringComparison.Ordinal);
            RacesLost += isLostRace ? 1 : 0;
            if (!isLostRace)
            {
                _wrong.Add($"CREATE TABLE {name}: {answer.Text}");
            }
        }
    }

    private async Task AlterAsync(SimulatedProcess client, string name)
    {
        var table = _tables[name];
        if (table.Added.FirstOrDefault(static column => column.Value).Key is { } old && _random.Chance(0.3))
        {
            table.Added.Remove(old);
            var (_, dropped) = await ChangeAsync(client, $"ALTER TABLE {Keyspace}.{name} DROP {old}");
            if (dropped.Outcome == CqlOutcome.Ok)
            {
                table.Added[old] = false;
            }

            return;
        }

        var column = $"{client.Name}_{_sequence++:x4}";
        var (node, answer) = await ChangeAsync(client, $"ALTER TABLE {Keyspace}.{name} ADD {column} text");
        if (answer.Outcome == CqlOutcome.Ok)
        {
            table.Added[column] = true;
            await WriteElsewhereAsync(client, name, node, $"INSERT INTO {Keyspace}.{name} (k, {column}) VALUES (1, 'x')");
        }
        else if (answer.Outcome == CqlOutcome.Refused && !table.MayBeDropped)
        {
            _wrong.Add($"ALTER TABLE {name}: {answer.Text}");
        }
    }

    private async Task DropAsync(SimulatedProcess client, string name)
    {
        var table = _tables[name];
        table.MayBeDropped = true;
        var (_, answer) = await ChangeAsync(client, $"DROP TABLE {Keyspace}.{name}");
        table.IsDropped = answer.Outcome == CqlOutcome.Ok;
    }

    private async Task<(int Node, CqlAnswer Answer)> ChangeAsync(SimulatedProcess client, string statement)
    {
        var node = _random.Next(_nodes.Count);
        var connection = new CqlClient(client, _nodes[node]);
        var answer = await connection.QueryAsync(new CqlRequest(statement, Level), ChangeTimeout);
        connection.Close();
        Succeeded += answer.Outcome == CqlOutcome.Ok ? 1 : 0;
        Failed += answer.Outcome is CqlOutcome.Ok or CqlOutcome.Refused ? 0 : 1;
        return (node, answer);
    }

    private async Task WriteElsewhereAsync(SimulatedProcess client, string name, int node, string insert)
    {
        var connection = new CqlClient(client, _nodes[(node + 1 + _random.Next(_nodes.Count - 1)) % _nodes.Count]);
        var answer = await connection.QueryAsync(new CqlRequest(insert, Level), WriteTimeout);
        connection.Close();
        WritesTooEarly += answer.Outcome == CqlOutcome.Refused && !_tables[name].MayBeDropped ? 1 : 0;
    }

    /// <summary>Returns the oldest acknowledged table with a unique name that no client has tried to drop.</summary>
    private string? Droppable() =>
        _tables.FirstOrDefault(static table => table.Value is { IsRace: false, Winner: not null, MayBeDropped: false }).Key;

    private static string Insert(string table) => $"INSERT INTO {Keyspace}.{table} (k, v) VALUES (1, 'x')";

    /// <summary>The expected state of one table.</summary>
    private sealed record SchemaTable(bool IsRace)
    {
        /// <summary>The column that identifies the acknowledged CREATE, or null if none was acknowledged.</summary>
        public string? Winner { get; set; }

        /// <summary>Added columns: true if one must exist, false if it must not. Columns with an unknown outcome are left out.</summary>
        public SortedDictionary<string, bool> Added { get; } = new(StringComparer.Ordinal);

        public bool MayBeDropped { get; set; }

        public bool IsDropped { get; set; }

        public string? WrongColumn(List<string> columns) => Added.FirstOrDefault(column => column.Value != columns.Contains(column.Key)).Key;
    }
}
