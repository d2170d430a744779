using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Model.Mutations;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Planted mistakes that change no answer, but leave something of a finished batch in the store.</summary>
internal static class BatchLeftoverMistakes
{
    /// <summary>Skips the write that deletes a batch's record.</summary>
    public sealed class KeptRecord(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) =>
            base.WriteAsync(Catalog.Find(request.Table.StorageId) is not { } records ? request : request with
            {
                Decide = rows => request.Decide(rows) is { IsEmpty: false } decided
                    && ItemsOf(records, RowsOf(decided)) is not [{ Stored.IsNothing: true }] ? decided : null,
            });
    }

    /// <summary>Follows the release of an intent with another intent, which no record lists.</summary>
    public sealed class StrayIntent(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        public override async ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request)
        {
            PartitionIntent? found = null;
            var outcome = await base.WriteAsync(request with
            {
                Decide = rows =>
                {
                    found = request.Table.Options.Items is null ? PartitionIntent.In(rows) : null;
                    return request.Decide(rows);
                },
            });
            if (outcome.IsApplied && found is not null && found.Attempt != Guid.Empty)
            {
                var stray = found with { Attempt = Guid.Empty };
                await base.WriteAsync(request with { Decide = rows => PartitionIntent.In(rows) is null ? stray.Take(Now) : null });
            }

            return outcome;
        }
    }
}
