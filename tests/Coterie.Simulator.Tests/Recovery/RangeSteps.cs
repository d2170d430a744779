using Coterie.Model.Metadata.Losses;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>The steps of scripts in which copies of the table <c>r.t</c> are lost or damaged. Nodes are given by index.</summary>
internal static class RangeSteps
{
    /// <summary>The table begins with the keys below this one, on all replicas.</summary>
    public const int RowCount = 30;

    public static SimulatedClusterOptions Nodes(int count) => new() { Nodes = count, Configure = Hurried.Members };

    public static void Run(SimulatedClusterOptions options, int copies, string kind, Action<Script> steps) => Script.Run(options, script =>
    {
        script.CreateTable("r", copies, kind);
        script.Write("r", 0, RowCount, All);
        script.Wait(1);
        steps(script);
    });

    public static void CreateTable(this Script script, string keyspace, int copies, string kind) => script.Must(
        $"CREATE KEYSPACE {keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {copies}}}{kind}",
        $"CREATE TABLE {keyspace}.t (k bigint PRIMARY KEY)");

    public static void Write(this Script script, string keyspace, int first, int end, ushort level = Quorum, int via = 0)
    {
        for (var key = first; key < end; key++)
        {
            script.Must(new CqlRequest($"INSERT INTO {keyspace}.t (k) VALUES ({key})", level), via);
        }
    }

    /// <summary>Waits until the table can be read, and returns its keys.</summary>
    public static List<long> KeysOf(this Script script, string keyspace, int via = 0)
    {
        for (var tries = 0; tries < 120 && script.AskOnce($"SELECT k FROM {keyspace}.t", via).Outcome != CqlOutcome.Ok; tries++)
        {
            script.Wait(0.5);
        }

        return [.. script.Longs($"SELECT k FROM {keyspace}.t", node: via).Order()];
    }

    /// <summary>Restarts the nodes on empty disks, and returns their volumes.</summary>
    public static List<DiskCopy> Unmount(this Script script, params int[] indexes)
    {
        var nodes = indexes.Select(index => script.Cluster.Nodes[index]).ToList();
        nodes.ForEach(static node => node.Kill());
        var volumes = nodes.ConvertAll(static node => node.CopyDisk());
        nodes.ForEach(static node => node.MoveStoreAway());
        script.Await(() => nodes.TrueForAll(static node => node.IsServing));
        return volumes;
    }

    public static void Mount(this Script script, params IEnumerable<DiskCopy> volumes)
    {
        foreach (var volume in volumes)
        {
            DiskSteps.GoBack(script.Cluster.Nodes.Single(node => node.Number == volume.Node), volume);
        }
    }

    /// <summary>The tables in use that the cluster has recorded with this kind of loss.</summary>
    public static List<string> Lost(this Script script, LossKind kind) =>
    [
        .. from table in script.Cluster.Newest.TablesInUse
           where script.Cluster.Newest.Losses.Any(loss => loss.Kind == kind && loss.Tables.Contains(table.StorageId.Value))
           select $"{table.Keyspace}.{table.Name}",
    ];

    /// <summary>Waits until a loss is recorded. That takes a minute longer if most voters were emptied.</summary>
    public static void AwaitLoss(this Script script, LossKind kind)
    {
        Assert.True(script.Cluster.Simulation.RunUntil(() => script.Lost(kind).Count > 0, LossSteps.Limit), script.Cluster.Log.Tail(60));
        script.Wait(5);
    }
}
