using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

internal sealed class SelectBinder
{
    private readonly SelectStatement _select;
    private readonly TableSchema _table;
    private readonly MarkerList _markers;
    private readonly TermBinder _terms;
    private readonly SelectionBinder _selection;
    private readonly bool _replicasFilter;
    private readonly bool _isVirtual;

    private SelectBinder(SelectStatement select, Scope scope)
    {
        _select = select;
        _table = scope.FeedTable(select.Table) ?? scope.Table(select.Table);
        _markers = new MarkerList(_table.Keyspace, _table.Name, 0, select.MarkerCount);
        _terms = new TermBinder(_markers, scope.Ids, scope.TypesOf(_table.Keyspace), _table);
        _replicasFilter = !scope.System.IsSystemKeyspace(_table.Keyspace) && _table.PartOf is null;

        // Virtual tables are small, so they can be scanned without ALLOW FILTERING.
        _isVirtual = scope.System.IsVirtualKeyspace(_table.Keyspace);
        _selection = new SelectionBinder(_table, _markers, scope);
    }

    public static SelectPlan Bind(SelectStatement select, Scope scope) => new SelectBinder(select, scope).Bind();

    private TableSelectPlan Bind()
    {
        var selection = _selection.Bind(_select);
        var restrictions = new SelectRestrictions(_table, _select.Where);
        if (restrictions.NeedsFiltering && !_select.AllowFiltering && !(_isVirtual && !restrictions.SkipsRowColumns))
        {
            throw FilteringRefused(new WhereBinder(_table, _terms, _select.Where));
        }

        var where = new WhereBinder(_table, _terms, restrictions.OfKeys, isOfRead: true);
        if (restrictions.UsesIndex && !_select.OrderBy.IsEmpty)
        {
            throw new CqlInvalidException("ORDER BY with 2ndary indexes is not supported, except for ANN queries.");
        }

        ImmutableArray<ColumnFilter> filters = [.. restrictions.Others.SelectMany(relation => FilterBinder.Bind(_table, _terms, relation))];
        if (_select.Distinct)
        {
            CheckDistinct(where, restrictions);
        }

        var partitions = where.HasAllPartitionParts ? where.Partitions : null;
        var reversed = Reversed(restrictions, partitions);
        ImmutableArray<(ColumnSchema Column, bool Descending)> order = partitions is { IsSingle: false } ? [.. _select.OrderBy.Select(by => (_table.Column(by.Column)!, by.Descending))] : [];
        if (_select.Distinct && !order.IsEmpty)
        {
            throw new CqlInvalidException($"SELECT DISTINCT queries must only request partition key columns and/or static columns (not {order[0].Column.Name}, by which partitions are sorted)");
        }

        var partitionLimit = Limit(_select.PartitionLimit, "[per_partition_limit]", "PER PARTITION LIMIT");
        CheckGroups(restrictions);
        if (partitionLimit is not null && (_select.Distinct || (selection.Projection.IsAggregate && _select.GroupBy.IsEmpty)))
        {
            throw new CqlInvalidException($"PER PARTITION LIMIT is not allowed with {(_select.Distinct ? "SELECT DISTINCT" : "aggregate")} queries");
        }

        var limit = Limit(_select.Limit, "[limit]", "LIMIT");

        return new TableSelectPlan
        {
            Table = _table,
            Columns = selection.Columns,
            Projection = selection.Projection.With([.. filters.Select(static filter => filter.Column), .. order.Select(static by => by.Column)]),
            Filters = filters,
            Partitions = partitions,
            Tokens = where.Tokens,
            Rows = where.Rows,
            Order = order,
            Reversed = reversed,
            ReplicasFilter = _replicasFilter,
            Distinct = _select.Distinct,
            PartitionLimitTerm = partitionLimit,
            LimitTerm = limit,
            Markers = _markers.ToImmutable(),
            PartitionKeyMarkers = RoutingKey.Of(_table, _markers.ToImmutable()),
        };
    }

    /// <summary>Checks that GROUP BY lists a prefix of the primary key, in order. Columns restricted to one value may be left out.</summary>
    private void CheckGroups(SelectRestrictions restrictions)
    {
        if (_select.GroupBy.SkipLast(1).Any(static group => group is FunctionTerm))
        {
            throw new CqlInvalidException("Functions are only supported on the last element of the GROUP BY clause");
        }

        ImmutableArray<ColumnSchema> key = [.. _table.PartitionKey, .. _table.Clustering];
        var next = 0;
        foreach (var name in _select.GroupBy.SelectMany(TermText.ColumnsOf))
        {
            var at = key.IndexOf(_table.RequiredColumn(name));
            if (at < 0)
            {
                throw new CqlInvalidException($"Group by is currently only supported on the columns of the PRIMARY KEY, got {name}");
            }

            if (at < next || !key[next..at].All(restrictions.IsFixed))
            {
                throw new CqlInvalidException("Group by currently only support groups of columns following their declared order in the PRIMARY KEY");
            }

            next = at + 1;
        }

        if (_select.Distinct && next > _table.PartitionKey.Length)
        {
            throw new CqlInvalidException("Grouping on clustering columns is not allowed for SELECT DISTINCT queries");
        }

        if (next > 0 && next < _table.PartitionKey.Length)
        {
            throw new CqlInvalidException("Group by is not supported on only a part of the partition key");
        }
    }

    private BoundTerm? Limit(Term? term, string marker, string name)
    {
        var limit = term is null ? null : _terms.Bind(term, NativeType.Int, marker);
        return limit is ConstantTerm { Value: var value } && (value is null || System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(value) <= 0)
            ? throw new CqlInvalidException($"{name} must be strictly positive")
            : limit;
    }

    /// <summary>The error for a query that needs ALLOW FILTERING.</summary>
    private CqlInvalidException FilteringRefused(WhereBinder where)
    {
        var filtered = where.OtherColumns.Count > 0 ? where.OtherColumns[0]
            : where.HasAnyPartitionPart && !where.HasAllPartitionParts ? where.RestrictedPartitionParts.First()
            : where.FirstClustering;
        return CqlInvalidException.MissingIn(
            _table,
            "Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. "
            + $"If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING (for the restriction on \"{filtered}\")");
    }

    private void CheckDistinct(WhereBinder where, SelectRestrictions restrictions)
    {
        if (restrictions.ColumnOfRows is { } restricted)
        {
            throw new CqlInvalidException(
                $"SELECT DISTINCT with WHERE clause only supports restriction by partition key and/or static columns ({restricted})");
        }

        if (_select.Selectors.IsEmpty)
        {
            throw new CqlInvalidException("SELECT DISTINCT * is not supported: name partition key and static columns");
        }

        var named = new HashSet<string>(StringComparer.Ordinal);
        foreach (var name in _select.Selectors.SelectMany(static selector => TermText.ColumnsOf(selector.Value)))
        {
            if (_table.Column(name)?.Kind is not (ColumnKind.PartitionKey or ColumnKind.Static))
            {
                throw new CqlInvalidException($"SELECT DISTINCT queries must only request partition key columns and/or static columns (not {name})");
            }

            named.Add(name);
        }

        // If the WHERE clause names the partitions, the selection need not include the whole partition key.
        if (!where.HasAllPartitionParts && _table.PartitionKey.FirstOrDefault(c => !named.Contains(c.Name)) is { } missing)
        {
            throw new CqlInvalidException($"SELECT DISTINCT queries must request all the partition key columns (missing {missing.Name})");
        }
    }

    /// <summary>Whether ORDER BY reverses the clustering order. ORDER BY must match the clustering order or its exact reverse, but may leave out columns that
    /// are restricted to one value.</summary>
    private bool Reversed(SelectRestrictions restrictions, PartitionKeys? partitions)
    {
        if (_select.OrderBy.IsEmpty)
        {
            return false;
        }

        if (partitions is null)
        {
            throw new CqlInvalidException("ORDER BY is only supported when the partition key is restricted by an EQ or an IN.");
        }

        var position = 0;
        bool? reversed = null;
        foreach (var (name, descending) in _select.OrderBy)
        {
            var column = _table.RequiredColumn(name);
            if (column.Kind != ColumnKind.Clustering)
            {
                throw new CqlInvalidException($"Order by is currently only supported on the clustered columns of the PRIMARY KEY, got {name}");
            }

            while (position < column.Position && restrictions.IsFixed(_table.Clustering[position]))
            {
                position++;
            }

            if (position++ != column.Position)
            {
                throw new CqlInvalidException($"Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY ({name})");
            }

            var against = descending != column.Descending;
            if (reversed is not null && reversed != against)
            {
                throw new CqlInvalidException($"Unsupported order by relation: {name} must follow or reverse the clustering order in the same way as the columns before it");
            }

            reversed = against;
        }

        return reversed ?? false;
    }
}
