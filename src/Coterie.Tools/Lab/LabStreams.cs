using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Lab;

/// <summary>
/// The load of a failover lab. The same workload goes to a leaderless and to a leader-based keyspace, and conditional writes go to the
/// leaderless one. Each run needs new table names, so that every key in the tables belongs to that run.
/// </summary>
public sealed class LabStreams : IAsyncDisposable
{
    public const string LeaderlessKeyspace = "coterie_lab_leaderless";
    public const string LeaderBasedKeyspace = "coterie_lab_leader_based";

    /// <summary>The replication factor, unless the cluster has fewer nodes.</summary>
    public const int Replicas = 3;

    private readonly int _nodes;

    /// <param name="table">The name of the workload's table in both keyspaces.</param>
    /// <param name="began">The start of the lab, as a <see cref="System.Diagnostics.Stopwatch"/> timestamp.</param>
    public LabStreams(WorkloadKind workload, string table, string conditionalTable, LabLoad load, long began)
    {
        _nodes = load.Servers.Count;
        Leaderless = new($"{LeaderlessKeyspace}.{table}", name => Workload.Create(workload, name, _nodes), load, began);
        LeaderBased = new($"{LeaderBasedKeyspace}.{table}", name => Workload.Create(workload, name, _nodes), load, began);
        Conditional = new($"{LeaderlessKeyspace}.{conditionalTable}", static name => new RegistersWorkload(name), load, began);
    }

    public LabStream Leaderless { get; }

    public LabStream LeaderBased { get; }

    public LabStream Conditional { get; }

    public IReadOnlyList<LabStream> All => [Leaderless, LeaderBased, Conditional];

    /// <summary>Optional register clients. They run next to the streams, and their tables are created and dropped with the rest.</summary>
    public IReadOnlyList<LabRegisters> Registers { get; init; } = [];

    /// <param name="servers">Tried in order: a server that is down, cut off or sick leaves the rest of the work to the next.</param>
    /// <exception cref="IOException">The last server does not answer.</exception>
    /// <exception cref="CqlErrorException">The cluster refused a statement.</exception>
    public Task CreateTablesAsync(IReadOnlyList<CqlServer> servers, CancellationToken cancellationToken)
    {
        var replication = $"replication = {{'class': 'SimpleStrategy', 'replication_factor': {Math.Min(Replicas, _nodes)}}}";
        string[] statements =
        [
            $"CREATE KEYSPACE IF NOT EXISTS {LeaderlessKeyspace} WITH {replication}",
            $"CREATE KEYSPACE IF NOT EXISTS {LeaderBasedKeyspace} WITH {replication} AND consistency = 'global'",
            .. All.Select(static stream => stream.TableDefinition),
            .. Registers.Select(static registers => registers.TableDefinition),
        ];
        return ExecuteAsync(servers, statements, cancellationToken);
    }

    /// <inheritdoc cref="CreateTablesAsync"/>
    public Task DropTablesAsync(IReadOnlyList<CqlServer> servers, CancellationToken cancellationToken)
    {
        var tables = All.Select(static stream => stream.Table).Concat(Registers.Select(static registers => registers.Table));
        return ExecuteAsync(servers, tables.Select(static table => $"DROP TABLE IF EXISTS {table}"), cancellationToken);
    }

    /// <summary>Waits until each stream is connected to this many nodes, or has timed out.</summary>
    public Task ConnectedAsync(int nodes, CancellationToken cancellationToken) =>
        Task.WhenAll(All.Select(stream => stream.Writes.ConnectedAsync(nodes, cancellationToken)));

    /// <summary>Writes until <paramref name="stop"/> is cancelled, then waits for the requests in flight.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Task.WhenAll([.. All.Select(stream => stream.Writes.RunAsync(stop)), .. Registers.Select(registers => registers.RunAsync(stop))]);

    public async ValueTask DisposeAsync()
    {
        foreach (var stream in All)
        {
            await stream.Writes.DisposeAsync();
        }
    }

    private static async Task ExecuteAsync(
        IReadOnlyList<CqlServer> servers, IEnumerable<string> statements, CancellationToken cancellationToken)
    {
        var pending = new Queue<string>(statements);
        for (var i = 0; pending.Count > 0; i++)
        {
            try
            {
                await using var client = await NodeClient.ConnectAsync(servers[i], cancellationToken);
                while (pending.TryPeek(out var statement))
                {
                    await client.QueryAsync(statement, ConsistencyLevel.Quorum, cancellationToken);
                    pending.Dequeue();
                }
            }
            catch (Exception e) when (i < servers.Count - 1
                && e is IOException or CqlErrorException { CodeName: "Unavailable" or "IsBootstrapping" })
            {
                // The next server continues with the statement that failed.
            }
        }
    }
}
