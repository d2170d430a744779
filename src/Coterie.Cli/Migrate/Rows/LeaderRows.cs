using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>
/// Computes the writes for a leader-based target. Its write times are its own, so they cannot tell a copy from an application's write.
/// Instead, the migration notes a hash of each key and value that it copies, and changes only rows that consist of those.
/// </summary>
internal sealed class LeaderRows(TableShape shape)
{
    /// <summary>The notes for a row: hashes of its key and of each value or element, with their write times.</summary>
    public IEnumerable<(UInt128 Part, long Time)> PartsOf(StoredRow row)
    {
        var key = row.Place.Fingerprint();
        yield return (key, 0);
        foreach (var (column, cell) in shape.Values.Zip(row.Cells))
        {
            foreach (var part in cell is null ? [] : cell.Elements ?? [new StoredElement(default, cell.Value, cell.Stamp)])
            {
                yield return (Hash(key, column.Name, part.Entry.Span), part.Stamp.Time ?? 0);
            }
        }
    }

    /// <summary>Returns the changes, which must be written in their order.</summary>
    /// <param name="noted">Returns the latest write time with which a part was noted, or null.</param>
    public IReadOnlyList<RowChange> Between(StoredRow? source, StoredRow? target, Func<UInt128, long?> noted)
    {
        // An equal value that was written again may have another TTL.
        var isCurrent = source is not null && target is not null && RowDifference.AreAlike(source, target)
            && PartsOf(source).All(one => noted(one.Part) >= one.Time);
        if (isCurrent || (target is not null && PartsOf(target).Any(one => noted(one.Part) is null)))
        {
            return [];
        }

        var outdated = target is null ? null : target with { Cells = [.. target.Cells.Select(Outdated)] };
        return RowDifference.Between(source, outdated, new CopyTimes(CopiedUpTo: 0, Fresh: 1));
    }

    /// <summary>Returns the cell as a copy that is older than any value of the source.</summary>
    private static StoredCell? Outdated(StoredCell? cell) => cell is null ? null : cell with
    {
        Stamp = new Stamp(0, 0),
        Elements = cell.Elements?.Select(static element => element with { Stamp = new Stamp(0, 0) }).ToList(),
    };

    private static UInt128 Hash(UInt128 key, string column, ReadOnlySpan<byte> value) =>
        BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData([.. Encoding.UTF8.GetBytes($"{key} {column.Length} {column}"), .. value]));
}
