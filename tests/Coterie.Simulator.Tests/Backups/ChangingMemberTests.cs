using Coterie.Backups.Catalog;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Tests.Backups.BackupScripts;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>
/// A node's part counts only for the rows that are in its checkpoint, although ranges move and members fetch their rows meanwhile. A
/// restore reads a leader-based range from one part, the last that claims to have it.
/// </summary>
public sealed class ChangingMemberTests
{
    private const int Rows = 100;

    private static readonly TimeSpan Late = TimeSpan.FromSeconds(12);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_is_fetching_its_rows_at_the_checkpoint_is_not_restored_from(bool fetchEndsFirst)
    {
        var options = new SimulatedClusterOptions
        {
            Backups = new(new SimulatedBucket())
            {
                CheckpointDelayMax = static _ => TimeSpan.Zero,
                CheckpointDelayMin = static number => number == 3 ? Late : TimeSpan.Zero,
                CheckpointDuration = number => number == 3 && fetchEndsFirst ? Late : TimeSpan.Zero,
            },
            Configure = static node => node with
            {
                Steps = node.Steps with { CopiedBytes = 1 },
                Groups = node.Groups with { LogBytesMax = 500 },
            },
        };
        Run(options, static (script, _) => MustRestoreAllRows(script, Replication.Three, () =>
        {
            var (simulation, member) = (script.Cluster.Simulation, script.Cluster.Nodes[2]);
            var checkpoint = simulation.Now + Late;
            script.CutOff(member);
            WriteRows(script);
            simulation.Network.HealAll();
            script.Cluster.Nodes.Take(2).ToList()
                .ForEach(other => simulation.Network.Slow(other.Machine.Address, member.Machine.Address, TimeSpan.FromSeconds(0.4)));
            simulation.RunFor(checkpoint - simulation.Now);
            Assert.True(member.Node!.Groups[0].IsClosed);
            simulation.Network.HealAll();
        }));
    }

    [Fact]
    public void A_node_that_becomes_a_member_after_its_checkpoint_is_not_restored_from()
    {
        var backups = WithSlowCheckpoints(static number => number == 3 ? Late : TimeSpan.Zero);
        Run(new() { Backups = backups }, static (script, _) => MustRestoreAllRows(
            script, new Replication(2), () => script.Must($"ALTER KEYSPACE g WITH replication = {Replication.Three}")));
    }

    /// <summary>A member that lags behind a split skips entries in the old log, and still seems to have caught up.</summary>
    [Fact]
    public void A_range_that_is_split_off_while_a_part_is_made_does_not_count() =>
        Run(new() { Backups = WithSlowCheckpoints(static _ => Late) }, static (script, _) =>
        {
            CreateTable(script, Replication.Three);
            script.Cluster.Join();
            script.Cluster.AwaitServing(Script.Limit);
            script.Wait(30);
            var group = script.Cluster.Nodes[3].Node!.Groups[0].Group;
            var split = new DivideGroup(group.Id, [new(group.Ranges[0].End.Value - 1)]);
            var before = new BackupPlacement(script.Cluster.Newest);

            Assert.False(BackUp(script, () => Assert.True(SimulatedCluster.TryChange(script.Cluster.Nodes[0], split))).Complete);

            // The parts of members that made their checkpoints before or after the split would count.
            var after = new BackupPlacement(script.Cluster.Newest);
            Assert.All(
                BackupPlacement.During([before, after], "g"),
                range => Assert.All(range.First, node => Assert.True(after.HasSince(before, node.Id, "g", range.End))));
        });

    [Theory]
    [InlineData("s")]
    [InlineData("g")]
    public void A_replica_that_gave_up_a_range_and_got_it_back_does_not_count(string keyspace) =>
        Run(new() { Configure = Hurried.Members }, (script, _) =>
        {
            CreateTable(script, Replication.Three);
            var (first, fewer, last) = (AskForCopies(3), AskForCopies(2), AskForCopies(3));
            var replicas =
                from range in BackupPlacement.During([first, fewer, last], keyspace)
                from node in range.First
                select (Stayed: fewer.Has(node.Id, keyspace, range.End), Counts: last.HasSince(first, node.Id, keyspace, range.End));

            Assert.Equal([(false, false), (true, true)], replicas.Distinct().Order());
            Assert.All(
                from range in BackupPlacement.During([first, fewer], keyspace) from node in range.First select (node.Id, range.End),
                one => Assert.Equal(fewer.Has(one.Id, keyspace, one.End), fewer.HasSince(first, one.Id, keyspace, one.End)));

            BackupPlacement AskForCopies(int copies) => new(ChangeCopies(script, keyspace, copies));
        });

    [Theory]
    [InlineData("s")]
    [InlineData("g")]
    public void A_part_lacks_the_ranges_that_its_node_has_gained_but_not_those_that_it_has_kept_or_given_up(string keyspace) =>
        Run(new() { Configure = Hurried.Members }, (script, _) =>
        {
            CreateTable(script, Replication.Three);
            var (first, fewer, last) = (script.Cluster.Newest, ChangeCopies(script, keyspace, 2), ChangeCopies(script, keyspace, 3));

            Assert.DoesNotContain(first.Nodes.Keys, node => BackupPlacement.ChangedFor(node, first, fewer).Any());
            Assert.Contains(first.Nodes.Keys, node => BackupPlacement.ChangedFor(node, fewer, last).Any());
        });

    /// <summary>The coordinator does not know when each checkpoint was made, so the node may have deleted the rows before it.</summary>
    [Fact]
    public void A_finished_part_does_not_count_for_a_range_that_its_node_gives_up_during_the_backup() =>
        Run(new() { Backups = WithSlowCheckpoints(static _ => TimeSpan.Zero), Configure = Hurried.Members }, static (script, bucket) =>
        {
            // The uploads slow down after the first, so that the ranges move between the checkpoints and the end of the backup.
            bucket.Written = _ => bucket.HangChance = bucket.KeysBelow(".files/").Count > 0 ? 1 : 0;
            var manifest = BackUp(script, () =>
            {
                ChangeCopies(script, "s", 1);
                (bucket.Written, bucket.HangChance) = (null, 0);
            });

            Assert.Equal((false, 3), (manifest.Complete, manifest.Parts.Count));
        });

    [Fact]
    public void A_backup_is_incomplete_if_a_range_moves_to_nodes_whose_parts_are_done_and_its_first_node_dies()
    {
        var backups = WithSlowCheckpoints(static number => number == 3 ? 4 * Late : TimeSpan.Zero);
        Run(new() { Backups = backups, Configure = Hurried.Members }, static (script, _) =>
        {
            CreateTable(script, new Replication(1));

            var manifest = BackUp(script, () =>
            {
                script.Wait(5);
                ChangeCopies(script, "g", 3);
                script.Cluster.Nodes[2].Crash(silent: false);
            });

            Assert.Equal((false, 2), (manifest.Complete, manifest.Parts.Count));
        });
    }

    [Fact]
    public void A_part_fails_if_its_checkpoint_outlasts_the_pause_of_the_sweeps()
    {
        var backups = WithSlowCheckpoints(static number => TimeSpan.FromSeconds(number == 3 ? 70 : 0));
        Run(new() { Backups = backups }, static (script, _) => Assert.Equal(2, BackUp(script, () => script.Wait(60)).Parts.Count));
    }

    [Fact]
    public void A_backup_during_which_a_table_is_brought_back_fails() => Run(new(), static (script, _) =>
    {
        script.Must("DROP KEYSPACE s");
        var first = script.Cluster.Nodes[0];
        var undrop = new UndropKeyspace(Assert.Single(DroppedThing.AllOf(script.Cluster.Newest)).Name.Keyspace, "s");
        script.Cluster.Simulation.Network.After(TimeSpan.FromSeconds(0.3), () => SimulatedCluster.TryChange(first, undrop));

        Assert.Null(first.BackUp("one"));
        script.MustBackUp("two");
    });

    private static SimulatedBackups WithSlowCheckpoints(Func<int, TimeSpan> duration) =>
        new(new SimulatedBucket()) { CheckpointDelayMax = static _ => TimeSpan.Zero, CheckpointDuration = duration };

    private static void MustRestoreAllRows(Script script, Replication replication, Action duringBackup)
    {
        CreateTable(script, replication);
        var manifest = BackUp(script, duringBackup);

        Assert.Equal((true, 3), (manifest.Complete, manifest.Parts.Count));
        script.Wait(10);
        script.MustRestore("one");
        Assert.Equal(Rows, script.Longs("SELECT k FROM g.t").Count);
    }

    private static void CreateTable(Script script, Replication replication)
    {
        script.Must(
            $"CREATE KEYSPACE g WITH replication = {replication} AND consistency = 'global'",
            "CREATE TABLE g.t (k bigint PRIMARY KEY)");
        WriteRows(script);
        script.Wait(5);
    }

    /// <summary>Changes the replication factor, and returns the metadata once all ranges have moved.</summary>
    private static ClusterMetadata ChangeCopies(Script script, string keyspace, int copies)
    {
        script.Must($"ALTER KEYSPACE {keyspace} WITH replication = {new Replication(copies)}");
        script.Await(() => script.Cluster.Newest is var metadata && PlacedRange.AllOf(metadata, metadata.Keyspaces[keyspace])
            .All(range => range.ToCome is null && range.Present.Count == copies));
        return script.Cluster.Newest;
    }

    /// <summary>Makes the backup "one", and takes the steps a second after it has begun.</summary>
    private static BackupManifest BackUp(Script script, Action duringBackup)
    {
        var first = script.Cluster.Nodes[0];
        var run = first.Node!.Backups!.Service.NewRun(new BackupRequest(SimulatedBucket.Address, "one", null), BackupKind.Manual);
        first.Machine.Process!.Post(() => run.RunAsync(CancellationToken.None));
        script.Wait(1);
        duringBackup();
        script.Await(() => run.Manifest is not null);
        return run.Manifest!;
    }

    private static void WriteRows(Script script) =>
        script.Must([.. Enumerable.Range(0, Rows).Select(static key => $"INSERT INTO g.t (k) VALUES ({key})")]);
}
