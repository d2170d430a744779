using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Hints;

/// <summary>Writes at ANY through a node that restarted during a network partition, so no peer has confirmed its clock.</summary>
public sealed class UnconfirmedTimeTests
{
    private const int Keys = 12;
    private const int WindowSeconds = 1200;

    /// <summary>A hint from a clock that is behind by more than the hint window is too old to be replayed.</summary>
    [Theory]
    [InlineData(40 * 24 * 60 * 60, 0, false)]
    [InlineData(WindowSeconds + 30, 0, false)]
    [InlineData(WindowSeconds + 30, 60, false)]
    [InlineData(30, 0, true)]
    [InlineData(0, 0, true)]
    public void A_hint_acknowledges_a_write_only_if_it_can_be_replayed(int secondsBehind, int secondsLater, bool areAllAccepted) =>
        Script.Run(new() { HintWindow = TimeSpan.FromSeconds(WindowSeconds) }, script =>
        {
            var (cluster, node) = (script.Cluster, script.Cluster.Nodes[0]);
            script.Must($"CREATE KEYSPACE k WITH replication = {new Replication(1)}", "CREATE TABLE k.t (p bigint PRIMARY KEY)");
            node.Kill();
            script.CutOff(node);
            node.Machine.Clock.Offset -= TimeSpan.FromSeconds(secondsBehind);
            node.Start();
            script.Await(() => node.IsServing);
            script.Wait(secondsLater);

            var accepted = Enumerable.Range(0, Keys).Select(static key => (long)key).Where(Write).ToList();
            cluster.Simulation.Network.HealAll();
            script.Wait(30);

            Assert.Empty(accepted.Except(script.Longs("SELECT p FROM k.t")));
            Assert.Equal(areAllAccepted, accepted.Count == Keys);

            bool Write(long key) =>
                script.AskOnce($"INSERT INTO k.t (p) VALUES ({key})", node: 0, RegisterWorkloadOptions.Any).Outcome == CqlOutcome.Ok;
        });
}
