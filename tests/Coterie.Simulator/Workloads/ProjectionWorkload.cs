using System.Buffers.Binary;
using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Clients insert new rows at ONE, while others follow the table's feed. A read at QUORUM must find the row of every record that was
/// read before it, because a projection starts from such a read.
/// </summary>
public sealed class ProjectionWorkload
{
    private const string Table = "sim.projected";
    private const int Writers = 4;
    private const int Followers = 2;

    /// <summary>The timeout of a request. It is short, so that a client soon goes on to a node that answers.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    private readonly HashSet<int> _found = [];
    private readonly List<int> _records = [];
    private int _lastKey;
    private string? _wrong;

    public ProjectionWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes) =>
        Clients = new ClientPool(simulation, nodes, simulation.RandomStream("projection"), Writers + Followers, network: 29);

    public ClientPool Clients { get; }

    /// <summary>The first violation; null if there is none.</summary>
    public string? Wrong => _wrong ?? Clients.Wrong;

    private string NewRecords => $"SELECT k FROM {Table}_feed WHERE feed_shard = 0 AND feed_seq > {_records.Count} LIMIT 100";

    public void CreateTable(Replication replication, TimeSpan limit) => Clients.Prepare(
        [
            $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {replication}",
            $"CREATE TABLE IF NOT EXISTS {Table} (k int PRIMARY KEY) WITH feed = {{'shards': 1}}",
        ],
        limit);

    public void Start(TimeSpan thinkTime) =>
        Clients.Start((connection, client) => client < Writers ? InsertAsync(connection) : FollowAsync(connection), thinkTime);

    /// <summary>Reads the rest of the feed on a healed cluster, and then the rows of all records.</summary>
    public void ReadBack(TimeSpan limit)
    {
        while (Clients.Insist(NewRecords, Quorum, limit) is { Rows.Count: > 0 } records)
        {
            _records.AddRange(KeysOf(records));
        }

        if (Clients.Insist($"SELECT k FROM {Table}", Quorum, limit) is { } rows)
        {
            Compare(_records, rows);
        }
    }

    private static List<int> KeysOf(CqlAnswer answer) => [.. answer.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0]))];

    private Task<CqlAnswer> InsertAsync(CqlClient connection) =>
        Clients.QueryAsync(connection, new CqlRequest($"INSERT INTO {Table} (k) VALUES ({++_lastKey})", One), RequestTimeout);

    private async Task FollowAsync(CqlClient connection)
    {
        var cursor = _records.Count;
        var records = await Clients.QueryAsync(connection, new CqlRequest(NewRecords, One), RequestTimeout);

        // The other follower may have read some of them meanwhile.
        _records.AddRange(KeysOf(records).Skip(_records.Count - cursor));
        if (_records.Where(key => !_found.Contains(key)).TakeLast(20).ToList() is { Count: > 0 } keys)
        {
            var select = new CqlRequest($"SELECT k FROM {Table} WHERE k IN ({string.Join(", ", keys)})", Quorum);
            if (await Clients.QueryAsync(connection, select, RequestTimeout) is { Outcome: CqlOutcome.Ok } rows)
            {
                Compare(keys, rows);
            }
        }
    }

    private void Compare(List<int> recorded, CqlAnswer rows)
    {
        var keys = KeysOf(rows);
        _found.UnionWith(keys);
        if (recorded.Except(keys).ToList() is [var lacking, ..])
        {
            _wrong ??= $"row {lacking} has a record, and a later read at QUORUM lacks it";
        }
    }
}
