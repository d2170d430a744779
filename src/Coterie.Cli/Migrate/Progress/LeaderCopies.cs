using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Coterie.Cli.Migrate.Rows;

namespace Coterie.Cli.Migrate.Progress;

/// <summary>
/// Records the state in which the last copy left each row of a leader-based target. Write times cannot show that, because the target
/// assigns its own.
/// </summary>
/// <remarks>
/// The copies of a row are numbered, and each is recorded in three steps. Before the write, a hash of the values is recorded with the next
/// number. After the write, that number is recorded as the row's last copy. Finally, the target's write time is read and recorded. A run
/// may be interrupted between any two of these steps.
/// </remarks>
internal sealed class LeaderCopies(TableShape shape, CopiedRows notes)
{
    private enum Fact
    {
        SourceTime,
        TargetTime,
        FirstExpiry,
    }

    /// <summary>Whether no application has written or deleted anything in the target's row since its last copy.</summary>
    /// <param name="now">The time in Unix seconds.</param>
    public bool IsUntouched(UInt128 key, StoredRow? target, long now)
    {
        var (last, found) = (Last(key), notes.TimeOf(ValuesOf(key, target)));
        if (found > last || (last == 0 && target is null))
        {
            return true;
        }

        var written = Noted(key, Fact.TargetTime);
        return found == last
            ? !(target?.NewestTime > written)
            : now >= Noted(key, Fact.FirstExpiry) && (target?.NewestTime is null || target.NewestTime <= written);
    }

    /// <summary>
    /// Whether the target's row is up to date. Equal values are not enough: if the source has written them again since the last copy, they
    /// may have another TTL.
    /// </summary>
    public bool IsCurrent(UInt128 key, StoredRow source, StoredRow target) =>
        RowDifference.AreAlike(source, target) && IsLast(key, target) && (source.NewestTime ?? 0) <= Noted(key, Fact.SourceTime);

    /// <summary>Whether the target's row has the values of its last copy, and the write time of that copy is not recorded yet.</summary>
    public bool LacksTime(UInt128 key, StoredRow target) =>
        target.NewestTime is not null && Noted(key, Fact.TargetTime) is null && IsLast(key, target);

    public (UInt128, long) BeforeWrite(UInt128 key, StoredRow? source) => (ValuesOf(key, source), Last(key) + 1);

    /// <param name="began">A time before the write, in Unix seconds.</param>
    public IEnumerable<(UInt128, long)> AfterWrite(UInt128 key, StoredRow? source, long began)
    {
        var next = Last(key) + 1;
        var life = source?.Cells.OfType<StoredCell>()
            .SelectMany(static cell => cell.Elements?.Select(static element => element.Stamp) ?? [cell.Stamp])
            .Min(static stamp => stamp.TimeToLive > 0 ? (int?)stamp.TimeToLive : null);

        // A row without values gets the target's max_ttl.
        life ??= source is not null && shape.MaxTimeToLive > 0 ? shape.MaxTimeToLive : null;
        if (life is { } seconds)
        {
            // Record the earliest time at which a cell may expire. Subtract a second, because the target rounds to the seconds of its own
            // clock.
            yield return (NameOf(key, next, Fact.FirstExpiry), began + seconds - 1);
        }

        yield return (NameOf(key, next, Fact.SourceTime), source?.NewestTime ?? 0);
        yield return (key, next);
    }

    public (UInt128, long) AfterRead(UInt128 key, StoredRow target) => (NameOf(key, Last(key), Fact.TargetTime), target.NewestTime ?? 0);

    private static UInt128 NameOf(UInt128 key, long copy, Fact fact) => Hash($"{key} {copy} {(int)fact}");

    private static UInt128 Hash(string text) => BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private long Last(UInt128 key) => notes.TimeOf(key) ?? 0;

    private bool IsLast(UInt128 key, StoredRow target) => notes.TimeOf(ValuesOf(key, target)) == Last(key);

    private long? Noted(UInt128 key, Fact fact) => notes.TimeOf(NameOf(key, Last(key), fact));

    /// <summary>Returns a hash of a row's key and values. Nulls are left out, so that a new column does not change the hash.</summary>
    private UInt128 ValuesOf(UInt128 key, StoredRow? row)
    {
        var values = shape.Values.Zip(row?.Cells ?? [], static (column, cell) =>
            cell is null ? "" : $" {column.Name.Length} {column.Name} {Convert.ToBase64String(cell.Value.Span)}");
        return Hash($"{key} {(row is null ? "absent" : "present")}{string.Concat(values)}");
    }
}
