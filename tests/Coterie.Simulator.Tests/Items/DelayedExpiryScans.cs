using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Routing;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Items;

/// <summary>Delays the reply to each scan for expired items by a second. This is legal timing, not a planted mistake.</summary>
internal sealed class DelayedExpiryScans(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
{
    public override async ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
    {
        var read = await base.ReadAsync(request);
        await Task.Delay(TimeSpan.FromSeconds(request.Command.Filters.Count > 0 ? 1 : 0), Time);
        return read;
    }
}
