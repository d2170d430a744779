using Coterie.Coordinator.Leaving;
using Coterie.Model.Metadata;

namespace Coterie.Coordinator.Tests;

public sealed class DepartureGateTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_is_no_member_keeps_its_gate_closed_only_if_it_has_left(bool wasClosed) =>
        Assert.Equal(wasClosed, Departure.IsGateClosed(ClusterMetadata.Empty, TestReplicas.Node(0), wasClosed, isUnlisted: true));
}
