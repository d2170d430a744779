using System.Text;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>The part of <see cref="RowDifference"/> that computes the changes for one column.</summary>
internal static class CellDifference
{
    /// <param name="life">The TTL to use if the source reports no TTL for the value.</param>
    public static void Add(List<(Stamp Stamp, CellChange Change)> changes, int column, StoredCell? source, StoredCell? target, CopyTimes times, int life)
    {
        if ((source ?? target)?.Elements is not null)
        {
            AddElements(changes, column, source?.Elements ?? [], target?.Elements ?? [], times);
        }
        else if (source is not null)
        {
            if (StampFor(source, target, times, life) is { } stamp)
            {
                changes.Add((stamp, new CellChange(column, CellChangeKind.Set, source.Value)));
            }
        }
        else if (target is not null && target.Stamp.Time <= times.CopiedUpTo)
        {
            changes.Add((target.Stamp with { TimeToLive = 0 }, new CellChange(column, CellChangeKind.Delete, default)));
        }
    }

    /// <summary>Returns the write time and TTL with which to copy the source's value, or null to keep the target's value.</summary>
    private static Stamp? StampFor(StoredCell source, StoredCell? target, CopyTimes times, int life)
    {
        var own = source.Stamp.Time is null ? new Stamp(times.Fresh, life) : source.Stamp;
        if (target is null)
        {
            return own;
        }

        var isSame = source.Value.Span.SequenceEqual(target.Value.Span);
        if (source.Stamp.Time > target.Stamp.Time || (source.Stamp.Time == target.Stamp.Time && !isSame && !source.IsWhole))
        {
            return own;
        }

        // The source's value can differ without being newer: a list lost elements, or the source reports no write time. If the target's value is an earlier
        // copy, overwrite it with a slightly later timestamp.
        return isSame || !(target.Stamp.Time <= times.CopiedUpTo) ? null : own with { Time = Math.Max(times.Fresh, target.Stamp.Time.Value + 1) };
    }

    private static void AddElements(
        List<(Stamp Stamp, CellChange Change)> changes, int column, IReadOnlyList<StoredElement> source, IReadOnlyList<StoredElement> target, CopyTimes times)
    {
        var left = target.ToDictionary(static element => Name(element.Key), StringComparer.Ordinal);
        foreach (var element in source)
        {
            var isThere = left.Remove(Name(element.Key), out var copy);
            if (!isThere || element.Stamp.Time > copy.Stamp.Time || (element.Stamp.Time == copy.Stamp.Time && !element.Entry.Span.SequenceEqual(copy.Entry.Span)))
            {
                changes.Add((element.Stamp, new CellChange(column, CellChangeKind.Add, element.Entry)));
            }
        }

        changes.AddRange(left.Values.Where(element => element.Stamp.Time <= times.CopiedUpTo)
            .Select(element => (element.Stamp with { TimeToLive = 0 }, new CellChange(column, CellChangeKind.Remove, element.Key))));
    }

    private static string Name(ReadOnlyMemory<byte> key) => Encoding.Latin1.GetString(key.Span);
}
