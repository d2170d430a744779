using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds the IF clause. The statement must address one row by its full key, or the static row.</summary>
internal static class ConditionBinder
{
    public static RowCondition? Bind(Condition? condition, TableSchema table, TermBinder terms) => condition?.Kind switch
    {
        null => null,
        ConditionKind.NotExists => new ExistenceCondition(exists: false),
        ConditionKind.Exists => new ExistenceCondition(exists: true),
        _ => new ColumnsCondition([.. condition.Columns.Select(one => Bind(one, table, terms))]),
    };

    /// <exception cref="CqlInvalidException">The statement has a timestamp, or may address several rows.</exception>
    public static KeyedPlan Checked(KeyedPlan plan)
    {
        if (plan.HasTimestamp)
        {
            throw new CqlInvalidException("Cannot provide custom timestamp for conditional updates");
        }

        if (!plan.Partitions.IsSingle)
        {
            throw new CqlInvalidException("IN on the partition key is not supported with conditional updates");
        }

        if (plan.Rows is { IsSingleRow: false } rows)
        {
            throw new CqlInvalidException(rows.IsRows
                ? "IN on the clustering key columns is not supported with conditional updates"
                : "DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to use IF");
        }

        return plan;
    }

    private static ColumnComparer Bind(ColumnComparison comparison, TableSchema table, TermBinder terms)
    {
        var column = table.RequiredColumn(comparison.Column);
        if (column.IsKey)
        {
            throw new CqlInvalidException($"PRIMARY KEY column '{column.Name}' cannot have IF conditions");
        }

        var key = comparison.Key is null ? null : BindKey(column, comparison.Key, terms);
        var type = ((key, column.Type) switch
        {
            (null, _) when comparison.Operator.IsOfElements() => FilterBinder.ComparedType(column, comparison.Operator),
            (null, var whole) => whole,
            (_, MapType map) => map.Value,
            (ConstantTerm field, UserType user) => user.FieldTypes[System.Buffers.Binary.BinaryPrimitives.ReadUInt16BigEndian(field.Value)],
            (_, var list) => ((ListType)list).Element,
        }).AsFrozen();
        var name = key is null ? FilterBinder.ComparedName(column, comparison.Operator) : comparison.Key is FieldName part ? $"{column.Name}.{part.Name}" : $"value({column.Name})";
        if (type.Equals(NativeType.Duration) && comparison.Operator.IsRangeBound())
        {
            throw new CqlInvalidException($"Slice conditions are not supported on durations ({column.Name})");
        }

        var isMarkerOfList = comparison is { Operator: ComparisonOperator.In, InList: false };
        return new ColumnComparer
        {
            Column = column,
            Type = type,
            Key = key,
            Operator = comparison.Operator,
            Values = isMarkerOfList ? [] : [.. comparison.Values.Select(value => terms.Bind(value, type, name))],
            List = isMarkerOfList ? (BoundMarker)terms.Bind(comparison.Values[0], new ListType(type, frozen: true), $"in({name})") : null,
        };
    }

    private static BoundTerm BindKey(ColumnSchema column, Term key, TermBinder terms) => column.Type switch
    {
        UserType type when key is FieldName field => TermBinder.BindField(column, type, field),
        MapType map => terms.Bind(key, map.Key, $"key({column.Name})"),
        ListType => terms.Bind(key, NativeType.Int, $"idx({column.Name})"),
        _ => throw new CqlInvalidException($"Invalid element access syntax for column {column.Name} of type {column.Type.CqlName}"),
    };
}
