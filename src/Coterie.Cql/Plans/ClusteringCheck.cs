using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Whether a row matches restrictions on clustering columns, by the values in its key: for what no slice of keys can say.</summary>
/// <param name="columns">The table's clustering columns.</param>
/// <param name="prefix">The values that each of the first columns may have.</param>
/// <param name="lower">The bound on the columns after them, compared as a tuple; empty: none.</param>
/// <param name="upper">The same from above.</param>
internal sealed class ClusteringCheck(
    ImmutableArray<ColumnSchema> columns, ValueSet[] prefix, List<byte[]> lower, bool lowerInclusive, List<byte[]> upper, bool upperInclusive)
{
    private readonly ArrayBufferWriter<byte> _value = new();

    public bool Includes(ReadOnlySpan<byte> entryKey)
    {
        var rest = entryKey[1..];
        var (aboveLower, aboveUpper) = (0, 0);
        for (var i = 0; i < prefix.Length + Math.Max(lower.Count, upper.Count); i++)
        {
            _value.ResetWrittenCount();
            rest = rest[EntryKey.ReadClustering(columns[i], rest, _value)..];
            if (i < prefix.Length && !prefix[i].Contains(_value.WrittenSpan))
            {
                return false;
            }

            aboveLower = Next(aboveLower, columns[i], lower, i - prefix.Length);
            aboveUpper = Next(aboveUpper, columns[i], upper, i - prefix.Length);
        }

        return (aboveLower > 0 || (aboveLower == 0 && lowerInclusive)) && (aboveUpper < 0 || (aboveUpper == 0 && upperInclusive));
    }

    /// <summary>The order of the tuples with one column more: the first that differs decides.</summary>
    private int Next(int order, ColumnSchema column, List<byte[]> bound, int index) =>
        order != 0 || index < 0 || index >= bound.Count ? order : column.Type.CompareValues(_value.WrittenSpan, bound[index]);
}
