using Coterie.Host.Backups;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>Setup and assertion helpers for the step-by-step backup tests.</summary>
internal static class BackupScripts
{
    public const int Keys = 10;

    /// <summary>Runs the steps in a cluster that has a bucket, and the table <c>s.t</c> with <see cref="Keys"/> rows.</summary>
    public static void Run(SimulatedClusterOptions options, Action<Script, SimulatedBucket> steps)
    {
        var backups = options.Backups ?? new SimulatedBackups(new SimulatedBucket());
        Script.Run(options with { Backups = backups }, script =>
        {
            backups.Bucket.Objects.Clear();
            var replication = options.Datacenters == 1
                ? $"{new Replication(Math.Min(3, options.Nodes))}"
                : "{'class': 'NetworkTopologyStrategy', 'dc1': 3, 'dc2': 1}";
            script.Must(
                $"CREATE KEYSPACE s WITH replication = {replication}",
                "CREATE TABLE s.t (k bigint PRIMARY KEY) WITH gc_grace_seconds = 0");
            script.Must([.. Enumerable.Range(0, Keys).Select(static key => $"INSERT INTO s.t (k) VALUES ({key})")]);
            steps(script, backups.Bucket);
        });
    }

    public static void MustBackUp(this Script script, string name, int? keep = null) =>
        Assert.True(script.Cluster.Nodes[0].BackUp(name, keep)?.Complete, script.Cluster.Log.Tail(20));

    /// <summary>Restores all tables of the backup in place of those that exist.</summary>
    public static RestoreProgress MustRestore(this Script script, string name)
    {
        var restored = script.Cluster.Nodes[0].Restore(BackupCommands.All(name));
        Assert.True(restored.Failure is null, restored.Failure);
        return restored;
    }

    public static IEnumerable<string> CompleteBackups(this Script script) =>
        script.Cluster.Nodes[0].ListBackups().Where(static backup => backup.Complete).Select(static backup => backup.Name);

    public static List<string> KeysBelow(this SimulatedBucket bucket, string prefix) =>
        [.. bucket.Objects.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))];

    /// <summary>Changes a byte in each table file of the node.</summary>
    public static void DamageFilesOf(this SimulatedBucket bucket, SimulatedNode node) =>
        bucket.KeysBelow($".files/{node.Node!.Id}/").ForEach(key => bucket.Objects[key].Content[^1] ^= 1);
}
