using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>
/// Handles set and map keys that are equal but encoded differently (1.0 and 1.00). A write goes to the existing element, under its stored
/// key: <c>m[1] = 5</c> sets <c>m[1.0]</c>, and <c>z - {1}</c> removes 1.0.
/// </summary>
internal static class ElementSpellings
{
    /// <param name="elements">The statement's writes. Their keys are replaced by the equal stored keys.</param>
    /// <param name="row">The encoded row that was read; empty if there was none, or all its elements are replaced.</param>
    public static void Unify(ElementBuffer elements, CqlType keyType, ColumnId column, ReadOnlySpan<byte> row, long nowSeconds)
    {
        var known = new SortedDictionary<byte[], List<byte[]>>(Comparer<byte[]>.Create((left, right) => keyType.CompareValues(left, right)));
        var written = new (byte[] Key, byte[] Value, bool IsDeletion)[elements.Count];
        for (var i = 0; i < written.Length; i++)
        {
            written[i] = (elements.Key(i).ToArray(), elements.Value(i).ToArray(), elements.IsDeletion(i));
        }

        elements.Clear();
        var there = new CollectionElements(column, row, nowSeconds, elements);
        while (there.MoveNext())
        {
            Add(known, there.Key.ToArray());
        }

        foreach (var (key, value, isDeletion) in written)
        {
            var keys = known.TryGetValue(key, out var equal) ? equal : Add(known, key);
            elements.Add(keys[0], value, isDeletion);
            foreach (var other in keys.Skip(1))
            {
                elements.Add(other, [], isDeletion: true);
            }
        }
    }

    private static List<byte[]> Add(SortedDictionary<byte[], List<byte[]>> known, byte[] key)
    {
        if (!known.TryGetValue(key, out var keys))
        {
            known.Add(key, keys = []);
        }

        keys.Add(key);
        return keys;
    }
}
