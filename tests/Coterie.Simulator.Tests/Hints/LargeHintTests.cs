using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Hints;

public sealed class LargeHintTests
{
    private const int Bytes = 800_000;

    /// <summary>It needs eight seconds to cross the link, which is longer than a small one may take.</summary>
    [Fact]
    public void A_large_hint_crosses_a_narrow_link() => Script.Run(new(), static script =>
    {
        var (holder, target) = (script.Cluster.Nodes[0], script.Cluster.Nodes[^1]);
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.t (p int PRIMARY KEY, v text)");
        target.Kill();
        script.Must($"INSERT INTO k.t (p, v) VALUES (1, '{new string('v', Bytes)}')");
        script.Await(() => holder.Node!.HintsWaiting.Count > 0);
        script.Cluster.Simulation.Network.LinkRate = Bytes / 8;

        target.Start();

        script.Await(() => holder.Node!.HintsWaiting.Count == 0);
    });
}
