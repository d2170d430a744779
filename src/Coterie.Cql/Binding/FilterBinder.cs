using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds restrictions that the primary key cannot serve, so that they are checked row by row.</summary>
internal static class FilterBinder
{
    public static IEnumerable<ColumnFilter> Bind(TableSchema table, TermBinder terms, Relation relation) =>
        relation.Target == RelationTarget.Tuple ? BindTuple(new TupleBinder(table, terms, relation), relation) : [BindColumn(table, terms, relation)];

    private static IEnumerable<ColumnFilter> BindTuple(TupleBinder tuple, Relation relation) => relation.Operator == ComparisonOperator.Equal
        ? tuple.Columns.Zip(tuple.BindOne(), static (column, value) => new ColumnFilter(column, ComparisonOperator.Equal, KeyPart.Equal(column, value), null))
        : tuple.Columns is [var only] ? [new ColumnFilter(only, ComparisonOperator.In, KeyPart.Of(tuple.BindMany(), only), null)]
        : throw new CqlInvalidException($"IN on several columns together ({string.Join(", ", relation.Columns)}) is not supported for filtering");

    private static ColumnFilter BindColumn(TableSchema table, TermBinder terms, Relation relation)
    {
        var column = table.RequiredColumn(relation.Columns[0]);
        if (relation.Key is { } key)
        {
            return BindEntry(column, terms, relation, key);
        }

        var type = ComparedType(column, relation.Operator);
        var compared = column with { Type = type };
        var index = IndexUse.Of(table, column, relation);
        if (relation.Operator == ComparisonOperator.Like && index is null)
        {
            throw CqlInvalidException.UnknownName($"LIKE restriction is only supported on properly indexed columns. {column.Name} is not");
        }

        if (relation.Operator.IsRangeBound())
        {
            DurationRules.Refuse(type, "Slice restrictions");
        }

        var name = ComparedName(column, relation.Operator);
        return new ColumnFilter(column, relation.Operator, relation switch
        {
            { Operator: not ComparisonOperator.In } => KeyPart.Equal(compared, terms.Bind(relation.Values[0], type, name)),
            { InList: true } => KeyPart.In(compared, [.. relation.Values.Select(value => terms.Bind(value, type, column.Name))], skipsAbsent: true),
            _ => KeyPart.InList(compared, terms.Bind(relation.Values[0], new ListType(type, frozen: true), $"in({column.Name})")),
        }, null)
        {
            Index = index,
        };
    }

    private static ColumnFilter BindEntry(ColumnSchema column, TermBinder terms, Relation relation, Term key)
    {
        if (column.Type is not MapType map)
        {
            throw new CqlInvalidException(column.Type is ListType
                ? $"Indexes on list entries ({column.Name}[index] = value) are not currently supported."
                : $"Column {column.Name} cannot be used as a map");
        }

        if (relation.Operator != ComparisonOperator.Equal || !map.IsMultiCell)
        {
            throw new CqlInvalidException(map.IsMultiCell ? "Only EQ relations are supported on map entries" : $"Map-entry equality predicates on frozen map column {column.Name} are not supported");
        }

        return new ColumnFilter(
            column,
            relation.Operator,
            KeyPart.Equal(column with { Type = map.Value }, terms.Bind(relation.Values[0], map.Value, $"value({column.Name})")),
            KeyPart.Equal(column with { Type = map.Key }, terms.Bind(key, map.Key, $"key({column.Name})")));
    }

    /// <summary>The name of the bind marker that a column is compared with.</summary>
    public static string ComparedName(ColumnSchema column, ComparisonOperator comparison) =>
        comparison switch { ComparisonOperator.Contains => $"value({column.Name})", ComparisonOperator.ContainsKey => $"key({column.Name})", _ => column.Name };

    /// <exception cref="CqlInvalidException">The operator does not apply to the column's type.</exception>
    public static CqlType ComparedType(ColumnSchema column, ComparisonOperator comparison) => (comparison, column.Type) switch
    {
        (ComparisonOperator.ContainsKey, MapType map) => map.Key,
        (ComparisonOperator.ContainsKey, _) => throw new CqlInvalidException($"Cannot use CONTAINS KEY on non-map column {column.Name}"),
        (ComparisonOperator.Contains, MapType map) => map.Value,
        (ComparisonOperator.Contains, SetType set) => set.Element,
        (ComparisonOperator.Contains, ListType list) => list.Element,
        (ComparisonOperator.Contains, _) => throw new CqlInvalidException($"Cannot use CONTAINS on non-collection column {column.Name}"),
        (_, { IsMultiCell: true }) => throw new CqlInvalidException($"Collection column '{column.Name}' ({column.Type.CqlName}) cannot be restricted by a '{TextOf(comparison)}' relation"),
        (_, var type) => type,
    };

    private static string TextOf(ComparisonOperator comparison) => comparison switch
    {
        ComparisonOperator.Equal => "=",
        ComparisonOperator.Less => "<",
        ComparisonOperator.LessOrEqual => "<=",
        ComparisonOperator.Greater => ">",
        ComparisonOperator.GreaterOrEqual => ">=",
        _ => comparison.ToString().ToUpperInvariant(),
    };
}
