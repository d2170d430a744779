using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds BEGIN BATCH … APPLY BATCH. Each statement gets its own plan and its own slice of the bind markers.</summary>
internal static class BatchBinder
{
    public static BatchPlan Bind(BatchStatement batch, Scope scope)
    {
        var timestampMarkers = batch.Timestamp is MarkerTerm ? 1 : 0;
        var own = new MarkerList("", "", 0, timestampMarkers);
        var timestamp = batch.Timestamp is null ? null : new TermBinder(own, scope.Ids, scope.TypesOf(""), table: null).Bind(batch.Timestamp, NativeType.BigInt, "[timestamp]");
        var statements = ImmutableArray.CreateBuilder<(ModificationPlan Plan, int FirstMarker)>(batch.Statements.Length);
        foreach (var statement in batch.Statements)
        {
            var plan = ModificationBinder.Bind(statement, scope);
            AddWinsRules.CheckBatch(plan.Table, timestamp is not null);
            if (timestamp is not null && plan.HasTimestamp)
            {
                throw new CqlInvalidException("Timestamp must be set either on BATCH or individual statements");
            }

            if (timestamp is not null && plan.IsConditional)
            {
                throw new CqlInvalidException("Cannot provide custom timestamp for conditional BATCH");
            }

            statements.Add((plan, statement.FirstMarker));
        }

        var plans = statements.ToImmutable();
        CounterRules.CheckBatch(batch.Kind, plans.Any(static one => one.Plan.Table.IsCounter), plans.Any(static one => !one.Plan.Table.IsCounter), timestamp is not null);
        ImmutableArray<BindMarker> markers = [.. OwnMarkers(own, plans), .. plans.SelectMany(s => s.Plan.Markers)];
        return new BatchPlan
        {
            Kind = batch.Kind,
            Statements = plans,
            Timestamp = values => Timestamp(timestamp, values),
            Markers = markers,
            PartitionKeyMarkers = plans.Select(static s => s.Plan.Table).Distinct().ToArray() is [var only] ? RoutingKey.Of(only, markers) : [],
        };
    }

    private static WriteTimestamp? Timestamp(BoundTerm? term, BoundValues values) => StampTerms.Timestamp(term, new TermContext(values));

    /// <summary>Returns the marker of the batch's own timestamp with a table filled in, since drivers expect every bind marker to name a table.</summary>
    private static IEnumerable<BindMarker> OwnMarkers(MarkerList own, ImmutableArray<(ModificationPlan Plan, int FirstMarker)> plans)
    {
        var table = plans.IsEmpty ? null : plans[0].Plan.Table;
        return own.ToImmutable().Select(m => m with { Keyspace = table?.Keyspace ?? "", Table = table?.Name ?? "" });
    }
}
