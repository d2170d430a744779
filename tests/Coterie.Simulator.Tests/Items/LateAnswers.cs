using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Server.Dynamo.Items;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Items;

/// <summary>No mistake, but bad luck: the answer to a search for what is due takes a second.</summary>
internal sealed class LateAnswers(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
{
    public override async ValueTask<ReadOutcome> ReadAsync(ReadRequest request)
    {
        var read = await base.ReadAsync(request);
        await Task.Delay(TimeSpan.FromSeconds(request.Command.Tests.Count > 0 ? 1 : 0), Time);
        return read;
    }
}
