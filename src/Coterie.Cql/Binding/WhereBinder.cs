using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>
/// Groups the restrictions of a WHERE clause by column. The statement's binder uses the properties to decide whether they form a key, a
/// range or a filter that is not allowed.
/// </summary>
internal sealed class WhereBinder
{
    private readonly TableSchema _table;
    private readonly TermBinder _terms;
    private readonly KeyPart?[] _partitionParts;
    private readonly KeyPart?[] _clusteringParts;
    private readonly ClusteringBound?[] _lower;
    private readonly ClusteringBound?[] _upper;
    private TokenBound? _lowerToken;
    private TokenBound? _upperToken;

    /// <param name="relations">Must have passed <see cref="Restriction.CheckRepeated"/>.</param>
    public WhereBinder(TableSchema table, TermBinder terms, ImmutableArray<Relation> relations, bool isOfRead = false)
    {
        _table = table;
        _terms = terms;
        _partitionParts = new KeyPart?[table.PartitionKey.Length];
        _clusteringParts = new KeyPart?[table.Clustering.Length];
        _lower = new ClusteringBound?[table.Clustering.Length];
        _upper = new ClusteringBound?[table.Clustering.Length];
        foreach (var relation in relations)
        {
            Add(relation);
        }

        Rows = BuildRows(isOfRead);
    }

    /// <summary>Columns outside the primary key that are restricted.</summary>
    public List<string> OtherColumns { get; } = [];

    public bool HasTokens => _lowerToken is not null || _upperToken is not null;

    public TokenFilter Tokens => new(_lowerToken, _upperToken);

    public bool HasAllPartitionParts => Array.TrueForAll(_partitionParts, p => p is not null);

    public bool HasAnyPartitionPart => Array.Exists(_partitionParts, p => p is not null);

    public IEnumerable<string> MissingPartitionParts => _table.PartitionKey.Where(c => _partitionParts[c.Position] is null).Select(c => c.Name);

    public IEnumerable<string> RestrictedPartitionParts => _table.PartitionKey.Where(c => _partitionParts[c.Position] is not null).Select(c => c.Name);

    public PartitionKeys Partitions => new([.. _partitionParts!]);

    public ClusteringFilter Rows { get; }

    public bool HasClustering => _clusteringParts.Length > 0 && !Rows.IsEmpty;

    public IEnumerable<string> MissingClustering => _table.Clustering.Where(c => _clusteringParts[c.Position] is null).Select(c => c.Name);

    public string? FirstClustering =>
        _table.Clustering.FirstOrDefault(c => _clusteringParts[c.Position] is not null || _lower[c.Position] is not null || _upper[c.Position] is not null)?.Name;

    private void Add(Relation relation)
    {
        switch (relation.Target)
        {
            case RelationTarget.Token:
                AddToken(relation);
                break;
            case RelationTarget.Tuple:
                AddTuple(relation);
                break;
            default:
                AddColumn(_table.RequiredColumn(relation.Columns[0]), relation);
                break;
        }
    }

    private void AddColumn(ColumnSchema column, Relation relation)
    {
        if (relation.Key is not null || relation.Operator is ComparisonOperator.Contains or ComparisonOperator.ContainsKey)
        {
            // Bind the relation although the result is unused, so that its errors are reported first and its markers get their types.
            _ = FilterBinder.Bind(_table, _terms, relation);
            OtherColumns.Add(column.Name);
            return;
        }

        switch (column.Kind)
        {
            case ColumnKind.PartitionKey when relation.Operator is ComparisonOperator.Equal or ComparisonOperator.In:
                _partitionParts[column.Position] = Part(column, relation);
                break;
            case ColumnKind.PartitionKey:
                throw new CqlInvalidException(
                    $"Only EQ and IN relation are supported on the partition key (unless you use the token() function): {column.Name}");
            case ColumnKind.Clustering when relation.Operator is ComparisonOperator.Equal or ComparisonOperator.In:
                _clusteringParts[column.Position] = Part(column, relation);
                break;
            case ColumnKind.Clustering:
                AddBound(column, relation, [_terms.Bind(relation.Values[0], column.Type, column.Name)]);
                break;
            default:
                _ = Part(column, relation);
                OtherColumns.Add(column.Name);
                break;
        }
    }

    private KeyPart Part(ColumnSchema column, Relation relation)
    {
        if (relation.Operator != ComparisonOperator.In)
        {
            return KeyPart.Equal(column, _terms.Bind(relation.Values[0], column.Type, column.Name));
        }

        return relation.InList
            ? KeyPart.In(column, [.. relation.Values.Select(v => _terms.Bind(v, column.Type, column.Name))])
            : KeyPart.InList(column, _terms.Bind(relation.Values[0], new ListType(column.Type.AsFrozen(), frozen: true), $"in({column.Name})"));
    }

    private void AddBound(ColumnSchema first, Relation relation, ImmutableArray<BoundTerm> values)
    {
        var inclusive = relation.Operator is ComparisonOperator.GreaterOrEqual or ComparisonOperator.LessOrEqual;
        (Restriction.IsLower(relation) ? _lower : _upper)[first.Position] = new ClusteringBound(values, inclusive);
    }

    private void AddTuple(Relation relation)
    {
        var tuple = new TupleBinder(_table, _terms, relation);
        if (relation.Operator == ComparisonOperator.In)
        {
            var values = tuple.BindMany();
            foreach (var column in tuple.Columns)
            {
                _clusteringParts[column.Position] = KeyPart.Of(values, column);
            }
        }
        else if (relation.Operator == ComparisonOperator.Equal)
        {
            foreach (var (column, value) in tuple.Columns.Zip(tuple.BindOne()))
            {
                _clusteringParts[column.Position] = KeyPart.Equal(column, value);
            }
        }
        else
        {
            AddBound(tuple.Columns[0], relation, tuple.BindOne());
        }
    }

    private void AddToken(Relation relation)
    {
        if (!relation.Columns.SequenceEqual(_table.PartitionKey.Select(c => c.Name)))
        {
            throw new CqlInvalidException(
                "The token function arguments must be in the partition key order: " + string.Join(", ", _table.PartitionKey.Select(c => c.Name)));
        }

        var value = relation.Values[0] is FunctionTerm { Name: "token" } function
            ? new TokenFunction(TokenArguments(function))
            : _terms.Bind(relation.Values[0], NativeType.BigInt, "partition key token");
        var inclusive = relation.Operator is ComparisonOperator.Equal or ComparisonOperator.GreaterOrEqual or ComparisonOperator.LessOrEqual;
        if (relation.Operator is ComparisonOperator.Equal or ComparisonOperator.Greater or ComparisonOperator.GreaterOrEqual)
        {
            _lowerToken = _lowerToken is null ? new TokenBound(value, inclusive) : throw MoreThanOneToken("start");
        }

        if (relation.Operator is ComparisonOperator.Equal or ComparisonOperator.Less or ComparisonOperator.LessOrEqual)
        {
            _upperToken = _upperToken is null ? new TokenBound(value, inclusive) : throw MoreThanOneToken("end");
        }
    }

    private PartitionKeys TokenArguments(FunctionTerm function)
    {
        var columns = _table.PartitionKey;
        return function.Arguments.Length == columns.Length
            ? new PartitionKeys([.. columns.Zip(function.Arguments, (c, a) => KeyPart.Equal(c, _terms.Bind(a, c.Type, $"arg{c.Position}(system.token)")))])
            : throw new CqlInvalidException(
                $"Invalid number of arguments in call to function token: {columns.Length} required but {function.Arguments.Length} provided");
    }

    private static CqlInvalidException MoreThanOneToken(string which) => new($"More than one restriction was found for the {which} bound on token()");

    /// <summary>Builds the clustering filter: a prefix of values, then at most one range, and no further restriction.</summary>
    private ClusteringFilter BuildRows(bool isOfRead)
    {
        var prefix = ImmutableArray.CreateBuilder<KeyPart>();
        var columns = _table.Clustering;
        while (prefix.Count < columns.Length && _clusteringParts[prefix.Count] is { } part)
        {
            prefix.Add(part);
        }

        var ranged = prefix.Count < columns.Length && (_lower[prefix.Count] ?? _upper[prefix.Count]) is not null;
        foreach (var column in columns)
        {
            var bounded = _lower[column.Position] is not null || _upper[column.Position] is not null;
            var isRange = ranged && column.Position == prefix.Count;
            if (column.Position >= prefix.Count && (_clusteringParts[column.Position] is not null || (bounded && !isRange)))
            {
                throw new CqlInvalidException(ranged
                    ? $"Clustering column \"{column.Name}\" cannot be restricted (preceding column \"{columns[prefix.Count].Name}\" is restricted by a non-EQ relation)"
                    : $"PRIMARY KEY column \"{column.Name}\" cannot be restricted as preceding column \"{columns[prefix.Count].Name}\" is not restricted");
            }
        }

        var at = prefix.Count;
        var hasTuples = prefix.Any(static part => part.Tuples is not null);
        var rows = new ClusteringFilter(columns, prefix.DrainToImmutable(), ranged ? _lower[at] : null, ranged ? _upper[at] : null) { IsOfRead = isOfRead };
        return hasTuples && rows.NeedsScan ? throw new CqlInvalidException("IN on a tuple of columns is not supported together with a decimal before the last column that is restricted") : rows;
    }
}
