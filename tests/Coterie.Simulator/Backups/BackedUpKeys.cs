using System.Buffers.Binary;
using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Backups;

/// <summary>
/// Writes and deletes keys in tables of every kind, and knows which values a backup of a given period may have. Each table has one
/// client, so the writes of a key have a known order.
/// </summary>
internal sealed class BackedUpKeys
{
    public const string StampedTable = "free.stamped";

    private const string Counters = "free.counted";
    private const string Agreed = "free.agreed";
    private const int Keys = 12;

    private static readonly string[] Tables = ["free.plain", StampedTable, Agreed, Counters, "led.plain"];
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Simulation _simulation;
    private readonly SeededRandom _random;
    private readonly Dictionary<(string Table, long Key), List<Change>> _changes = [];
    private long _last;

    public BackedUpKeys(Simulation simulation, IReadOnlyList<IPEndPoint> nodes, Replication replication)
    {
        (_simulation, _random) = (simulation, simulation.RandomStream("backed up keys"));
        Clients = new ClientPool(simulation, nodes, _random, Tables.Length, network: 20);
        const string Columns = "(k bigint PRIMARY KEY, v bigint) WITH gc_grace_seconds = 0";
        Clients.Prepare(
            [
                $"CREATE KEYSPACE IF NOT EXISTS free WITH replication = {replication}",
                $"CREATE KEYSPACE IF NOT EXISTS led WITH replication = {replication} AND consistency = 'global'",
                $"CREATE TABLE IF NOT EXISTS free.plain {Columns}",
                $"CREATE TABLE IF NOT EXISTS {StampedTable} {Columns} AND timestamps = 'server'",
                $"CREATE TABLE IF NOT EXISTS {Agreed} {Columns}",
                $"CREATE TABLE IF NOT EXISTS {Counters} (k bigint PRIMARY KEY, v counter)",
                $"CREATE TABLE IF NOT EXISTS led.plain {Columns}",
            ],
            TimeSpan.FromSeconds(30));
        foreach (var (table, key) in Tables.SelectMany(static _ => Enumerable.Range(0, Keys), static (table, key) => (table, key)))
        {
            _changes[(table, key)] = [new Change(null, Invoked: 0) { Acknowledged = 0 }];
        }

        Clients.Start(ChangeAsync, TimeSpan.FromMilliseconds(300));
    }

    public ClientPool Clients { get; }

    public static Dictionary<long, long> Read(Func<string, CqlAnswer> ask, string table) =>
        ask($"SELECT k, v FROM {table}").Rows.ToDictionary(static row => Long(row[0]), static row => Long(row[1]));

    /// <summary>Describes the first restored value that a backup between these times cannot have; null if there is none.</summary>
    public string? Wrong(long began, long ended, Func<string, CqlAnswer> ask)
    {
        foreach (var table in Tables)
        {
            var rows = Read(ask, table);
            for (var key = 0L; key < Keys; key++)
            {
                var changes = _changes[(table, key)].FindAll(change => change.Invoked <= ended);
                var promised = changes.FindLastIndex(change => change.Acknowledged <= began);
                long? found = rows.TryGetValue(key, out var value) ? value : null;

                // A write with an unknown outcome may take effect at any later time.
                var isPossible = table == Counters
                    ? value >= changes.Count(change => change.Acknowledged <= began) - 1 && value < changes.Count
                    : changes.Where((change, at) => at >= promised || change.Acknowledged is null).Any(change => change.Value == found);
                if (!isPossible)
                {
                    return $"{table} has {Describe(found)} at key {key}, although {Describe(changes[promised].Value)} was acknowledged "
                        + $"at {new TimeSpan(changes[promised].Acknowledged!.Value)}, and the backup began at {new TimeSpan(began)}";
                }
            }
        }

        return null;

        static string Describe(long? value) => value is null ? "no row" : $"the value {value}";
    }

    private static long Long(byte[]? value) => BinaryPrimitives.ReadInt64BigEndian(value);

    private async Task ChangeAsync(CqlClient connection, int client)
    {
        var (table, key) = (Tables[client % Tables.Length], _random.Next(Keys));
        var change = new Change(table != Counters && _random.Chance(0.4) ? null : ++_last, _simulation.NowTicks);
        var statement = table == Counters ? $"UPDATE {table} SET v = v + 1 WHERE k = {key}"
            : change.Value is null ? $"DELETE FROM {table} WHERE k = {key}"
            : $"UPDATE {table} SET v = {change.Value} WHERE k = {key}";
        var request = table == Agreed
            ? new CqlRequest($"{statement} IF v != -1", Quorum)
            : new CqlRequest(statement, Quorum, Clients.Stamp(client));
        _changes[(table, key)].Add(change);
        if ((await Clients.QueryAsync(connection, request, Timeout)).Outcome == CqlOutcome.Ok)
        {
            change.Acknowledged = _simulation.NowTicks;
        }
    }

    /// <param name="Value">Null for a delete.</param>
    private sealed record Change(long? Value, long Invoked)
    {
        public long? Acknowledged { get; set; }
    }
}
