using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Checks a row's key against clustering restrictions that cannot be expressed as key slices.</summary>
/// <param name="columns">The table's clustering columns.</param>
/// <param name="prefix">The allowed values of each leading column.</param>
/// <param name="lower">The lower bound on the following columns, compared as a tuple; empty if there is none.</param>
/// <param name="upper">The upper bound, in the same form.</param>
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

    /// <summary>Extends a tuple comparison by one column. The first column that differs decides.</summary>
    private int Next(int order, ColumnSchema column, List<byte[]> bound, int index) =>
        order != 0 || index < 0 || index >= bound.Count ? order : column.Type.CompareValues(_value.WrittenSpan, bound[index]);
}
