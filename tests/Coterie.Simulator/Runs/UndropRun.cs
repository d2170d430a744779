using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using Coterie.Storage;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A table is written, then dropped, truncated or dropped with its keyspace, and restored after membership changes and faults. It must have
/// every acknowledged row and no deleted one. Once it is dropped permanently, no node may have its rows.
/// </summary>
public sealed record UndropRun : ClusterRun
{
    private const int Rows = 30;
    private const string Keyspace = "CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";
    private const string Table = "CREATE TABLE s.t (k int PRIMARY KEY, v int)";

    /// <summary>The ways to lose a table. The run uses each once.</summary>
    private static readonly string[] Ways = ["DROP TABLE s.t", "TRUNCATE s.t", "DROP KEYSPACE s"];

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("undrop run");
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        Ask(Keyspace);
        for (var time = 0; time < Ways.Length && report.Wrong is null; time++)
        {
            Ask(Table);
            var table = Agreed().Table("s", "t")!.StorageId;
            var deleted = Enumerable.Range(0, Rows).Where(_ => random.Chance(0.3)).ToHashSet();
            for (var key = 0; key < Rows; key++)
            {
                Ask($"INSERT INTO s.t (k, v) VALUES ({key}, {time}) USING TIMESTAMP 1");
            }

            foreach (var key in deleted)
            {
                Ask($"DELETE FROM s.t USING TIMESTAMP 2 WHERE k = {key}");
            }

            Ask(Ways[time]);
            Ask(Keyspace);
            Ask(Table);
            Ask("INSERT INTO s.t (k, v) VALUES (1000, 0)");
            Agreed();
            faults.RunFor(Span / Ways.Length);
            faults.HealAll();
            cluster.AwaitServing(HealLimit);

            var name = $"t{time}";
            var keyspace = Change(metadata => Undrop(metadata, table, name));
            report.Wrong = Difference(keyspace, name, [.. Enumerable.Range(0, Rows).Except(deleted)]);
            Ask($"DROP TABLE {keyspace}.{name}");
            Ask("DROP TABLE s.t");
            Change(static metadata => DroppedThing.AllOf(metadata) is { Count: > 0 } things ? (new ForgetDropped([.. things.Select(static thing => thing.Name)]), "") : (null, ""));
            if (!cluster.Simulation.RunUntil(() => cluster.Nodes.All(node => IsEmpty(node, table)), HealLimit))
            {
                report.Wrong ??= $"rows of a table that is gone for good are still there after {HealLimit}";
            }

            // Keep only one keyspace, because SimulatedCluster.Copies requires that.
            if (keyspace != "s")
            {
                Ask($"DROP KEYSPACE {keyspace}");
            }

            report.Succeeded++;
        }

        CqlAnswer Ask(string statement)
        {
            var answer = cluster.Simulation.Insist(client, cluster.CqlAddresses, new CqlRequest(statement, RegisterWorkloadOptions.Quorum), HealLimit);
            var isRepeated = answer.Outcome == CqlOutcome.Refused && (answer.Text.Contains("exist", StringComparison.Ordinal) || answer.Text.Contains("was not found", StringComparison.Ordinal));
            return answer.Outcome == CqlOutcome.Ok || isRepeated ? answer : throw new SimulationViolationException($"{statement}: {answer.Text}");
        }

        ClusterMetadata Agreed() => cluster.AwaitPaxos(HealLimit)
            ? cluster.Nodes[0].Node!.Metadata
            : throw new SimulationViolationException($"no agreement on the schema: {cluster.DescribeMetadata()}");

        // Repeats until no change is left to make, because an attempt may have succeeded without a reply.
        string Change(Func<ClusterMetadata, (MetadataChange? Change, string Says)> next)
        {
            while (true)
            {
                var node = cluster.Nodes[random.Next(cluster.Nodes.Count)];
                var (change, says) = next(Agreed());
                if (change is null)
                {
                    return says;
                }

                cluster.Simulation.Run(node.Machine.Process!, () => TryAsync(node.Node!.MetadataChanger!, change), HealLimit);
            }
        }

        string? Difference(string keyspace, string name, List<int> expected)
        {
            foreach (var node in cluster.Nodes)
            {
                var answer = cluster.Simulation.Insist(client, [node.Cql], new CqlRequest($"SELECT k FROM {keyspace}.{name}", RegisterWorkloadOptions.Quorum), HealLimit);
                var found = answer.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0])).Order().ToList();
                if (!found.SequenceEqual(expected))
                {
                    return string.Create(
                        CultureInfo.InvariantCulture,
                        $"{node.Machine.Name} has {found.Count} rows of a table that came back, and not {expected.Count}. "
                        + $"Lost: {string.Join(' ', expected.Except(found))}. Not deleted: {string.Join(' ', found.Except(expected))}. {answer.Text}");
                }
            }

            return null;
        }
    }

    /// <returns>The change that restores the table, or a null change and the table's keyspace if it is already restored.</returns>
    private static (MetadataChange? Change, string Keyspace) Undrop(ClusterMetadata metadata, StorageId table, string name)
    {
        if (metadata.Keyspaces.Values.FirstOrDefault(keyspace => keyspace.Tables.Values.Any(one => one.StorageId == table)) is { } back)
        {
            return (null, back.Name);
        }

        var thing = DroppedThing.AllOf(metadata).Single(thing => thing.Tables.Any(one => one.StorageId == table));
        var dropped = thing.Tables.Single(one => one.StorageId == table);
        var isAlone = metadata.Keyspaces.ContainsKey(dropped.Keyspace);
        return (new UndropTable(new DroppedName(dropped.Keyspace, dropped.Name), isAlone ? dropped.Keyspace : "back", name, Guid.Empty), "");
    }

    private static async Task TryAsync(IMetadataChanger changer, MetadataChange change)
    {
        try
        {
            var outcome = (await changer.ChangeAsync(change, CancellationToken.None)).Outcome;
            if (outcome.Refusal is not (ChangeRefusal.None or ChangeRefusal.TableUnknown))
            {
                throw new SimulationViolationException(outcome.Message);
            }
        }
        catch (MetadataUnavailableException)
        {
            // The change could not be decided; the caller retries.
        }
    }

    private static bool IsEmpty(SimulatedNode node, StorageId table)
    {
        var range = KeyRange.Of(table);
        using var cursor = node.Engine!.Scan(StorageArea.Data, range.Lower, range.Upper, reverse: false);
        return !cursor.MoveNext();
    }
}
