using Coterie.Quorum;
using Coterie.Quorum.Staleness;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Lab;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Gives one user access to the shared trials, with that user's credentials and permissions.</summary>
/// <param name="lab">Null unless the cluster is a development cluster.</param>
internal sealed class VisitorTrials(TrialService service, ClusterQueries queries, Visitor visitor, ILabNodes? lab = null) : ITrialService
{
    public DelayModel? Measured => service.Measured;

    public bool HasLab => lab is not null && visitor.IsOperator;

    public TrialView Look() => service.Look();

    public Task<TrialRefusal?> StartAsync(QuorumQuestion question, int trials, CancellationToken cancellationToken) => service.StartAsync(
        visitor, queries, null, (nodes, now, out problem) => TrialPlan.Make(question, nodes, trials, now, out problem), cancellationToken);

    public async Task<TrialRefusal?> StartStaleReadAsync(CancellationToken cancellationToken) =>
        !visitor.IsOperator ? new TrialRefusal("Only a superuser can cut a node off.", IsForbidden: true)
        : lab is null ? new TrialRefusal("Only the console of coterie dev can cut a node off.")
        : lab.Places.FirstOrDefault(place => lab.StateOf(place.Name) != LabProcess.Running) is { } away
            ? new TrialRefusal($"The trial did not start: {away.Name} was down, or had a fault. Mend it in the lab, and try again.")
        : await service.StartAsync(visitor, queries, lab, TrialPlan.MakeWithCut, cancellationToken);

    public TrialRefusal? Stop() => service.Stop(visitor);
}
