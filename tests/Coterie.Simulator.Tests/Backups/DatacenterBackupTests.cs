using Coterie.Backups;
using Coterie.Host.Backups;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Datacenters;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Datacenters.RegionScripts;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>Two data centres of three nodes, each of which backs up to an address of its own.</summary>
public sealed class DatacenterBackupTests
{
    private const string East = $"{SimulatedBucket.Address}/dc1";
    private const string West = $"{SimulatedBucket.Address}/dc2";

    [Fact]
    [Quick]
    public void A_backup_during_a_cut_restores_the_data_centres_own_writes() => Run(TimeSpan.Zero, static script =>
    {
        script.Must(
            "CREATE KEYSPACE g WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 1} AND consistency = 'global'",
            "CREATE TABLE g.t (k int PRIMARY KEY)",
            "INSERT INTO g.t (k) VALUES (1)",
            "CREATE KEYSPACE east WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
            "CREATE TABLE east.t (k int PRIMARY KEY)",
            "INSERT INTO east.t (k) VALUES (1)");
        script.Wait(2);
        script.CutOff("dc2");
        script.WriteLocally(Inserts(Enumerable.Range(0, 7), "east"));
        script.WriteLocally(Inserts(Enumerable.Range(100, 5), "west"), node: 3);
        var west = script.Cluster.Nodes[3];
        var backup = west.BackUp("cut", address: West)!;
        Assert.Equal((true, "dc2", 3), (backup.Complete, backup.Datacenter, backup.Parts.Count));
        Assert.Empty(west.Verify("cut", West));

        script.Heal();
        script.Wait(15);
        var restored = west.Restore(new RestoreRequest($"{West}/cut", [], Replace: true));
        Assert.Null(restored.Failure);
        Assert.Contains(restored.Notes, static note => note.Contains("dc2 alone", StringComparison.Ordinal));
        Assert.Contains(restored.Notes, static note => note.Contains("east are left out", StringComparison.Ordinal));
        Assert.Equal([5, 1, 1], new[] { "s", "g", "east" }.SelectMany(name => script.Longs($"SELECT count(*) FROM {name}.t", Quorum)));
    });

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void A_leader_based_keyspace_is_restored_from_the_member_with_the_most_entries(int stale) => Run(TimeSpan.Zero, script =>
    {
        script.Must(
            "CREATE KEYSPACE g WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3, 'dc2': 3} AND consistency = 'global'",
            "CREATE TABLE g.t (k int PRIMARY KEY)",
            "INSERT INTO g.t (k) VALUES (1)");
        script.Wait(2);
        script.Cluster.Nodes[stale].Crash(silent: false);
        script.Must("DELETE FROM g.t WHERE k = 1", "INSERT INTO g.t (k) VALUES (2)");
        script.Wait(2);
        script.Cluster.Simulation.Network.CutOff("dc2");
        script.Cluster.Nodes[stale].Start();
        script.Wait(20);
        Assert.True(script.Cluster.Nodes[3].BackUp("cut", address: West) is { Complete: true, Parts.Count: 3 });

        script.Heal();
        script.Wait(15);
        var restored = script.Cluster.Nodes[3].Restore(new RestoreRequest($"{West}/cut", ["g"], Replace: true));
        Assert.Contains(restored.Notes, static note => note.StartsWith("g is leader-based", StringComparison.Ordinal));
        Assert.Equal([2], script.Longs("SELECT CAST(k AS bigint) FROM g.t", Quorum));
    });

    [Fact]
    public void A_serial_write_that_the_cut_leaves_undecided_does_not_stop_backups() => Run(TimeSpan.Zero, static script =>
    {
        var west = script.Cluster.Nodes[3];
        script.Send("INSERT INTO s.t (k, c, v) VALUES (1, 0, 'v') IF NOT EXISTS", node: 0);
        script.Await(() => script.Cluster.Nodes.Skip(3).All(static node => !node.Node!.PendingProposals!.IsEmpty));
        script.CutOff("dc2");

        Assert.False(west.Node!.PendingProposals!.IsEmpty);
        Assert.True(west.BackUp("cut", address: West)!.Complete);
    });

    [Fact]
    public void A_keyspace_that_ignores_data_centres_needs_a_majority_of_all_its_copies() => Run(TimeSpan.Zero, static script =>
    {
        script.Must(
            "CREATE KEYSPACE wide WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 6}",
            "CREATE TABLE wide.t (k int PRIMARY KEY)");
        Assert.False(script.Cluster.Nodes[3].BackUp("half", address: West)!.Complete);
    });

    [Fact]
    public void Both_schedules_go_on_during_a_cut() => Run(TimeSpan.FromSeconds(20), static script =>
    {
        script.CutOff("dc2");
        var cut = script.Now;
        script.Wait(70);

        Assert.All(new[] { (East, "dc1"), (West, "dc2") }, one => Assert.InRange(
            script.Cluster.Nodes[0].ListBackups(one.Item1).Count(
                backup => backup.Complete && backup.Began > cut && backup.Datacenter == one.Item2),
            2,
            4));
    });

    [Fact]
    public void A_backup_needs_a_majority_of_its_own_data_centre() => Run(TimeSpan.Zero, static script =>
    {
        script.Cluster.Nodes[4].Crash(silent: false);
        script.Wait(5);
        Assert.True(script.Cluster.Nodes[3].BackUp("two", address: West)!.Complete);

        script.Cluster.Nodes[5].Crash(silent: false);
        script.Wait(5);
        Assert.False(script.Cluster.Nodes[3].BackUp("one", address: West)!.Complete);
    });

    [Fact]
    public void Two_data_centres_cannot_share_an_address() => Run(TimeSpan.Zero, addressOf: static _ => East, steps: static script =>
    {
        Assert.NotNull(script.Cluster.Nodes[0].BackUp("first", address: East));
        Assert.Null(script.Cluster.Nodes[3].BackUp("second", address: East));
    });

    private static void Run(TimeSpan every, Action<Script> steps, Func<string, string>? addressOf = null)
    {
        var bucket = new SimulatedBucket();
        var options = SimulatedClusterOptions.Regions(3, 3) with
        {
            Backups = new SimulatedBackups(bucket),
            Configure = node => node with
            {
                Backups = new(
                    addressOf?.Invoke(node.Datacenter) ?? $"{SimulatedBucket.Address}/{node.Datacenter}", every, Keep: 9, KeepDaily: 0)
                {
                    Scope = BackupScope.Datacenter,
                },
            },
        };
        Script.Run(options, script =>
        {
            script.CreateTable();
            steps(script);
            bucket.Objects.Clear();
        });
    }
}
