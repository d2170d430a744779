using System.Globalization;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Model.Consistency;
using Coterie.Tools.Lab;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Lab;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Repair;

/// <summary>Makes the replicas of a dedicated lab table diverge, to show which mechanism repairs them. Requires a development cluster.</summary>
/// <remarks>Runs one action at a time, and refuses other actions meanwhile.</remarks>
internal sealed class RepairLab(ILabNodes nodes, ClusterQueries queries, IReplicaTrees trees, IKeyLocator locator, TimeProvider time)
    : IRepairLab, IDisposable
{
    public static TableName Table { get; } = new("coterie_lab_repair", "notes");

    /// <summary>Enough rows for a Merkle tree with several leaves of about 256 rows each.</summary>
    private const int Rows = 2_000;
    private const int RowsPerBatch = 100;
    private const string Old = "tea";
    private const string New = "coffee";

    /// <summary>The stride used to pick the next row to diverge. It spreads the picks over the table, and visits every row before it repeats.</summary>
    private const int RowStep = 797;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CutTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AdminTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly AdminClient _admin = new(AdminTimeout, nodes.Places[0].Cql.Credentials);
    private readonly SemaphoreSlim _one = new(1);
    private RepairDivergence? _last;
    private int _count;

    public RepairLabState Look() => new(_last, _last is { } last && nodes.StateOf(last.Node) == LabProcess.Dead);

    public Task<string?> DivergeAsync(RepairNet net) => OneAtATimeAsync(async cancellationToken =>
    {
        if (nodes.Places.Count < 2)
        {
            return "There is only one node, so nothing can differ.";
        }

        if (nodes.Places.FirstOrDefault(place => nodes.StateOf(place.Name) != LabProcess.Running) is { } away)
        {
            return nodes.StateOf(away.Name) == LabProcess.Dead
                ? $"{away.Name} is not running. Start it first."
                : $"{away.Name} has a fault. End it in the lab first.";
        }

        await PrepareAsync(cancellationToken);
        var key = KeyOf((int)((long)_count++ * RowStep % Rows));
        var place = await locator.LocateAsync(Table, [key], cancellationToken);
        var names = place.Answer?.Replicas.Select(static replica => replica.Name).ToList() ?? throw new IOException(place.Problem);
        var replicas = nodes.Places.Where(node => names.Contains(node.Name)).ToList();

        // The row may be left over from an earlier run of the console.
        await WriteAsync(key, Old, ConsistencyLevel.All, cancellationToken);
        var odd = replicas[^1];
        var how =
            net == RepairNet.Hints ? await MissAsync(odd, key, cancellationToken) : await WriteAloneAsync(odd, key, cancellationToken);
        var partition = Convert.ToHexStringLower(Encoding.UTF8.GetBytes(key));
        _last = new RepairDivergence(net, Table.ToString(), odd.Name, replicas[0].Name, key, partition, how)
        {
            Others = [.. replicas.SkipLast(1).Select(static node => node.Name)],
        };
        return null;
    });

    public Task<string?> StartAsync() => OneAtATimeAsync(async _ =>
    {
        if (_last is not { } last || nodes.StateOf(last.Node) != LabProcess.Dead)
        {
            return "No node is waiting to be started.";
        }

        await nodes.DoAsync(last.Node, LabAction.Start, CancellationToken.None);
        return null;
    });

    public async Task<RepairReply<QueryAnswer>> ReadAsync(CancellationToken cancellationToken)
    {
        if (_last is not { } last)
        {
            return RepairReply<QueryAnswer>.Refused("There is no difference to read yet.", 409);
        }

        var outcome = await queries.AskAsync(new QueryRequest($"SELECT id, note FROM {Table} WHERE id = '{last.Key}'", nameof(ConsistencyLevel.All).ToUpperInvariant()), cancellationToken);
        return outcome.Answer is { } answer ? new RepairReply<QueryAnswer>(answer, null) : RepairReply<QueryAnswer>.Refused(outcome.Problem!.Message, 503);
    }

    public void Dispose()
    {
        _admin.Dispose();
        _one.Dispose();
    }

    private static string KeyOf(int row) => string.Create(CultureInfo.InvariantCulture, $"note-{row:D4}");

    private async Task<string?> OneAtATimeAsync(Func<CancellationToken, Task<string?>> what)
    {
        if (!_one.Wait(0))
        {
            return "Another action is still running.";
        }

        using var maxWait = new CancellationTokenSource(MaxWait, time);
        try
        {
            return await what(maxWait.Token);
        }
        catch (Exception e) when (e is IOException or CqlErrorException or OperationCanceledException)
        {
            return $"That could not be done: {(e is OperationCanceledException ? "the cluster does not answer" : e.Message)}.";
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>Creates the keyspace, table and rows if they are missing. It writes at ALL, so the replicas start out equal.</summary>
    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await using var connection = await NodeClient.ConnectAsync(nodes.Places[0].Cql, cancellationToken);
        var replicas = Math.Min(3, nodes.Places.Count);
        await connection.QueryAsync(
            $"CREATE KEYSPACE IF NOT EXISTS {Table.Keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {replicas}}}", ConsistencyLevel.Quorum, cancellationToken);
        await connection.QueryAsync($"CREATE TABLE IF NOT EXISTS {Table} (id text PRIMARY KEY, note text)", ConsistencyLevel.Quorum, cancellationToken);
        var last = await connection.QueryAsync($"SELECT id FROM {Table} WHERE id = '{KeyOf(Rows - 1)}'", ConsistencyLevel.All, cancellationToken);
        if (last.Rows.Count > 0)
        {
            return;
        }

        for (var row = 0; row < Rows; row += RowsPerBatch)
        {
            var inserts = Enumerable.Range(row, RowsPerBatch)
                .Select(static i => $"INSERT INTO {Table} (id, note) VALUES ('{KeyOf(i)}', '{Old}');");
            await connection.QueryAsync($"BEGIN UNLOGGED BATCH {string.Join(' ', inserts)} APPLY BATCH", ConsistencyLevel.All, cancellationToken);
        }

        await UntilCutAsync(cancellationToken);
    }

    /// <summary>Waits until the new table's Merkle tree is split into leaves. After a timeout it continues with one leaf.</summary>
    private async Task UntilCutAsync(CancellationToken cancellationToken)
    {
        var overview = await trees.OverviewAsync();
        if (overview.Nodes.Count < 2)
        {
            return;
        }

        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < CutTimeout
            && (await trees.CompareAsync(Table, overview.Nodes[0].Id, overview.Nodes[^1].Id, null, null, cancellationToken)).Answer is not { Parts.Count: > 1 })
        {
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <summary>Writes to one replica only. This leaves no hint, so read repair or anti-entropy must find the difference.</summary>
    private async Task<string> WriteAloneAsync(ConsoleNode node, string key, CancellationToken cancellationToken)
    {
        var request = new DivergeRequest(Table.Keyspace, Table.Table, key, "note", New);
        await _admin.PostAsync(node.Admin, "/lab/diverge", request, RepairJson.Default.DivergeRequest, RepairJson.Default.DivergeAnswer, cancellationToken);
        return $"Only {node.Name} got the write that changes row {key} from {Old} to {New}. "
            + "No other replica got it, and there is no hint.";
    }

    /// <summary>Kills a replica and then writes, so that the replica misses the write.</summary>
    private async Task<string> MissAsync(ConsoleNode node, string key, CancellationToken cancellationToken)
    {
        await nodes.DoAsync(node.Name, LabAction.Kill, CancellationToken.None);
        var coordinator = await WriteAsync(key, New, ConsistencyLevel.Quorum, cancellationToken);
        return $"{node.Name} was killed. Then a write through {coordinator} turned {Old} into {New} in row {key}. "
            + $"{coordinator} keeps a copy of that write for {node.Name}: a hint.";
    }

    /// <returns>The name of the coordinator.</returns>
    private async Task<string> WriteAsync(string key, string value, ConsistencyLevel level, CancellationToken cancellationToken)
    {
        var request = new QueryRequest($"UPDATE {Table} SET note = '{value}' WHERE id = '{key}'", ConsistencyLevelNames.Format(level));
        var outcome = await queries.AskAsync(request, cancellationToken);
        return outcome.Answer is { } answer
            ? ConsoleCluster.NameOf(nodes.Places, answer.Node)
            : throw new IOException($"the write of {value} failed: {outcome.Problem!.Message}");
    }
}
