using System.Buffers.Binary;
using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Each client fills a table in a keyspace of its own, changes it once, and writes further rows. In the end, what an acknowledged change
/// removed must be gone, all other acknowledged rows must be there, and what was dropped or truncated must be restorable. After a change
/// that not every node has confirmed, each later row must be in either the new table or the restored one, and may lack its
/// value of a column that was dropped and added again.
/// </summary>
internal sealed class TableChangeWorkload
{
    /// <summary>The number of rows before the change, and after it.</summary>
    private const int Rows = 8;

    /// <summary>The value of the column that may be dropped, in the rows from before the change.</summary>
    private const int OldValue = 1;

    private const int NewValue = 2;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The changes. <c>$</c> stands for the keyspace.</summary>
    private static readonly Change[] Changes =
    [
        new(["TRUNCATE $.t"]) { DropsRows = true },
        new(["DROP TABLE $.t", "CREATE TABLE $.t (k int PRIMARY KEY, v int, c int)"]) { DropsRows = true },
        new(["DROP KEYSPACE $"]) { DropsRows = true },
        new(["ALTER TABLE $.t DROP c", "ALTER TABLE $.t ADD c int"]) { DropsColumn = true },
        new(["ALTER TYPE $.pair ADD b int", "DROP TYPE $.unused"]),
    ];

    private readonly SimulatedCluster _cluster;
    private readonly SeededRandom _random;
    private readonly TimeSpan _limit;
    private readonly List<Table> _tables;

    public TableChangeWorkload(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes, TimeSpan limit)
    {
        (_cluster, _limit, _random) = (cluster, limit, cluster.Simulation.RandomStream("table changes"));
        _tables = [.. Changes.Select(static (change, at) => new Table($"changed{at}", change))];

        // A node may not know a change yet, or the change may have removed the table. Only a syntax error is surely a mistake.
        Clients = new ClientPool(cluster.Simulation, nodes, _random, _tables.Count, network: 23)
        {
            IsExpected = static answer => answer.Outcome == CqlOutcome.Refused && !answer.Text.StartsWith("2000", StringComparison.Ordinal),
        };
    }

    public ClientPool Clients { get; }

    /// <param name="span">The time over which the statements are spread.</param>
    public void Start(Replication replication, TimeSpan span)
    {
        foreach (var table in _tables)
        {
            var (name, kind) = (table.Keyspace, _random.Chance(0.3) ? " AND consistency = 'global'" : "");
            Clients.Prepare(
                [
                    $"CREATE KEYSPACE IF NOT EXISTS {name} WITH replication = {replication}{kind}",
                    $"CREATE TYPE IF NOT EXISTS {name}.pair (a int)",
                    $"CREATE TYPE IF NOT EXISTS {name}.unused (a int)",
                    $"CREATE TABLE IF NOT EXISTS {name}.t (k int PRIMARY KEY, v int, c int, p frozen<pair>)",
                ],
                _limit);
            _cluster.AwaitPaxos(_limit);
            table.Id = _cluster.Newest.Table(name, "t")!.StorageId;
        }

        Clients.Start((connection, client) => StepAsync(connection, _tables[client]), thinkTime: span / (2 * Rows));
    }

    /// <returns>The first violation; null if there is none.</returns>
    public string? Check()
    {
        _cluster.AwaitPaxos(_limit);
        _tables.FindAll(table => !table.IsChanged && HasFirstId(table)).ForEach(ChangeNow);
        var wrong = _tables.Select(table => Wrong(table) ?? WrongAfterUndrop(table)).OfType<string>().FirstOrDefault();
        return Clients.Wrong ?? wrong;
    }

    private static int? Int(byte[]? value) => value is null ? null : BinaryPrimitives.ReadInt32BigEndian(value);

    private static string? Missing(IEnumerable<int> keys, Dictionary<int, int?> rows, string where) =>
        keys.Where(key => !rows.ContainsKey(key)).Select(key => $"{where} lacks the acknowledged row {key}").FirstOrDefault();

    /// <summary>Sends the table's next statement once. A statement with an unknown outcome could otherwise take effect twice.</summary>
    private async Task StepAsync(CqlClient connection, Table table)
    {
        var step = table.Steps++;
        var insert = $"INSERT INTO $.t (k, v, c) VALUES ({step}, 1, {(step < Rows ? OldValue : NewValue)})";
        if (step == Rows)
        {
            var answer = await SendAsync(table.Change.Statements[0]);
            (table.IsChanged, table.IsConfirmed) = (answer.Outcome == CqlOutcome.Ok, answer is { Outcome: CqlOutcome.Ok, Warnings: [] });
            foreach (var statement in table.Change.Statements.Skip(1))
            {
                await SendAsync(statement);
            }
        }
        else if (step <= 2 * Rows && await SendAsync(insert) is { Outcome: CqlOutcome.Ok })
        {
            (step < Rows ? table.Before : table.After).Add(step);
        }

        Task<CqlAnswer> SendAsync(string statement) =>
            Clients.QueryAsync(connection, new CqlRequest(table.Text(statement), Quorum), Timeout);
    }

    private bool HasFirstId(Table table) => _cluster.Newest.Table(table.Keyspace, "t")?.StorageId == table.Id;

    /// <summary>Makes a change that the faults have prevented. All rows so far are then from before it.</summary>
    private void ChangeNow(Table table)
    {
        foreach (var statement in table.Change.Statements)
        {
            Clients.Insist(table.Text(statement), Quorum, _limit);
            _cluster.AwaitPaxos(_limit);
        }

        table.Before.AddRange(table.After);
        table.After.Clear();
        table.IsChanged = true;
    }

    /// <summary>Checks the table that now has the name.</summary>
    private string? Wrong(Table table)
    {
        var (name, rows) = ($"{table.Keyspace}.t", Read(table.Keyspace, "t"));
        if (HasFirstId(table))
        {
            var hasColumn = table is { IsChanged: true, Change.DropsColumn: true }
                && table.Before.Exists(key => rows.GetValueOrDefault(key) is not null);
            var lacksColumn = table.IsConfirmed && table.After.Exists(key => rows.GetValueOrDefault(key, NewValue) != NewValue);
            return table is { IsChanged: true, Change.DropsRows: true } ? $"{name} is unchanged after {table.Change.Statements[0]}"
                : hasColumn ? $"{name} has a value of its dropped column"
                : lacksColumn ? $"{name} lacks a value that was acknowledged after {table.Change.Statements[0]}"
                : Missing([.. table.Before, .. table.After], rows, name);
        }

        table.Late.AddRange(table.After.Where(key => !rows.ContainsKey(key)));
        return table.Before.Exists(rows.ContainsKey) ? $"{name} has a row from before {table.Change.Statements[0]}"
            : table.IsConfirmed ? Missing(table.After, rows, name)
            : null;
    }

    /// <summary>Restores the table if it was dropped or truncated, and checks it. A nearly full disk may have discarded it.</summary>
    private string? WrongAfterUndrop(Table table)
    {
        if (DroppedThing.AllOf(_cluster.Newest).FirstOrDefault(one => one.Tables.Any(old => old.StorageId == table.Id)) is not { } dropped)
        {
            var isLost = !HasFirstId(table) && _cluster.Probes["log LogRunningFull"] == 0;
            return isLost ? $"{table.Keyspace}.t cannot be restored after {table.Change.Statements[0]}" : null;
        }

        var (change, name) = dropped.Name.Table is null
            ? ((MetadataChange)new UndropKeyspace(dropped.Name.Keyspace, table.Keyspace), "t")
            : (new UndropTable(dropped.Name, table.Keyspace, "restored", Guid.Empty), "restored");
        for (var end = _cluster.Simulation.Now + _limit; _cluster.Newest.Table(table.Keyspace, name) is null;)
        {
            if (_cluster.Simulation.Now > end)
            {
                return $"{dropped.Name} is not restored: {MetadataTransition.Apply(_cluster.Newest, change).Message}";
            }

            SimulatedCluster.TryChange(_cluster.Nodes[_random.Next(_cluster.Nodes.Count)], change);
            _cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        }

        _cluster.AwaitServing(_limit);
        _cluster.AwaitPaxos(_limit);
        _cluster.Probes.Hit("dropped table restored");
        _cluster.Probes.Hit("row written to a dropped table", table.Late.Count);
        return Missing([.. table.Before, .. table.Late], Read(table.Keyspace, name), $"the restored {table.Keyspace}.{name}");
    }

    /// <summary>Returns each row's key, with its value of the column that may be dropped. A missing table has no rows.</summary>
    private Dictionary<int, int?> Read(string keyspace, string name)
    {
        var column = _cluster.Newest.Table(keyspace, name)?.Columns.Any(static column => column.Name == "c") == true ? "c" : "ttl(v)";
        var rows = Clients.Insist($"SELECT k, {column} FROM {keyspace}.{name}", Quorum, _limit)?.Rows ?? [];
        return rows.ToDictionary(static row => Int(row[0])!.Value, static row => Int(row[1]));
    }

    /// <param name="Statements">The change, and the statements that follow it whatever its outcome.</param>
    private sealed record Change(string[] Statements)
    {
        public bool DropsRows { get; init; }

        public bool DropsColumn { get; init; }
    }

    private sealed record Table(string Keyspace, Change Change)
    {
        /// <summary>The id that the table had at first.</summary>
        public StorageId Id { get; set; }

        public int Steps { get; set; }

        /// <summary>Whether the change was acknowledged.</summary>
        public bool IsChanged { get; set; }

        /// <summary>Whether the change was acknowledged without a warning, so that every node had applied it.</summary>
        public bool IsConfirmed { get; set; }

        /// <summary>The keys of the rows that were acknowledged before the change was sent.</summary>
        public List<int> Before { get; } = [];

        public List<int> After { get; } = [];

        /// <summary>The keys among <see cref="After"/> that the new table lacks.</summary>
        public List<int> Late { get; } = [];

        public string Text(string statement) => statement.Replace("$", Keyspace, StringComparison.Ordinal);
    }
}
