using Coterie.Backups;
using Coterie.Backups.Runtime;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Node;
using Coterie.Raft;
using Coterie.Repair;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Tests.Backups.BackupScripts;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>A backup is listed as complete exactly while it restores.</summary>
public sealed class CompleteBackupTests
{
    [Fact]
    public void A_keyspace_that_is_created_during_a_backup_does_not_stop_its_restore()
    {
        Action? duringBackup = null;
        var backups = new SimulatedBackups(new SimulatedBucket { Written = _ => duringBackup?.Invoke() })
        {
            CheckpointDelayMax = static number => TimeSpan.FromSeconds(number == 3 ? 20 : 0),
        };
        Run(new() { Backups = backups }, (script, _) =>
        {
            var first = script.Cluster.Nodes[0];
            var create = new CreateKeyspace(new KeyspaceSchema("late", first.Node!.Metadata.Keyspaces["s"].Replication), false);
            var table = first.Node.Metadata.Table("s", "t")!;
            duringBackup = () =>
            {
                duringBackup = null;
                first.Machine.Process!.Post(async () =>
                {
                    await first.Node.MetadataChanger!.ChangeAsync(create, CancellationToken.None);
                    var late = new TableSchema("late", "t", new Guid(1, 0, 0x4000, new byte[8]), default, table.Columns, table.Options);
                    await first.Node.MetadataChanger.ChangeAsync(new CreateTable(late, false), CancellationToken.None);
                });
            };
            script.MustBackUp("one");

            Assert.Empty(first.Verify("one"));
            Assert.Equal(["late.t", "s.t"], script.MustRestore("one").Tables.Select(static restored => restored.Table));
        });
    }

    [Fact]
    public void A_backup_during_which_a_table_is_replaced_fails_and_expires_no_other()
    {
        var backups = new SimulatedBackups(new SimulatedBucket())
        {
            CheckpointDelayMin = static number => TimeSpan.FromSeconds(number == 3 ? 12 : 0),
        };
        Run(new() { Backups = backups }, static (script, _) =>
        {
            script.MustBackUp("one");
            var contact = script.Cluster.Nodes[1];
            var restore = contact.Node!.Backups!.NewRestore(BackupCommands.All("one"));
            script.Cluster.Simulation.Network.After(
                TimeSpan.FromSeconds(3), () => contact.Machine.Process!.Post(() => restore.RunAsync(CancellationToken.None)));

            Assert.Null(script.Cluster.Nodes[0].BackUp("two", keep: 1));

            Assert.Equal((true, null), (restore.Progress.Done, restore.Progress.Failure));
            Assert.Equal(["one"], script.CompleteBackups());
        });
    }

    /// <summary>
    /// A restore reads a leader-based range from the part that was copied last. Here that part comes from a follower whose disk is slow.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_write_is_missing_unless_each_part_waits_for_the_committed_ones(bool waits)
    {
        var slow = 0;
        var backups = new SimulatedBackups(new SimulatedBucket())
        {
            Replica = waits ? static own => own : BackupMistakes.NothingIsLacking,
            CheckpointDelayMax = number => TimeSpan.FromSeconds(number == slow + 1 ? 2 : 0),
        };
        Run(new() { Backups = backups }, (script, _) =>
        {
            script.Must(
                $"CREATE KEYSPACE g WITH replication = {Replication.Three} AND consistency = 'global'",
                "CREATE TABLE g.t (k bigint PRIMARY KEY)",
                "INSERT INTO g.t (k) VALUES (1)");
            script.Wait(5);
            slow = script.Cluster.Nodes[2].Node!.Groups[0].Role == RaftRole.Leader ? 1 : 2;
            script.Cluster.Nodes[slow].SlowDisk.SyncDelay = TimeSpan.FromSeconds(15);
            script.Must("DELETE FROM g.t WHERE k = 1");
            script.MustBackUp("one");
            script.Cluster.Nodes[slow].SlowDisk.SyncDelay = TimeSpan.Zero;
            script.Wait(40);
            script.MustRestore("one");

            Assert.Equal(waits ? [] : [1], script.Longs("SELECT k FROM g.t"));
        });
    }

    /// <summary>
    /// The third node missed a delete, and its store is copied first. The other nodes must then not sweep the tombstone
    /// before their stores are copied.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_deleted_row_returns_unless_sweeps_pause_for_the_backup(bool pause)
    {
        var backups = new SimulatedBackups(new SimulatedBucket())
        {
            Replica = pause ? static own => own : BackupMistakes.SweepsGoOn,
            CheckpointDelayMin = static number => TimeSpan.FromSeconds(number == 3 ? 0 : 50),
        };
        Run(new() { Backups = backups, Configure = WithoutHintsOrAntiEntropy }, (script, _) =>
        {
            var (network, nodes) = (script.Cluster.Simulation.Network, script.Cluster.Nodes);
            nodes[2].Crash(silent: false);
            script.Must("DELETE FROM s.t WHERE k = 1");
            script.Wait(180);
            nodes[2].Start();
            script.Cluster.AwaitServing(Script.Limit);
            foreach (var (node, round) in nodes.SelectMany(static _ => Enumerable.Range(1, 8), static (node, round) => (node, round)))
            {
                var repair = new RepairRun(keyspace: null, table: null, dryRun: false);
                network.After(round * TimeSpan.FromSeconds(5), () => node.Machine.Process!.Post(() => node.Node!.Repair!.Begin(repair)));
            }

            script.MustBackUp("one");
            script.MustRestore("one");

            Assert.Equal(pause ? [] : [1], script.Longs("SELECT k FROM s.t WHERE k = 1"));
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_backup_is_purged_while_it_is_read_unless_it_is_pinned(bool pins)
    {
        var backups = new SimulatedBackups(new SimulatedBucket()) { Store = pins ? static own => own : BucketMistakes.NothingIsPinned };
        Run(new() { Backups = backups }, (script, bucket) =>
        {
            script.MustBackUp("one");
            var (reader, context) = (script.Cluster.Nodes[1], script.Cluster.Nodes[1].Node!.Backups!.Context);
            var process = reader.Machine.Process!;
            var pin = process.Simulation.Run(
                process, () => context.Pins.PinAsync(context.CatalogOf(SimulatedBucket.Address), "one", null, default), Script.Limit);
            script.MustBackUp("two", keep: 1);
            Assert.Equal(pins ? ["two", "one"] : ["two"], script.CompleteBackups());

            process.Simulation.Run(process, () => pin!.DisposeAsync().AsTask(), Script.Limit);
            script.MustBackUp("three", keep: 1);
            Assert.Empty(bucket.KeysBelow("one/"));
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_damaged_backup_expires_the_last_good_one_unless_it_is_marked(bool marks)
    {
        var backups = new SimulatedBackups(new SimulatedBucket())
        {
            Store = marks ? static own => own : BucketMistakes.NothingIsMarkedUnusable,
        };
        Run(new() { Nodes = 1, Backups = backups }, (script, bucket) =>
        {
            script.MustBackUp("good");
            script.MustBackUp("damaged");
            bucket.Objects.Remove($"damaged/{script.Cluster.Nodes[0].Node!.Id}/metadata");
            script.Cluster.Nodes[0].Verify("damaged");
            script.MustBackUp("last", keep: 2);

            Assert.Equal(["last", marks ? "good" : "damaged"], script.CompleteBackups());
        });
    }

    [Fact]
    public void A_part_of_another_backup_is_not_used() => Run(new(), static (script, bucket) =>
    {
        script.MustBackUp("one");
        script.Must("DELETE FROM s.t WHERE k = 1");
        script.MustBackUp("two");
        foreach (var node in script.Cluster.Nodes.Take(2))
        {
            bucket.KeysBelow($"one/{node.Node!.Id}/").ForEach(key => bucket.Objects[$"two{key[3..]}"] = bucket.Objects[key]);
        }

        var first = script.Cluster.Nodes[0];
        Assert.Contains("incomplete", first.Restore(BackupCommands.All("two")).Failure, StringComparison.Ordinal);
        Assert.Contains(first.Verify("two"), static problem => problem.Contains("a part of another backup", StringComparison.Ordinal));
        Assert.Equal(["one"], script.CompleteBackups());
    });

    [Fact]
    public void A_damaged_part_is_left_out_of_a_restore_and_its_files_are_not_reused() => Run(new(), static (script, bucket) =>
    {
        script.MustBackUp("one");
        bucket.DamageFilesOf(script.Cluster.Nodes[1]);

        Assert.NotEmpty(script.Cluster.Nodes[0].Verify("one"));
        script.MustBackUp("two");
        Assert.Empty(script.Cluster.Nodes[0].Verify("two"));
        script.MustRestore("one");
        Assert.Equal(Keys, script.Longs("SELECT k FROM s.t").Count);
    });

    [Fact]
    public void Damage_to_different_tables_in_two_parts_leaves_a_backup_complete() => Run(new(), static (script, bucket) =>
    {
        script.Wait(5);
        script.MustBackUp("before");
        var (first, second) = ($".files/{script.Cluster.Nodes[0].Node!.Id}/", $".files/{script.Cluster.Nodes[1].Node!.Id}/");
        var (ofFirst, ofSecond) = (bucket.KeysBelow(first), bucket.KeysBelow(second));
        script.Must("CREATE TABLE s.z (k bigint PRIMARY KEY)", "INSERT INTO s.z (k) VALUES (7)");
        script.Wait(5);
        script.MustBackUp("one");
        ofFirst.Concat(bucket.KeysBelow(second).Except(ofSecond)).ToList().ForEach(key => bucket.Objects[key].Content[^1] ^= 1);

        Assert.Equal(2, script.Cluster.Nodes[0].Verify("one").Count);

        Assert.Contains("one", script.CompleteBackups());
        script.MustRestore("one");
    });

    /// <summary>
    /// One part's file of <c>s.y</c> is damaged. Another part has no rows of that table, so a scan of the table opens that part's
    /// file of <c>s.z</c>, which is damaged too.
    /// </summary>
    [Fact]
    public void Damage_to_the_next_file_that_a_scan_opens_counts_for_verification_too() =>
        Run(new() { Configure = WithoutHintsOrAntiEntropy }, static (script, bucket) =>
        {
            var nodes = script.Cluster.Nodes;
            script.Must("CREATE TABLE s.y (k bigint PRIMARY KEY)", "CREATE TABLE s.z (k bigint PRIMARY KEY)");
            nodes[1].Crash(silent: false);
            var ofY = FilesAfter("INSERT INTO s.y (k) VALUES (7)", nodes[0], "y");
            nodes[1].Start();
            script.Cluster.AwaitServing(Script.Limit);
            var ofZ = FilesAfter("INSERT INTO s.z (k) VALUES (7)", nodes[1], "z");
            ofY.Concat(ofZ).ToList().ForEach(key => bucket.Objects[key].Content[^1] ^= 1);

            nodes[0].Verify("z");

            Assert.Contains("too few intact copies of s.y", nodes[0].Restore(BackupCommands.All("z")).Failure, StringComparison.Ordinal);
            Assert.DoesNotContain("z", script.CompleteBackups());

            List<string> FilesAfter(string write, SimulatedNode node, string backup)
            {
                script.Wait(5);
                script.MustBackUp($"before-{backup}");
                var before = bucket.KeysBelow($".files/{node.Node!.Id}/");
                script.Must(write);
                script.Wait(5);
                script.MustBackUp(backup);
                return [.. bucket.KeysBelow($".files/{node.Node.Id}/").Except(before)];
            }
        });

    [Fact]
    public void A_backup_without_a_readable_part_is_not_complete() => Run(new() { Nodes = 1 }, static (script, bucket) =>
    {
        script.MustBackUp("one");
        bucket.Objects.Remove($"one/{script.Cluster.Nodes[0].Node!.Id}/metadata");

        Assert.NotEmpty(script.Cluster.Nodes[0].Verify("one"));

        Assert.Empty(script.CompleteBackups());
    });

    [Fact]
    public void A_damaged_backup_does_not_expire_early_and_is_complete_again_once_it_is_mended() => Run(new(), static (script, bucket) =>
    {
        script.MustBackUp("one");
        script.MustBackUp("two");
        bucket.DamageFilesOf(script.Cluster.Nodes[0]);
        bucket.DamageFilesOf(script.Cluster.Nodes[1]);
        script.Cluster.Nodes[0].Verify("two");
        Assert.Equal(["one"], script.CompleteBackups());

        script.MustBackUp("three", keep: 2);
        script.Wait(10);

        Assert.Empty(script.Cluster.Nodes[0].Verify("two"));
        Assert.Equal(["three", "two", "one"], script.CompleteBackups());
    });

    [Fact]
    public void A_backup_whose_deletion_was_interrupted_is_not_complete() => Run(new(), static (script, bucket) =>
    {
        script.MustBackUp("one");
        var objects = bucket.KeysBelow("one/").Count;
        var isHalfDeleted = false;
        bucket.Deleted = _ => bucket.FailChance = (isHalfDeleted |= bucket.KeysBelow("one/").Count < objects) ? 1 : 0;
        script.Cluster.Nodes[0].BackUp("two", keep: 1);
        script.Await(() => isHalfDeleted);
        script.Wait(30);
        (bucket.Deleted, bucket.FailChance) = (null, 0);

        Assert.NotEmpty(bucket.KeysBelow("one/"));
        Assert.Equal(["two"], script.CompleteBackups());
    });

    [Fact]
    public void A_backup_without_a_data_centre_says_so_and_does_not_expire_the_last_one_with_all() =>
        Run(new() { Nodes = 5, Datacenters = 2 }, static (script, _) =>
        {
            script.MustBackUp("all", keep: 1);
            script.Cluster.Nodes[1].Crash(silent: false);
            script.Cluster.Nodes[3].Crash(silent: false);
            script.Wait(20);

            script.MustBackUp("earlier", keep: 1);
            Assert.Equal(["dc2"], script.Cluster.Nodes[0].BackUp("later", keep: 1)!.MissingDatacenters!);
            script.Wait(10);
            Assert.Equal(["later", "all"], script.CompleteBackups());
        });

    [Fact]
    public void The_schedule_finds_damage_and_reports_the_last_backup_that_it_verified()
    {
        var schedule = new BackupOptions(SimulatedBucket.Address, TimeSpan.FromDays(1), Keep: 5, KeepDaily: 0)
        {
            VerifyWithin = TimeSpan.FromSeconds(35),
        };
        Run(new() { Configure = options => options with { Backups = schedule } }, (script, bucket) =>
        {
            script.MustBackUp("one");
            script.Await(() => script.Cluster.Nodes.All(static node => node.Node!.Backups!.Context.Known.VerifiedAge is not null));

            bucket.DamageFilesOf(script.Cluster.Nodes[1]);
            bucket.DamageFilesOf(script.Cluster.Nodes[2]);
            script.Wait(schedule.VerifyWithin.TotalSeconds + 10);

            Assert.DoesNotContain("one", script.CompleteBackups());
        });
    }

    /// <summary>The console can ask for a report while the node stops.</summary>
    [Fact]
    public void The_last_backup_is_no_longer_checked_once_the_node_stops() =>
        Run(new() { Configure = static options => options with { Backups = BackupOptions.Default with { To = SimulatedBucket.Address } } },
            static (script, _) =>
            {
                script.MustBackUp("one");
                var context = script.Cluster.Nodes[0].Node!.Backups!.Context;
                Assert.Equal("one", context.Known.Last);
                var check = new LastBackupCheck(context);
                check.Dispose();

                Assert.True(check.RunAsync().IsCompletedSuccessfully);
            });

    private static NodeOptions WithoutHintsOrAntiEntropy(NodeOptions options) => Hurried.Repair(options) with
    {
        Hints = options.Hints with { Window = TimeSpan.Zero },
        Repair = options.Repair with { Enabled = false },
    };
}
