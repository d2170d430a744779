using Coterie.Coordinator;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Mutations;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Loses one write that releases a batch's write intent, per process. This is legal, but random faults rarely do it.</summary>
internal sealed class LostRelease(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
{
    private const int Lost = 5;

    private int _releases;

    public override async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
    {
        var isLost = false;
        var outcome = await base.WriteAsync(request with
        {
            Decide = rows =>
            {
                var decided = request.Decide(rows);
                isLost = request.Table.Options.Items is null && decided is { IsEmpty: false } && PartitionIntent.In(rows) is not null && ++_releases == Lost;
                return isLost ? null : decided;
            },
        });
        return isLost ? outcome with { Outcome = outcome.Outcome with { Result = RequestResult.Timeout } } : outcome;
    }
}
