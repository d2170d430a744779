using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>All the relations of a WHERE clause on one column or tuple of columns: values, a range, or collection elements.</summary>
/// <param name="Columns">The restricted columns. If a range's bounds are tuples of different lengths, those of the longer.</param>
internal sealed record Restriction(ImmutableArray<ColumnSchema> Columns, ImmutableArray<Relation> Relations)
{
    public ColumnKind Kind => Columns[0].Kind;

    public bool HasValues => Relations is [{ Key: null, Operator: ComparisonOperator.Equal or ComparisonOperator.In }];

    public bool IsRange => IsEnd(Relations[0]);

    /// <summary>Groups the relations by column, in the order of the text. Token relations are left out.</summary>
    public static ImmutableArray<Restriction> Of(TableSchema table, ImmutableArray<Relation> relations)
    {
        CheckRepeated(relations);
        return
        [
            .. relations.Where(static relation => relation.Target != RelationTarget.Token).GroupBy(static relation => relation.Columns[0], StringComparer.Ordinal)
                .Select(group => new Restriction([.. group.MaxBy(static relation => relation.Columns.Length)!.Columns.Select(table.RequiredColumn)], [.. group])),
        ];
    }

    /// <summary>Rejects a column that is restricted more than once, except by the two bounds of a range or by several collection elements.</summary>
    public static void CheckRepeated(ImmutableArray<Relation> relations)
    {
        foreach (var column in relations.Where(static relation => relation.Target != RelationTarget.Token)
            .SelectMany(static relation => relation.Columns, static (relation, name) => (Name: name, Relation: relation))
            .GroupBy(static one => one.Name, static one => one.Relation, StringComparer.Ordinal))
        {
            var all = column.ToList();
            if (all.Count == 1 || all.TrueForAll(IsOfElements))
            {
                continue;
            }

            if (!all.TrueForAll(IsEnd))
            {
                throw new CqlInvalidException($"{column.Key} cannot be restricted by more than one relation if it includes an Equal or an IN");
            }

            if (all.Exists(relation => relation.Columns[0] != all[0].Columns[0]))
            {
                throw new CqlInvalidException($"Column \"{column.Key}\" cannot be restricted by two inequalities not starting with the same column");
            }

            var lower = all.Count(IsLower);
            if (lower != 1 || all.Count != 2)
            {
                throw new CqlInvalidException($"More than one restriction was found for the {(lower > 1 ? "start" : "end")} bound on {column.Key}");
            }
        }
    }

    public static bool IsLower(Relation relation) => relation.Operator is ComparisonOperator.Greater or ComparisonOperator.GreaterOrEqual;

    private static bool IsEnd(Relation relation) => relation.Key is null && relation.Operator.IsRangeBound();

    private static bool IsOfElements(Relation relation) => relation.Key is not null || relation.Operator.IsOfElements();
}
