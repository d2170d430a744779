using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Binds the SELECT of ExecuteStatement to a Query for each of its key ranges, or to a Scan.</summary>
internal static class SelectBinder
{
    public static SelectPlan Bind(SelectStatement select, Fields request, DynamoScope scope)
    {
        var (limit, isConsistent) = (int.CreateSaturating(request["Limit"]?.AsNumber(1, long.MaxValue) ?? int.MaxValue), ItemBinder.IsConsistent(request));
        var table = scope.Table(select.Table);
        var index = select.Index is null ? null : PageBinder.IndexOf(table, DynamoScope.CheckName(select.Index));
        var key = index?.Definition.Key ?? table.Key;
        var keyed = new KeyRanges(key, index?.Entries ?? table.Schema).Of(select.Where, select.Order);
        var start = NextToken.Of(request, key.All.Concat(table.Key.All), keyed?.Ranges.Count ?? 1);
        var parts = keyed is var (ranges, isReversed)
            ? ranges.Skip(start.Part).Select((range, place) => PageBinder.Query(Binder(place == 0 ? start.After : null), range.Partition, range.Slice, isReversed, scope))
            : [PageBinder.Scan(Binder(start.After), Token.Border(0, 1), Token.Border(1, 1), scope)];
        return new SelectPlan([.. parts.Select(part => select.Columns is { } columns ? part with { Project = columns.Project } : part)]) { Limit = limit, Start = start };

        PageBinder Binder(Item? after) => new(table, index, select.Where, select.Columns?.Paths, isConsistent, after);
    }
}
