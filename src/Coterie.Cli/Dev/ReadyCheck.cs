using System.Collections.Immutable;
using System.Diagnostics;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Model.Consistency;

namespace Coterie.Cli.Dev;

/// <summary>
/// Waits until every running node serves CQL, then checks the cluster with one write at QUORUM to the keyspace <c>coterie_check</c>. That
/// keyspace is created once and kept, since dropping it would grow the metadata log at every start. Its replication factor is 1, so that it
/// never prevents a node from leaving.
/// </summary>
/// <remarks>
/// A response alone proves nothing, since the address may be served by another cluster's node. So each node is first asked for its process
/// id, which must be that of the process started for it.
/// </remarks>
/// <param name="processOf">The id of the process that runs as this node; null if it has ended.</param>
/// <param name="credentials">Null if the cluster requires no login.</param>
internal sealed class ReadyCheck(ImmutableArray<DevNode> plan, Func<DevNode, int?> processOf, Action<string> say, CqlCredentials? credentials = null)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(30);

    /// <summary>How long to wait for the cluster before assuming that something is wrong. Emulated nodes can take minutes.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(5);

    private readonly long _started = Stopwatch.GetTimestamp();
    private int _writes;
    private string _lastProblem = "no node answered";

    public async Task RunAsync(CancellationToken stop)
    {
        using var admin = new AdminClient();
        string? clusterId = null;
        foreach (var node in plan)
        {
            if (await UntilOpenAsync(admin, node, stop) is not { } report)
            {
                continue;
            }

            clusterId ??= report.ClusterId;
            if (report.ClusterId != clusterId)
            {
                throw new IOException($"{node.Name} belongs to a different cluster ({report.ClusterId}) than the nodes before it ({clusterId})");
            }
        }

        await UntilWrittenAsync(stop);
    }

    /// <returns>The node's status once it serves clients, or null if its process has exited.</returns>
    private async Task<StatusReport?> UntilOpenAsync(AdminClient admin, DevNode node, CancellationToken stop)
    {
        while (processOf(node) is { } process)
        {
            try
            {
                var report = await admin.GetAsync(node.Admin, "/api/status", AdminJson.Default.StatusReport, stop);
                if (report.ProcessId != process)
                {
                    throw new IOException($"{node.Admin} is answered by process {report.ProcessId}, which is not {node.Name}");
                }

                if (report.Ready)
                {
                    say($"{node.Name} serves CQL");
                    return report;
                }

                throw new IOException($"{node.Name} is not serving CQL yet");
            }
            catch (IOException e)
            {
                await PauseAsync(e, stop);
            }
        }

        return null;
    }

    private async Task UntilWrittenAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var node = plan.FirstOrDefault(node => processOf(node) is not null) ?? throw new IOException("no node is running");
                await using var client = await NodeClient.ConnectAsync(new CqlServer(node.Cql) { Credentials = credentials }, stop);
                await WriteAsync(client, stop);
                return;
            }
            catch (Exception e) when (e is IOException or CqlErrorException)
            {
                await PauseAsync(e, stop);
            }
        }
    }

    private async Task WriteAsync(NodeClient client, CancellationToken stop)
    {
        // Use a different row for each attempt: the node that owns the previous row may have died.
        var insert = $"INSERT INTO coterie_check.ready (id, at) VALUES ({++_writes}, toTimestamp(now()))";
        try
        {
            await client.QueryAsync(insert, ConsistencyLevel.Quorum, stop);
        }
        catch (CqlErrorException e) when (e.Code == CqlErrorException.Invalid)
        {
            // The first start: the keyspace is not there yet.
            say("checking with a write at QUORUM");
            await client.QueryAsync(
                "CREATE KEYSPACE IF NOT EXISTS coterie_check WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", ConsistencyLevel.Quorum, stop);
            await client.QueryAsync("CREATE TABLE IF NOT EXISTS coterie_check.ready (id int PRIMARY KEY, at timestamp)", ConsistencyLevel.Quorum, stop);
            await client.QueryAsync(insert, ConsistencyLevel.Quorum, stop);
        }
    }

    private async Task PauseAsync(Exception problem, CancellationToken stop)
    {
        _lastProblem = problem.Message;
        if (Stopwatch.GetElapsedTime(_started) > MaxWait)
        {
            throw new TimeoutException($"still waiting after {MaxWait.TotalSeconds} s: {_lastProblem}", problem);
        }

        await Task.Delay(Pause, stop);
    }
}
