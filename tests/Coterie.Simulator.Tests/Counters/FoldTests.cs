using Coterie.Model;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Counters;

/// <summary>Increments with ids count once, no matter which replica folds them into its sum, or when.</summary>
public sealed class FoldTests
{
    private const int KeptSeconds = 20;

    private static readonly SimulatedClusterOptions Options = new()
    {
        Configure = static options => CounterRun.Kept(OwnClocks.Follow(Hurried.Members(options)), TimeSpan.FromSeconds(KeptSeconds)),
    };

    [Fact]
    [Quick]
    public void A_replica_that_is_cut_off_while_the_factor_changes_does_not_fold_the_same_ids() => Run(Options with { Nodes = 4 }, static script =>
    {
        Add(script, 0..120, RegisterWorkloadOptions.All);
        script.Wait(KeptSeconds);
        var replica = script.Cluster.Nodes.Index().Last(static one => one.Item.Node!.Maps!.For("k")!.Lookup(Model.Keys.Partitioner.TokenOf([0, 0, 0, 1])).Contains(one.Item.Node.Id));
        script.CutOff(replica.Item);
        script.Wait(10);
        script.Must("ALTER KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 4}");
        script.Wait(15);

        Add(script, 120..136, RegisterWorkloadOptions.Quorum);
        Add(script, 136..137, RegisterWorkloadOptions.One, replica.Index);
        script.Wait(10);
        script.Cluster.Simulation.Network.HealAll();
        script.Cluster.AwaitServing(Script.Limit);

        Assert.Equal([137], script.Longs("SELECT n FROM k.c", RegisterWorkloadOptions.All));
    });

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    public void Retries_count_once_with_a_clock_that_is_or_was_an_hour_ahead(int nodes, bool isCorrected) => Run(Options with { Nodes = nodes }, script =>
    {
        var clock = script.Cluster.Nodes[0].Machine.Clock;
        Add(script, 0..90, RegisterWorkloadOptions.Quorum);
        clock.Offset += TimeSpan.FromHours(1);
        script.Wait(2);
        Add(script, 90..99, RegisterWorkloadOptions.Quorum);
        clock.Offset -= TimeSpan.FromHours(isCorrected ? 1 : 0);

        Add(script, 0..99, RegisterWorkloadOptions.Quorum);

        Assert.Equal([99], script.Longs("SELECT n FROM k.c", RegisterWorkloadOptions.All));
    });

    [Fact]
    public void A_row_that_is_full_of_old_ids_takes_the_next_one() => Run(Options with { Nodes = 1, SyncLatencyMax = TimeSpan.FromMilliseconds(1) }, static script =>
    {
        Add(script, 0..Limits.CounterIdsMax, RegisterWorkloadOptions.One);
        script.Wait(KeptSeconds);
        var before = script.Cluster.Nodes[0].Node!.Counters.Server.Errors.Value;

        Add(script, Limits.CounterIdsMax..(Limits.CounterIdsMax + 1), RegisterWorkloadOptions.One);

        Assert.Equal(before, script.Cluster.Nodes[0].Node!.Counters.Server.Errors.Value);
        Assert.Equal([Limits.CounterIdsMax + 1], script.Longs("SELECT n FROM k.c"));
    });

    [Fact]
    public void A_delete_right_after_the_increment_that_starts_a_fold_removes_everything() => Run(Options, static script =>
    {
        for (var round = 0; round < 3; round++)
        {
            Add(script, (100 * round)..((100 * round) + 90), RegisterWorkloadOptions.All);
            script.Wait(KeptSeconds);
            Add(script, ((100 * round) + 90)..((100 * round) + 91), RegisterWorkloadOptions.Quorum);
            script.Must("DELETE FROM k.c WHERE p = 1");
            script.Wait(3);
            Assert.Empty(script.Longs("SELECT n FROM k.c", RegisterWorkloadOptions.All));
        }
    });

    private static void Run(SimulatedClusterOptions options, Action<Script> steps) => Script.Run(options, script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {new Replication(Math.Min(options.Nodes, 3))}", "CREATE TABLE k.c (p int PRIMARY KEY, n counter)");
        steps(script);
    });

    private static void Add(Script script, Range ids, ushort level, int node = 0)
    {
        for (var id = ids.Start.Value; id < ids.End.Value; id++)
        {
            script.Must(new CqlRequest("UPDATE k.c SET n = n + 1 WHERE p = 1", level) { Id = new Guid(id + 1, 0, 0, new byte[8]) }, node);
        }
    }
}
