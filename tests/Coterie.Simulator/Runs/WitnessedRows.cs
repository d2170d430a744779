using System.Globalization;
using System.Net;
using System.Text;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Writes rows to every replica, then updates some on only a quorum. No quorum read may return the old values.</summary>
internal sealed class WitnessedRows
{
    private const int Rows = 20;
    private const int Changed = 6;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);

    private readonly SimulatedCluster _cluster;
    private readonly SimulatedProcess _client;

    /// <param name="by">The node through which the rows are written.</param>
    public WitnessedRows(SimulatedCluster cluster, SimulatedNode by)
    {
        _cluster = cluster;
        _client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        Must(by, "CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        Must(by, "CREATE TABLE s.t (k int PRIMARY KEY, v text)");
        Write(by, Rows, "old", RegisterWorkloadOptions.All);
    }

    /// <summary>Updates some rows at QUORUM and creates the table s.decided.</summary>
    public void Change(SimulatedNode by)
    {
        Write(by, Changed, "new", RegisterWorkloadOptions.Quorum);
        Must(by, "CREATE TABLE s.decided (k int PRIMARY KEY, v text)");
    }

    /// <summary>Describes a stale QUORUM read of an updated row, or returns null. Reads may fail unless mustAnswer is set.</summary>
    public string? FirstOld(SimulatedNode by, bool mustAnswer)
    {
        for (var key = 0; key < Changed; key++)
        {
            var select = new CqlRequest($"SELECT v FROM s.t WHERE k = {key}", RegisterWorkloadOptions.Quorum);
            var answer = mustAnswer ? _cluster.Simulation.Insist(_client, [by.Cql], select, Limit) : Ask(by, select);
            if (answer.Outcome != CqlOutcome.Ok)
            {
                if (mustAnswer)
                {
                    return $"row {key} is not answered by {by.Machine.Name}: {answer.Text}";
                }

                _cluster.Probes.Hit("quorum without the witness refused");
                continue;
            }

            var value = answer.Rows is [[{ } bytes]] ? Encoding.UTF8.GetString(bytes) : "nothing";
            if (value != $"new{key}")
            {
                return $"a quorum gives {value} for row {key} by {by.Machine.Name}, and new{key} was acknowledged by one";
            }
        }

        return null;
    }

    public CqlAnswer Ask(SimulatedNode node, CqlRequest request)
    {
        var connection = new CqlClient(_client, node.Cql);
        var answer = _cluster.Simulation.Run(_client, () => connection.QueryAsync(request, Limit), Limit * 2);
        connection.Close();
        return answer;
    }

    /// <summary>Checks that all nodes serve, agree on the metadata, have recovered, and return the latest rows. Call it once all nodes are back.</summary>
    public string? WrongInTheEnd(TimeSpan limit)
    {
        _cluster.AwaitServing(limit);
        if (!_cluster.AwaitPaxos(limit))
        {
            return $"the nodes' metadata differ {limit} after everything was healed: {_cluster.DescribeMetadata()}";
        }

        if (!_cluster.Nodes[0].Node!.Metadata.Keyspaces["s"].Tables.ContainsKey("decided"))
        {
            return "the table s.decided is lost, though it was acknowledged";
        }

        if (!_cluster.Simulation.RunUntil(() => _cluster.Nodes.All(static node => node.IsWhole), limit))
        {
            return $"a node is still incomplete {limit} after everything was healed";
        }

        foreach (var node in _cluster.Nodes)
        {
            if (FirstOld(node, mustAnswer: true) is { } wrong)
            {
                return wrong;
            }
        }

        return _cluster.Simulation.RunUntil(() => _cluster.Divergence(3) is null, TimeSpan.FromMinutes(1)) ? null : _cluster.Divergence(3);
    }

    private void Write(SimulatedNode node, int rows, string value, ushort level)
    {
        for (var key = 0; key < rows; key++)
        {
            Must(node, string.Create(CultureInfo.InvariantCulture, $"INSERT INTO s.t (k, v) VALUES ({key}, '{value}{key}')"), level);
        }
    }

    private void Must(SimulatedNode node, string statement, ushort level = RegisterWorkloadOptions.One)
    {
        var answer = _cluster.Simulation.Insist(_client, [node.Cql], new CqlRequest(statement, level), Limit);

        // Accept "already exists" (2400): an earlier attempt at a schema change may have succeeded without a reply.
        if (answer.Outcome != CqlOutcome.Ok && !answer.Text.StartsWith("2400", StringComparison.Ordinal))
        {
            throw new SimulationViolationException($"{statement} at {node.Machine.Name}: {answer.Text}");
        }
    }
}
