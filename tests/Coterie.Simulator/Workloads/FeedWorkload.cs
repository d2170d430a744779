using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Clients whose clocks are an hour apart write to a table with a feed, plainly, conditionally and in batches. Each also follows the feed
/// with cursors of its own, through any node.
/// </summary>
public sealed class FeedWorkload
{
    private const int Shards = 2;
    private const int ClientCount = 4;

    /// <summary>The rows that writes share. A later row is written once, and never deleted.</summary>
    private const int Rows = 4;

    /// <summary>How many rows a client looks up after one read of the feed.</summary>
    private const int RowsCheckedMax = 8;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);

    /// <summary>So long that no statement is still running when the next is sent.</summary>
    private static readonly TimeSpan SwitchTimeout = TimeSpan.FromMinutes(1);

    private readonly SimulatedCluster _cluster;
    private readonly FeedWorkloadOptions _options;
    private readonly SeededRandom _random;
    private readonly FeedHistory _history;
    private readonly FeedSwitch _switch;
    private readonly FeedProcessors? _processors;
    private readonly long[,] _cursors = new long[ClientCount, Shards];
    private readonly List<Write> _writes = [];
    private string? _missingRow;

    public FeedWorkload(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes, FeedWorkloadOptions options)
    {
        (_cluster, _options, _random) = (cluster, options, cluster.Simulation.RandomStream("feed"));
        _history = new FeedHistory(Shards, isOrdered: options.IsLeaderBased, allowsRepeats: LosesTombstones);
        _switch = new FeedSwitch(_history, Table, Shards);
        _processors = options.HasProcessors ? new FeedProcessors(cluster, options.Keyspace, Shards) : null;
        Clients = new ClientPool(cluster.Simulation, nodes, _random, ClientCount, network: 26, TimeSpan.FromHours(1))
        {
            IsExpected = IsBreak,
        };
    }

    private enum Fate
    {
        Unknown,
        NotApplied,
        OnOneDisk,
        OnMajority,
    }

    public ClientPool Clients { get; }

    /// <summary>The first violation that waiting cannot mend; null if there is none.</summary>
    public string? Wrong => _history.Wrong ?? _missingRow ?? _processors?.Wrong ?? Clients.Wrong;

    private string Table => $"{_options.Keyspace}.t";

    private bool LosesTombstones => _options is { IsSwept: true, IsLeaderBased: false };

    private long DisksLost => _cluster.DisksLost;

    public void CreateTable(Replication replication, TimeSpan limit) => Clients.Prepare(
    [
        $"CREATE KEYSPACE IF NOT EXISTS {_options.Keyspace} WITH replication = {replication}"
        + $" AND consistency = '{(_options.IsLeaderBased ? "global" : "eventual")}'",
        $"CREATE TABLE IF NOT EXISTS {Table} (p int, c int, v int, s set<int>, PRIMARY KEY (p, c)) WITH feed = {{'shards': {Shards}}}"
        + (_options.IsSwept ? " AND gc_grace_seconds = 60" : ""),
    ],
    limit);

    public void Start()
    {
        _processors?.Start();
        Clients.Start(ActAsync, _options.ThinkTime);
    }

    /// <summary>Reads the whole feed and the table of a healed cluster. Returns what the feed still lacks; null if nothing.</summary>
    public string? ReadBack(TimeSpan limit)
    {
        while (_switch.Period is null && Clients.Insist(_switch.Next(), Quorum, limit) is not null)
        {
            _switch.Succeeded();
        }

        for (var shard = 0; shard < Shards; shard++)
        {
            long cursor, next = 0;
            do
            {
                cursor = next;
                next = Observe(shard, cursor, Clients.Insist(Select(shard, cursor), Quorum, limit));
            }
            while (_options.HasBreaks && next > cursor);
        }

        var unequal = Enumerable.Range(0, _options.Partitions).Where(IsComparable).Select(partition => Difference(partition, limit));
        var behind = Enumerable.Range(0, Shards).Where(shard => _processors?.HandledOf(shard) < _history.NewestOf(shard))
            .Select(static shard => $"the processors have not reached the end of shard {shard}");
        return _writes.Select(Violation).Concat(behind).Concat(unequal).FirstOrDefault(static wrong => wrong is not null);
    }

    private string Select(int shard, long cursor) =>
        $"SELECT JSON * FROM {Table}_feed WHERE feed_shard = {shard} AND feed_seq > {cursor}";

    private string? Violation(Write write) => (write.Fate, _history.Has(write.Number)) switch
    {
        (Fate.NotApplied, true) => $"write {write.Number} was not applied, and is in the feed",
        (Fate.OnMajority or Fate.OnOneDisk, false) when !MayBeLost(write) => $"the feed misses write {write.Number} to partition {write.Partition}",
        (Fate.OnMajority or Fate.OnOneDisk, true) => _switch.Violation(_history.RecordOf(write.Number)!, write.Period!.Value),
        _ => null,
    };

    private bool MayBeLost(Write write) => write.Fate is Fate.OnOneDisk or Fate.Unknown && write.DisksLost != DisksLost;

    /// <summary>If the only copy of a write has lost its disk, the table and the feed may each lack it.</summary>
    private bool IsComparable(int partition) =>
        !_options.HasBreaks && (_options.IsLeaderBased || !_writes.Exists(write => write.Partition == partition && MayBeLost(write)));

    private string? Difference(int partition, TimeSpan limit)
    {
        var rows = Clients.Insist($"SELECT JSON p, c, v, s FROM {Table} WHERE p = {partition}", All, limit)?.Rows ?? [];
        var (table, merged) = (string.Join("; ", rows.Select(static row => FeedRecord.RowOf(row[0]!))), string.Join("; ", FeedRecord.Merge(_history.Of(partition))));
        _cluster.Probes.Hit("partition compared with its records");
        return table == merged ? null : $"the records of partition {partition} give {merged}, and the table has {table}";
    }

    private Task ActAsync(CqlClient connection, int client) =>
        _options.HasBreaks && client == 0 && _random.Chance(_switch.Period is null ? 0.5 : 0.04) ? SwitchAsync(connection)
        : _random.Chance(0.3) ? FollowAsync(connection, client)
        : WriteAsync(connection, client);

    private async Task SwitchAsync(CqlClient connection)
    {
        if ((await Clients.QueryAsync(connection, new CqlRequest(_switch.Next(), Quorum), SwitchTimeout)).Outcome == CqlOutcome.Ok)
        {
            _switch.Succeeded();
        }
    }

    private async Task FollowAsync(CqlClient connection, int client)
    {
        var shard = _random.Next(Shards);
        var cursor = _cursors[client, shard];
        var select = $"{Select(shard, cursor)} LIMIT {_random.Next(1, 60)}";
        var answer = await Clients.QueryAsync(connection, new CqlRequest(select, _random.Chance(0.7) ? One : Quorum), RequestTimeout);
        var known = _history.NewestOf(shard);
        _cursors[client, shard] = Observe(shard, cursor, answer);
        var fresh = (answer?.Rows ?? []).Select(static row => FeedRecord.Parse(row[0]!)).Where(record => record.FeedSeq > known);
        var doubtful = fresh.Where(record => record.C >= Rows && _writes[record.Write!.Value - 1].Fate != Fate.OnMajority);
        foreach (var record in doubtful.Take(RowsCheckedMax))
        {
            await CheckRowAsync(connection, record);
        }
    }

    /// <summary>Reads the row of a record at QUORUM, as a projection does that starts after the record. Nothing deletes the row.</summary>
    private async Task CheckRowAsync(CqlClient connection, FeedRecord record)
    {
        var select = new CqlRequest($"SELECT v FROM {Table} WHERE p = {record.P} AND c = {record.C}", Quorum);
        var answer = await Clients.QueryAsync(connection, select, RequestTimeout);
        var write = _writes[record.Write!.Value - 1];
        if (answer.Outcome == CqlOutcome.Ok && !_options.HasBreaks && !MayBeLost(write))
        {
            _cluster.Probes.Hit("row of a record read at QUORUM");
            _missingRow ??= answer.Rows.Count == 0 ? $"a record has no row at QUORUM: {record}" : null;
        }
    }

    private bool IsBreak(CqlAnswer? answer) =>
        _options.HasBreaks && answer is not null && answer.Text.Contains("is at a break", StringComparison.Ordinal);

    /// <returns>The next cursor.</returns>
    private long Observe(int shard, long cursor, CqlAnswer? answer)
    {
        if (IsBreak(answer))
        {
            _cluster.Probes.Hit("break of a feed reported");
            _history.ObserveBreak(shard, cursor);
            return cursor + 1;
        }

        var rows = answer?.Rows ?? [];
        _history.Observe(shard, cursor, rows.Select(static row => FeedRecord.Parse(row[0]!)));
        return Math.Min(cursor + rows.Count, _history.NewestOf(shard));
    }

    private async Task WriteAsync(CqlClient connection, int client)
    {
        var first = NewWrite(_random.Next(_options.Partitions));
        var (kind, level) = (_random.NextDouble(), first.Partition % 2 == 0 ? Quorum : _random.Chance(0.5) || _options.IsLeaderBased ? One : Any);
        var isConditional = kind < 0.15;
        Write[] writes = kind is >= 0.15 and < 0.3 ? [first, NewWrite((first.Partition + 2) % _options.Partitions)] : [first];
        var statement = isConditional ? $"UPDATE {Table} SET v = {first.Number} WHERE p = {first.Partition} AND c = {_random.Next(Rows)} IF v != null"
            : writes is [_, var second] ? $"BEGIN {(_random.Chance(0.5) && !_options.IsLeaderBased ? "UNLOGGED " : "")}BATCH {Change(first)}; {Change(second)} APPLY BATCH"
            : Change(first);
        var answer = await Clients.QueryAsync(connection, new CqlRequest(statement, isConditional ? Quorum : level, Clients.Stamp(client)), RequestTimeout);
        var fate = answer.Outcome != CqlOutcome.Ok || (level == Any && LosesTombstones) ? Fate.Unknown
            : isConditional && answer.Rows[0][0] is [0] ? Fate.NotApplied
            : first.Period is null || first.Period != _switch.Period ? Fate.Unknown
            : isConditional || level == Quorum || _options.IsLeaderBased ? Fate.OnMajority
            : Fate.OnOneDisk;
        Array.ForEach(writes, write => write.Fate = fate);
    }

    private Write NewWrite(int partition)
    {
        _writes.Add(new Write(_writes.Count + 1, partition, DisksLost, _switch.Period));
        return _writes[^1];
    }

    private string Change(Write write)
    {
        var (number, partition, row) = (write.Number, $"WHERE p = {write.Partition}", _random.Next(Rows));
        return _random.Next(LosesTombstones ? 6 : 10) switch
        {
            < 2 => $"UPDATE {Table} SET v = {number} {partition} AND c = {Rows + number}",
            < 4 => $"UPDATE {Table} SET v = {number} {partition} AND c = {row}",
            < 6 => $"UPDATE {Table} SET s = s + {{{number}}} {partition} AND c = {row}",
            < 8 => $"UPDATE {Table} SET s = s - {{-{number}, {string.Join(", ", Enumerable.Range(Math.Max(1, number - 20), 20))}}} {partition} AND c = {row}",
            < 9 => $"DELETE FROM {Table} {partition} AND c IN (-{number}, {row})",
            _ => $"DELETE FROM {Table} {partition} AND c > -{number} AND c < {row}",
        };
    }

    /// <param name="DisksLost">How many disks had been lost when it was sent.</param>
    /// <param name="Period">The feed's period when it was sent.</param>
    private sealed record Write(int Number, int Partition, long DisksLost, int? Period)
    {
        public Fate Fate { get; set; }
    }
}
