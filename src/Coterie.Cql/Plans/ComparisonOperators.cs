namespace Coterie.Cql.Plans;

internal static class ComparisonOperators
{
    /// <summary>Whether the operator gives one bound of a range.</summary>
    public static bool IsRangeBound(this ComparisonOperator comparison) =>
        comparison is ComparisonOperator.Less or ComparisonOperator.LessOrEqual or ComparisonOperator.Greater or ComparisonOperator.GreaterOrEqual;

    /// <summary>Whether the operator tests the elements of a collection.</summary>
    public static bool IsOfElements(this ComparisonOperator comparison) => comparison is ComparisonOperator.Contains or ComparisonOperator.ContainsKey;

    /// <summary>Whether the operator holds for a comparison result; a negative result means that the first value is less.</summary>
    public static bool Holds(this ComparisonOperator comparison, int order) => comparison switch
    {
        ComparisonOperator.Equal => order == 0,
        ComparisonOperator.NotEqual => order != 0,
        ComparisonOperator.Less => order < 0,
        ComparisonOperator.LessOrEqual => order <= 0,
        ComparisonOperator.Greater => order > 0,
        _ => order >= 0,
    };
}
