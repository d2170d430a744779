using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Cql.TextSearch;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Decides which restrictions an index can serve.</summary>
internal static class IndexUse
{
    /// <summary>The index that can serve this relation on the column; null if there is none.</summary>
    public static IndexSchema? Of(TableSchema table, ColumnSchema column, Relation relation) =>
        table.Indexes.Values.FirstOrDefault(index => index.Column == column.Name && Answers(index, column, relation));

    /// <summary>Whether an index can serve any part of the restriction.</summary>
    public static bool HasIndex(TableSchema table, Restriction restriction) =>
        restriction.Columns.Any(column => restriction.Relations.Any(relation => Of(table, column, relation) is not null));

    /// <summary>Whether all the restrictions are served by the storage-attached indexes together, or by one other index.</summary>
    public static bool AnswersAll(TableSchema table, IReadOnlyCollection<Restriction> restrictions) =>
        table.Indexes.Values.GroupBy(static index => index.Kind == IndexKind.Attached ? "" : index.Name, StringComparer.Ordinal)
            .Any(group => restrictions.All(restriction => restriction.Columns.All(column => group.Any(index => index.Column == column.Name && Answers(index, column, restriction)))));

    /// <summary>Whether the index can serve the restriction. Only a storage-attached index can look up several elements of a collection at once.</summary>
    private static bool Answers(IndexSchema index, ColumnSchema column, Restriction restriction) =>
        restriction.Relations.Any(relation => Answers(index, column, relation))
        && (index.Kind == IndexKind.Attached || restriction.IsRange
            || restriction.Relations.DistinctBy(static relation => (relation.Operator, relation.Key is null)).Count() == restriction.Relations.Length);

    private static bool Answers(IndexSchema index, ColumnSchema column, Relation relation) => relation.Operator switch
    {
        ComparisonOperator.Equal when relation.Key is not null => index.Target == IndexTarget.Entries,
        ComparisonOperator.Equal when index.Kind == IndexKind.Patterns && TextAnalysis.Of(index) is { Splits: true } => false,
        ComparisonOperator.Equal => index.Target == IndexTarget.Full || (index.Target == IndexTarget.Values && column.Type is not CollectionType),
        ComparisonOperator.Contains => index.Target == IndexTarget.Values && column.Type is CollectionType,
        ComparisonOperator.ContainsKey => index.Target == IndexTarget.Keys,
        ComparisonOperator.Like => index.Kind == IndexKind.Patterns && IsText(column.Type),
        var comparison when comparison.IsRangeBound() => index.Target == IndexTarget.Values && column.Type is not CollectionType && index.Kind switch
        {
            IndexKind.Plain => false,
            IndexKind.Attached => !IsText(column.Type) && !column.Type.Equals(NativeType.Boolean) && !column.Type.Equals(NativeType.Uuid) && column.Type is not FieldsType,
            _ => !IsText(column.Type) && !index.FindsParts,
        },
        _ => false,
    };

    private static bool IsText(CqlType type) => type.Equals(NativeType.Text) || type.Equals(NativeType.Ascii);
}
