using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>
/// Splits a SELECT's WHERE clause into key restrictions and row filters, and decides whether ALLOW FILTERING is needed. The rules are
/// exactly Cassandra's, even where more queries could be served without it.
/// </summary>
internal sealed class SelectRestrictions
{
    private readonly ImmutableArray<Restriction> _all;
    private readonly HashSet<Relation> _ofKeys = new(ReferenceEqualityComparer.Instance);

    public SelectRestrictions(TableSchema table, ImmutableArray<Relation> relations)
    {
        _all = Restriction.Of(table, relations);
        var ofPartition = _all.Where(static one => one.Kind == ColumnKind.PartitionKey).ToList();
        var ofRows = _all.Where(static one => one.Kind == ColumnKind.Clustering).ToList();
        var ofOthers = _all.Where(static one => !one.Columns[0].IsKey).ToList();
        var hasTokens = relations.Any(static relation => relation.Target == RelationTarget.Token);
        _ofKeys.UnionWith(relations.Where(static relation => relation.Target == RelationTarget.Token));
        var namesPartitions = ofPartition.Count == table.PartitionKey.Length && ofPartition.TrueForAll(static one => one.HasValues);
        if (namesPartitions)
        {
            _ofKeys.UnionWith(ofPartition.SelectMany(static one => one.Relations));
        }

        var rowsAreFiltered = SkipsRowColumns = !TakeRows(ofRows);
        var partitionsAreFiltered = ofPartition.Count > 0 && !namesPartitions;

        // Keep Cassandra's order of checks: if only a later check finds that an index is needed, the restrictions checked earlier do not become filters.
        var hasIndex = _all.Any(one => IndexUse.HasIndex(table, one));
        var usesIndex = hasIndex && (partitionsAreFiltered || (ofPartition.Count == 0 && !hasTokens));
        List<Restriction> filtered = [.. usesIndex || partitionsAreFiltered ? ofPartition : []];
        usesIndex |= hasIndex && (rowsAreFiltered || (!namesPartitions && ofRows.Exists(one => IndexUse.HasIndex(table, one))));
        filtered.AddRange(usesIndex || rowsAreFiltered ? ofRows : []);
        filtered.AddRange(ofOthers);
        UsesIndex = usesIndex || (hasIndex && ofOthers.Count > 0);
        NeedsFiltering = filtered.Count > 0 ? !IndexUse.AnswersAll(table, filtered) : !namesPartitions && ofRows.Count > 0;
        if (UsesIndex && ofPartition.Exists(static one => one.Relations[0].Operator == ComparisonOperator.In))
        {
            throw new CqlInvalidException("Select on indexed columns and with IN clause for the PRIMARY KEY are not supported");
        }

        if (filtered.Find(one => one.IsRange && one.Relations.Any(static relation => relation.Target == RelationTarget.Tuple)
            && (!_ofKeys.Contains(one.Relations[0]) || IndexUse.HasIndex(table, one))) is { } range)
        {
            throw new CqlInvalidException($"Multi-column slice restrictions cannot be used for filtering: ({string.Join(", ", range.Columns.Select(static column => column.Name))})");
        }

        OfKeys = [.. relations.Where(_ofKeys.Contains)];
        Others = [.. relations.Where(relation => !_ofKeys.Contains(relation))];
    }

    /// <summary>The relations that the key serves: the whole partition key or none of it, a clustering prefix, then one range.</summary>
    public ImmutableArray<Relation> OfKeys { get; }

    /// <summary>The relations that are checked row by row.</summary>
    public ImmutableArray<Relation> Others { get; }

    /// <summary>True if rows are found through an index. They are returned in table order.</summary>
    public bool UsesIndex { get; }

    /// <summary>True if the query needs ALLOW FILTERING.</summary>
    public bool NeedsFiltering { get; }

    /// <summary>True if a clustering column is restricted while an earlier one has no value.</summary>
    public bool SkipsRowColumns { get; }

    /// <summary>The name of a restricted clustering or regular column; null if there is none.</summary>
    public string? ColumnOfRows => _all.FirstOrDefault(static one => one.Kind is ColumnKind.Clustering or ColumnKind.Regular)?.Columns[0].Name;

    /// <summary>Whether an equality restricts the column to one value.</summary>
    public bool IsFixed(ColumnSchema column) => _all.Any(one => one.Relations is [{ Key: null, Operator: ComparisonOperator.Equal }] && one.Columns.Contains(column));

    /// <returns>False if some clustering restrictions cannot be served by the key.</returns>
    private bool TakeRows(List<Restriction> ofRows)
    {
        var next = 0;
        foreach (var one in ofRows.OrderBy(static one => one.Columns[0].Position))
        {
            if (one.Columns[0].Position != next || !(one.HasValues || one.IsRange))
            {
                return false;
            }

            _ofKeys.UnionWith(one.Relations);
            next = one.HasValues ? one.Columns[^1].Position + 1 : next;
        }

        return true;
    }
}
