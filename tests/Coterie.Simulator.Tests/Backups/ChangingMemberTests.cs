using Coterie.Backups.Catalog;
using Coterie.Host.Backups;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Tests.Backups.BackupScripts;

namespace Coterie.Simulator.Tests.Backups;

/// <summary>
/// A restore reads a leader-based range from one part: the last that claims to have it. Here that is the part of the third node, whose
/// rows change after it has found that it lacks nothing.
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
        var backups = new SimulatedBackups(new SimulatedBucket())
        {
            CheckpointDelayMax = static _ => TimeSpan.Zero,
            CheckpointDuration = static number => number == 3 ? Late : TimeSpan.Zero,
        };
        Run(new() { Backups = backups }, static (script, _) => MustRestoreAllRows(
            script, new Replication(2), () => script.Must($"ALTER KEYSPACE g WITH replication = {Replication.Three}")));
    }

    private static void MustRestoreAllRows(Script script, Replication replication, Action duringBackup)
    {
        script.Must(
            $"CREATE KEYSPACE g WITH replication = {replication} AND consistency = 'global'",
            "CREATE TABLE g.t (k bigint PRIMARY KEY)");
        WriteRows(script);
        script.Wait(5);
        var first = script.Cluster.Nodes[0];
        var run = first.Node!.Backups!.Service.NewRun(new BackupRequest(SimulatedBucket.Address, "one", null), BackupKind.Manual);
        first.Machine.Process!.Post(() => run.RunAsync(CancellationToken.None));
        script.Wait(1);

        duringBackup();

        script.Await(() => run.Manifest is not null);
        Assert.Equal((true, 3), (run.Manifest!.Complete, run.Manifest.Parts.Count));
        script.Wait(10);
        script.MustRestore("one");
        Assert.Equal(Rows, script.Longs("SELECT k FROM g.t").Count);
    }

    private static void WriteRows(Script script) =>
        script.Must([.. Enumerable.Range(0, Rows).Select(static key => $"INSERT INTO g.t (k) VALUES ({key})")]);
}
