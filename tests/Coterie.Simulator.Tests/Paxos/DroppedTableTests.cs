using Coterie.Cluster.Transport;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.KeptState;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Paxos;

/// <summary>
/// Conditional writes that were acknowledged, but whose commits were lost, just before their table was dropped. They must be there when
/// the table is brought back.
/// </summary>
public sealed class DroppedTableTests
{
    private const int Keys = 24;

    [Theory]
    [InlineData(ClusterEvent.Join)]
    [InlineData(ClusterEvent.Leave)]
    public void Accepted_writes_move_with_their_range(ClusterEvent move)
    {
        var events = new EventScript(move, isWhileDropped: true);
        events.Run(script =>
        {
            script.Must("CREATE TABLE single.t (p bigint PRIMARY KEY, v bigint)");
            script.Wait(1);
            events.Passes = IsNoCommit;
            Insert(script, "single.t", via: EventScript.Survivor);
            events.Passes = static (_, _) => true;
            events.Happen();

            Assert.Equal(Keys, script.Longs("SELECT v FROM single.t").Sum());
        });
    }

    /// <summary>No round can finish the writes until each replica in turn has lost its disk and recovered.</summary>
    [Fact]
    public void A_replica_that_lost_its_store_recovers_the_accepted_writes()
    {
        var events = new EventScript(ClusterEvent.LostStore);
        events.Run(script =>
        {
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint)");
            script.Wait(1);
            events.Passes = IsNoCommit;
            Insert(script, "k.t", via: EventScript.Subject);
            events.Passes = static (verb, _) => verb != Verb.PartitionPrepare;
            script.Must("DROP KEYSPACE k");
            foreach (var node in script.Cluster.Nodes.Reverse())
            {
                node.LoseStore();
                node.Start();
                script.Await(() => node.IsWhole && !node.Node!.RecoversVotes);
            }

            events.Passes = static (_, _) => true;
            events.Undrop("k");

            Assert.Equal(Keys, script.Longs("SELECT v FROM k.t").Sum());
        });
    }

    /// <summary>Only their coordinator accepts the proposals. They cannot have been decided, and a round must abandon them.</summary>
    [Fact]
    public void A_partly_accepted_write_does_not_stop_a_move()
    {
        var events = new EventScript(ClusterEvent.Join, isWhileDropped: true);
        events.Run(script =>
        {
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint)");
            script.Wait(1);
            events.Passes = static (verb, _) => verb != Verb.PartitionAccept;
            for (var key = 0; key < Keys; key++)
            {
                script.Send($"INSERT INTO k.t (p, v) VALUES ({key}, 1) IF NOT EXISTS", EventScript.Survivor);
            }

            script.Wait(0.1);
            events.Passes = (verb, _) => verb != Verb.PartitionAccept || !script.Cluster.Newest.Keyspaces.ContainsKey("k");
            events.Happen();
        });
    }

    /// <summary>After the drop, the keyspace has no replicas under its old name. A round without voters would never end.</summary>
    [Fact]
    public void A_serial_read_ends_when_its_keyspace_is_dropped()
    {
        var events = new EventScript(ClusterEvent.Join);
        events.Run(script =>
        {
            script.Must("CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint)");
            script.Wait(1);
            events.Passes = static (verb, _) => verb != Verb.PartitionPrepare;
            script.Send("DROP KEYSPACE k", node: 1);

            Assert.Contains("timed out", script.AskOnce("SELECT v FROM k.t WHERE p = 1", node: 0, Serial).Text);
        });
    }

    private static bool IsNoCommit(Verb verb, byte[] body) => verb is not (Verb.PartitionCommit or Verb.PartitionCommitAccepted);

    private static void Insert(Script script, string table, int via)
    {
        for (var key = 0; key < Keys; key++)
        {
            script.Must(new CqlRequest($"INSERT INTO {table} (p, v) VALUES ({key}, 1) IF NOT EXISTS", One), via);
        }
    }
}
