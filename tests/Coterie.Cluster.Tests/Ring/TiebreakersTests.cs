using Coterie.Cluster.Ring;
using Coterie.Model.Metadata.Ring;
using static Coterie.Cluster.Tests.Ring.TestNodes;

namespace Coterie.Cluster.Tests.Ring;

public sealed class TiebreakersTests
{
    [Fact]
    public void The_only_machine_of_a_data_centre_is_a_tiebreaker_once_another_data_centre_has_several()
    {
        var cluster = new TestCluster().Form(1);
        var tiebreakers = new Tiebreakers(cluster);
        cluster.Apply(new AddNode(Node(2, "dc2")));
        Assert.DoesNotContain(cluster.Current.Nodes.Keys, tiebreakers.Contains);

        cluster.Apply(new AddNode(Node(3)));
        Assert.Equal([Id(2)], cluster.Current.Nodes.Keys.Where(tiebreakers.Contains));
    }
}
