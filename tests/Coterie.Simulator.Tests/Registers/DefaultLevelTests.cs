using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>Tests LOCAL_ONE, the default consistency level of the Cassandra drivers.</summary>
public sealed class DefaultLevelTests
{
    private const string Leaderless = "";
    private const string LeaderBased = " AND consistency = 'global'";
    private const int Keys = 30;

    public static TheoryData<int, int, string> Layouts => new()
    {
        { 3, 3, Leaderless }, { 3, 2, Leaderless }, { 2, 3, Leaderless }, { 3, 5, Leaderless },
        { 3, 3, LeaderBased }, { 3, 2, LeaderBased },
    };

    [Theory]
    [MemberData(nameof(Layouts))]
    public void A_read_finds_the_write_before_it(int nodes, int copies, string kind) =>
        Run(new() { Nodes = nodes }, copies, kind, static script => Assert.Equal(0, Missed(script, LocalOne)));

    [Theory]
    [InlineData(3, Leaderless)]
    [InlineData(2, Leaderless)]
    [InlineData(3, LeaderBased)]
    public void With_the_literal_meaning_reads_miss_writes(int copies, string kind) => Run(
        new() { Nodes = 3, Configure = static node => node with { IsLocalOneLiteral = true } }, copies, kind,
        static script => Assert.NotEqual(0, Missed(script, LocalOne)));

    /// <summary>Either wait is enough while both replicas are healthy.</summary>
    [Theory]
    [InlineData(LocalOne, One)]
    [InlineData(One, LocalOne)]
    public void Writes_and_reads_each_wait_for_both_of_two_copies(ushort write, ushort read) =>
        Run(new() { Nodes = 2 }, 2, Leaderless, script => Assert.Equal(0, Missed(script, write, read)));

    [Theory]
    [MemberData(nameof(Layouts))]
    public void Requests_survive_a_lost_node(int nodes, int copies, string kind) => Run(new() { Nodes = nodes }, copies, kind, script =>
    {
        script.Must(new CqlRequest("INSERT INTO k.t (k) VALUES (0)", LocalOne));
        script.Wait(1);
        script.Cluster.Nodes[^1].Crash(silent: true);

        // Two members of a Raft group accept no write without each other.
        for (var key = 0; key < Keys && (kind, copies) != (LeaderBased, 2); key++)
        {
            Assert.Equal(CqlOutcome.Ok, script.AskOnce($"INSERT INTO k.t (k) VALUES ({key})", 0, LocalOne).Outcome);
        }

        Assert.Single(script.AskOnce("SELECT k FROM k.t WHERE k = 0", 0, LocalOne).Rows);
        script.Wait(20);
        Assert.NotEmpty(script.AskOnce("SELECT k FROM k.t", 0, LocalOne).Rows);
    });

    [Theory]
    [InlineData(3)]
    [InlineData(2)]
    public void Counters_count_while_a_node_is_down(int nodes) => Run(new() { Nodes = nodes }, 3, Leaderless, static script =>
    {
        script.Must(new CqlRequest("CREATE TABLE k.n (k int PRIMARY KEY, n counter)", One));
        script.Cluster.Nodes[^1].Kill();
        script.Wait(20);

        Assert.Equal(CqlOutcome.Ok, script.AskOnce("UPDATE k.n SET n = n + 1 WHERE k = 0", 0, LocalOne).Outcome);
        Assert.Equal([1], script.Longs("SELECT n FROM k.n WHERE k = 0", LocalOne));
    });

    [Fact]
    [Quick]
    public void Without_a_quorum_the_error_names_the_level_that_works() => Run(new() { Nodes = 3 }, 3, Leaderless, static script =>
    {
        script.CutOff(script.Cluster.Nodes[0]);
        script.Wait(20);

        Assert.Contains("The level ONE", script.AskOnce("SELECT k FROM k.t WHERE k = 0", 0, LocalOne).Text, StringComparison.Ordinal);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("SELECT k FROM k.t WHERE k = 0", 0, One).Outcome);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("SELECT key FROM system.local", 0, LocalOne).Outcome);
    });

    private static void Run(SimulatedClusterOptions options, int copies, string kind, Action<Script> steps) => Script.Run(options, script =>
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {{'class': 'NetworkTopologyStrategy', 'dc1': {copies}}}{kind}",
            "CREATE TABLE k.t (k bigint PRIMARY KEY)");
        script.Wait(2);
        steps(script);
    });

    /// <summary>Writes through the first node, and reads through the last, whose disk is a little slower than the others.</summary>
    private static int Missed(Script script, ushort write, ushort read = LocalOne)
    {
        script.Cluster.Nodes[^1].SlowDisk.SyncDelay = TimeSpan.FromMilliseconds(40);
        return Enumerable.Range(0, Keys).Count(key =>
        {
            script.Must(new CqlRequest($"INSERT INTO k.t (k) VALUES ({key})", write));
            return script.Longs($"SELECT k FROM k.t WHERE k = {key}", read, script.Cluster.Nodes.Count - 1) is [];
        });
    }
}
