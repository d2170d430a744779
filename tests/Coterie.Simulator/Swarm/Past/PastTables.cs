using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Metadata.Drops;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Swarm.Past;

/// <summary>What a table of <see cref="PastTables"/> must be.</summary>
internal enum TableFate
{
    /// <summary>It does not exist: it was dropped, or created at a time that a rollback has undone.</summary>
    Absent,
    Filled,
    Truncated,

    /// <summary>A request for it has had no definite answer.</summary>
    Unknown,
}

/// <summary>The workload of the past: tables with one row each, on all nodes, which are truncated or dropped at most once.</summary>
internal sealed class PastTables(SimulatedCluster cluster, SeededRandom random)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Attempt = TimeSpan.FromSeconds(3);

    private readonly SimulatedProcess _client =
        new SimulatedMachine(cluster.Simulation, "past", 900, new IPAddress([10, 0, 39, 1]), new SimulatedClock()).Start();

    private int _created;

    /// <summary>The fates by table number. A snapshot keeps this value, and a rollback restores it.</summary>
    public ImmutableSortedDictionary<int, TableFate> Fates { get; set; } = ImmutableSortedDictionary<int, TableFate>.Empty;

    public void CreateKeyspace() => Must(
        $"CREATE KEYSPACE IF NOT EXISTS past WITH replication = "
        + $"{{'class': 'SimpleStrategy', 'replication_factor': {cluster.Nodes.Count}}}");

    public void Fill(SimulatedNode via)
    {
        var table = ++_created;

        // After a rollback, nodes do not serve until they have put a break into each feed.
        var options = table == 2 ? " WITH feed = {'shards': 1}" : "";
        var isFilled = Try(via, $"CREATE TABLE past.t{table} (k bigint PRIMARY KEY){options}")
            && Try(via, $"INSERT INTO past.t{table} (k) VALUES (1)");
        Fates = Fates.SetItem(table, isFilled ? TableFate.Filled : TableFate.Unknown);
    }

    /// <returns>Whether the request was acknowledged.</returns>
    public bool Empty(SimulatedNode via, bool drops)
    {
        var filled = Fates.Where(static pair => pair.Value == TableFate.Filled).Select(static pair => pair.Key).ToList();
        if (filled.Count == 0)
        {
            return false;
        }

        var table = filled[random.Next(filled.Count)];
        var isDone = Try(via, $"{(drops ? "DROP TABLE" : "TRUNCATE")} past.t{table}");
        Fates = Fates.SetItem(table, !isDone ? TableFate.Unknown : drops ? TableFate.Absent : TableFate.Truncated);
        return isDone;
    }

    /// <summary>Reads every table that was ever created from all nodes, which must be whole.</summary>
    /// <exception cref="SimulationViolationException">A table is not as its fate says.</exception>
    public void Check()
    {
        foreach (var table in Enumerable.Range(1, _created).Where(table => Fates.GetValueOrDefault(table) != TableFate.Unknown))
        {
            var answer = Insist($"SELECT k FROM past.t{table}", All);
            var found = answer.Outcome == CqlOutcome.Refused ? TableFate.Absent
                : answer.Outcome != CqlOutcome.Ok ? TableFate.Unknown
                : answer.Rows.Count > 0 ? TableFate.Filled
                : TableFate.Truncated;
            if (Fates.GetValueOrDefault(table) is var fate && found != fate)
            {
                throw new SimulationViolationException($"the table t{table} must be {fate}, but is {found}: {answer.Text}");
            }
        }
    }

    /// <summary>Removes the keyspace for good, so that it does not restrict the faults of the workloads that follow.</summary>
    public void Remove()
    {
        Must("DROP KEYSPACE IF EXISTS past");
        var node = cluster.Nodes[0];
        cluster.Simulation.RunUntil(
            () => cluster.Nodes.All(static one => !one.LastMetadata.Keyspaces.ContainsKey("past")), Limit);
        SimulatedCluster.TryChange(node, new ForgetDropped([.. DroppedThing.AllOf(node.LastMetadata).Select(static thing => thing.Name)]));
        cluster.Simulation.RunUntil(() => cluster.Nodes.All(static one => one.LastMetadata.DroppedKeyspaces.IsEmpty), Limit);
    }

    private void Must(string statement)
    {
        if (Insist(statement, Quorum) is { Outcome: not CqlOutcome.Ok } answer)
        {
            throw new SimulationViolationException($"{statement} fails without any fault: {answer.Text}");
        }
    }

    private CqlAnswer Insist(string statement, ushort level) =>
        cluster.Simulation.Insist(_client, cluster.CqlAddresses, new CqlRequest(statement, level), Limit);

    private bool Try(SimulatedNode via, string statement)
    {
        var connection = new CqlClient(_client, via.Cql);
        var answer = cluster.Simulation.Run(_client, () => connection.QueryAsync(new CqlRequest(statement, Quorum), Attempt), Limit);
        connection.Close();
        return answer.Outcome == CqlOutcome.Ok;
    }
}
