using Coterie.Coordinator;
using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Items;

/// <summary>Makes some write intents time out and apply a second later if their rows are unchanged. Not a planted mistake.</summary>
internal sealed class DelayedWriteIntents(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
{
    private const int LateEvery = 20;

    private int _holds;

    public override async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
    {
        var (table, isLate) = (Catalog.Find(request.Table.StorageId)!, false);
        var outcome = await base.WriteAsync(request with
        {
            ExpectsNothing = false,
            Decide = rows =>
            {
                var decided = request.Decide(rows);
                isLate = rows.All(static found => found.Rows.Count == 0) && decided is { } mutation
                    && ItemsOf(table, RowsOf(mutation)).Exists(static row => row.Stored.Intent is not null) && ++_holds % LateEvery == 0;
                _ = isLate ? WriteLaterAsync(request, decided) : Task.CompletedTask;
                return isLate ? null : decided;
            },
        });
        return isLate ? outcome with { Outcome = outcome.Outcome with { Result = RequestResult.Timeout } } : outcome;
    }

    private async Task WriteLaterAsync(ConditionalRequest request, ReadOnlyMemory<byte>? decided)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), Time);
        await base.WriteAsync(request with { Decide = rows => rows.All(static found => found.Rows.Count == 0) ? decided : null });
    }
}
