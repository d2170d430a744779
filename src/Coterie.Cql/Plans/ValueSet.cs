using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>The values of an IN, sorted for a binary search. It compares by value, so 1.0 finds 1.00.</summary>
internal readonly struct ValueSet(CqlType type, List<byte[]> values)
{
    private readonly List<byte[]> _sorted = values.Count < 2 ? values : Sorted(type, values);

    public bool Contains(ReadOnlySpan<byte> value)
    {
        var (low, high) = (0, _sorted.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var order = type.CompareValues(value, _sorted[middle]);
            if (order == 0)
            {
                return true;
            }

            (low, high) = order < 0 ? (low, middle - 1) : (middle + 1, high);
        }

        return false;
    }

    private static List<byte[]> Sorted(CqlType type, List<byte[]> values) => [.. values.Order(Comparer<byte[]>.Create((left, right) => type.CompareValues(left, right)))];
}
