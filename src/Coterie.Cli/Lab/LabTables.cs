using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.Cli.Lab;

/// <summary>
/// The two tables that the lab writes to, alike but for the keyspaces that they are in, one of the leaderless keyspace for conditional writes, and one of registers in each keyspace. New for each run, so that every
/// key in them is of this run.
/// </summary>
internal sealed class LabTables
{
    private const int Replicas = 3;

    private readonly string[] _names;

    private LabTables(ILabCluster cluster, LabSettings settings, string suffix)
    {
        var kind = settings.Workload.ToString().ToLowerInvariant();
        _names =
        [
            $"{LabKeyspaces.Leaderless}.{kind}_{suffix}",
            $"{LabKeyspaces.LeaderBased}.{kind}_{suffix}",
            $"{LabKeyspaces.Leaderless}.conditional_{suffix}",
            $"{LabKeyspaces.LeaderBased}.registers_{suffix}",
            $"{LabKeyspaces.Leaderless}.registers_{suffix}",
        ];
        var servers = cluster.Nodes.Select(static node => node.Cql).ToList();
        Leaderless = Workload.Create(settings.Workload, _names[0], cluster.Nodes.Length);
        LeaderBased = Workload.Create(settings.Workload, _names[1], cluster.Nodes.Length);
        Conditional = new RegistersWorkload(_names[2]);
        Registers = new LabRegisters(_names[3], servers, settings.RegisterReads);
        LeaderlessRegisters = new LabRegisters(_names[4], servers, ConsistencyLevel.Serial, isLeaderless: true);
    }

    public IWorkload Leaderless { get; }

    public IWorkload LeaderBased { get; }

    /// <summary>In the leaderless keyspace.</summary>
    public IWorkload Conditional { get; }

    public LabRegisters Registers { get; }

    public LabRegisters LeaderlessRegisters { get; }

    /// <exception cref="IOException">Nobody answers.</exception>
    /// <exception cref="CqlErrorException">The cluster refused.</exception>
    public static async Task<LabTables> CreateAsync(ILabCluster cluster, LabSettings settings, CancellationToken cancellationToken)
    {
        var tables = new LabTables(cluster, settings, $"{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}");
        await using var client = await CqlClientConnection.ConnectAsync(cluster.Nodes[0].Cql, cancellationToken);
        string[] statements =
        [
            .. LabKeyspaces.Definitions(Replicas),
            tables.Leaderless.TableDefinition,
            tables.LeaderBased.TableDefinition,
            tables.Conditional.TableDefinition,
            tables.Registers.TableDefinition,
            tables.LeaderlessRegisters.TableDefinition,
        ];
        foreach (var statement in statements)
        {
            await client.QueryAsync(statement, ConsistencyLevel.Quorum, cancellationToken);
        }

        return tables;
    }

    public async Task DropAsync(LabTarget node, CancellationToken cancellationToken)
    {
        await using var client = await CqlClientConnection.ConnectAsync(node.Cql, cancellationToken);
        foreach (var name in _names)
        {
            await client.QueryAsync($"DROP TABLE {name}", ConsistencyLevel.Quorum, cancellationToken);
        }
    }
}
