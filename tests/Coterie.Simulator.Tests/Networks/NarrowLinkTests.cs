using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Networks;

/// <summary>Background work on links where one of its messages takes longer than its usual timeout.</summary>
public sealed class NarrowLinkTests
{
    private const int BytesPerSecond = 100_000;
    private const string Table = "CREATE TABLE k.t (p int PRIMARY KEY, v text)";

    private static readonly string Keyspace = $"CREATE KEYSPACE k WITH replication = {Replication.Three}";

    [Fact]
    public void A_large_hint_is_delivered() => Script.Run(new(), static script =>
    {
        var (holder, target) = (script.Cluster.Nodes[0], script.Cluster.Nodes[^1]);
        script.Must(Keyspace, Table);
        target.Kill();
        script.Must(Insert(1, secondsOnLink: 8));
        script.Await(() => holder.Node!.HintsWaiting.Count > 0);
        Narrow(script);

        target.Start();

        script.Await(() => holder.Node!.HintsWaiting.Count == 0);
    });

    [Fact]
    public void A_lost_store_is_refilled_with_a_large_row() => Script.Run(new(), static script =>
    {
        var value = new string('v', 40 * BytesPerSecond);
        script.Must(Keyspace, Table);
        script.WithClient(db => db.ExecuteAsync($"INSERT INTO k.t (p, v) VALUES (1, {value})"));
        MustRecoverFromLostStore(script);
    });

    [Fact]
    public void The_state_of_a_large_conditional_write_is_recovered() => Script.Run(new(), static script =>
    {
        WriteConditionally(script);
        MustRecoverFromLostStore(script);
    });

    [Fact]
    public void A_node_catches_up_with_many_changes_of_the_schema() => Script.Run(new(), static script =>
    {
        var (ahead, late) = (script.Cluster.Nodes[0], script.Cluster.Nodes[^1]);
        script.Must(Keyspace, Table);
        late.Kill();
        script.Must([.. Enumerable.Range(0, 40).Select(static i => $"ALTER TABLE k.t WITH comment = '{i}{new string('c', 20_000)}'")]);
        Narrow(script);

        late.Start();

        AwaitLong(script, () => late.Node?.Metadata.Epoch >= ahead.Node!.Metadata.Epoch);
    });

    /// <summary>One replica misses the write, so the others keep its mutation in their Paxos state.</summary>
    private static void WriteConditionally(Script script)
    {
        var absent = script.Cluster.Nodes[^1];
        script.Must(Keyspace, Table);
        absent.Kill();
        script.Must($"{Insert(1, secondsOnLink: 3)} IF NOT EXISTS");
        absent.Start();
        script.Await(() => absent.IsServing && script.Cluster.Nodes.All(static node => node.Node!.HintsWaiting.Count == 0));
    }

    private static void MustRecoverFromLostStore(Script script)
    {
        var emptied = script.Cluster.Nodes[^1];
        script.Wait(5);
        emptied.LoseStore();
        Narrow(script);

        emptied.Start();

        AwaitLong(script, () => emptied.IsServing && emptied.IsWhole && !emptied.Node!.RecoversPaxosState);
    }

    private static void Narrow(Script script) => script.Cluster.Simulation.Network.LinkRate = BytesPerSecond;

    private static void AwaitLong(Script script, Func<bool> condition) =>
        Assert.True(script.Cluster.Simulation.RunUntil(condition, 5 * Script.Limit), script.Cluster.Log.Tail(60));

    private static string Insert(int key, double secondsOnLink) =>
        $"INSERT INTO k.t (p, v) VALUES ({key}, '{new string('v', (int)(secondsOnLink * BytesPerSecond))}')";
}
