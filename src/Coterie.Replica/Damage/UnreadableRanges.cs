using System.Collections.Immutable;
using System.Numerics;
using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Damage;

/// <summary>
/// The key ranges of rows in which reads have met damage. They are kept only in memory, and found again after a restart. Thread-safe.
/// </summary>
/// <remarks>
/// Invariant: if a range hides a partition's deletions, or lies in a partition that has any, it covers that whole partition. Otherwise
/// deleted rows could be sent to a peer without their deletion, or outlive it in a sweep.
/// </remarks>
public sealed class UnreadableRanges(IStorageReader store)
{
    /// <summary>With more damage than this, reads that meet the rest keep failing.</summary>
    private const int RangesMax = 4_096;

    /// <summary>The bounds on the bytes of a key that the search for the end of a damage tells apart.</summary>
    private const int SearchedBytesMin = 64, SearchedBytesMax = 512;

    /// <summary>The steps of the bisection. They find the end of a damage to within 2⁻⁶⁴ of its length.</summary>
    private const int Bisections = 72;

    private ImmutableList<KeyRange> _ranges = [];

    public bool IsEmpty => Known.IsEmpty;

    private ImmutableList<KeyRange> Known => Volatile.Read(ref _ranges);

    public bool Overlap(KeyRange keys) => Known.Exists(range => Overlaps(range, keys));

    internal bool Contain(ReadOnlySpan<byte> key)
    {
        foreach (var range in Known)
        {
            if (range.Contains(key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The ranges that a scan of these keys must skip. It reads the disk, since a partition may have got a deletion.</summary>
    internal List<KeyRange> Within(KeyRange keys)
    {
        var near = Known.FindAll(range => Overlaps(new KeyRange(TokenStart(range.Lower), TokenEnd(range.Upper)), keys));
        return [.. near.Select(Widened)];
    }

    /// <summary>Finds and records the range that cannot be read from this key on. It stays within the key's table.</summary>
    internal void Locate(byte[] from)
    {
        if (Known.Count < RangesMax)
        {
            var range = new KeyRange(from, FirstReadable(from));
            ImmutableInterlocked.Update(ref _ranges, known => known.Add(range));
            Widened(range);
        }
    }

    private static bool Overlaps(KeyRange one, KeyRange other) => Precedes(one.Lower, other.Upper) && Precedes(other.Lower, one.Upper);

    private static bool Precedes(byte[] one, byte[] other) => one.AsSpan().SequenceCompareTo(other) < 0;

    private static byte[] TokenStart(byte[] key) => key[..Math.Min(key.Length, DataKey.TokenStartBytes)];

    /// <summary>The least bound between tokens that is not below the key.</summary>
    private static byte[] TokenEnd(byte[] key) =>
        key.Length <= DataKey.TokenStartBytes ? key : KeyOf(NumberOf(key, DataKey.TokenStartBytes) + 1, DataKey.TokenStartBytes);

    /// <summary>The key's first bytes as a number. A shorter key is filled with zeros.</summary>
    private static BigInteger NumberOf(byte[] key, int bytes)
    {
        Array.Resize(ref key, bytes);
        return new BigInteger(key, isUnsigned: true, isBigEndian: true);
    }

    private static byte[] KeyOf(BigInteger number, int bytes)
    {
        var key = new byte[bytes];
        number.TryWriteBytes(key.AsSpan(bytes - number.GetByteCount(isUnsigned: true)), out _, isUnsigned: true, isBigEndian: true);
        return key;
    }

    /// <summary>Passes adjacent damages one by one, or readable rows between two of them could be taken for a part of one.</summary>
    private byte[] FirstReadable(byte[] from)
    {
        var tableEnd = KeyOf(NumberOf(from, sizeof(uint)) + 1, sizeof(uint));
        var (key, damage, passed) = (from, DamageOfScan(from, tableEnd, out _), 0);
        do
        {
            key = EndOfDamage(key, tableEnd, passed++ < RangesMax ? damage : null);
        }
        while (Precedes(key, tableEnd) && (damage = DamageOfScan(key, tableEnd, out _)) is not null);
        return key;
    }

    /// <summary>
    /// The store cannot name the keys of a block that it cannot read, but a scan that begins after the block does not meet it. So this
    /// takes growing steps until one is beyond it, and then bisects the last step.
    /// </summary>
    /// <param name="damage">The store's message, which names the block; null to pass any damage.</param>
    private byte[] EndOfDamage(byte[] from, byte[] tableEnd, string? damage)
    {
        var bytes = Math.Clamp(from.Length, SearchedBytesMin, SearchedBytesMax);
        var (bad, end) = (NumberOf(from, bytes), NumberOf(tableEnd, bytes));
        var good = bad + 1;
        for (BigInteger step = 256; good < end && Meets(good); step *= 256)
        {
            (bad, good) = (good, BigInteger.Min(good + step, end));
        }

        for (var left = Bisections; left > 0 && good - bad > 1; left--)
        {
            var middle = (bad + good) / 2;
            (bad, good) = Meets(middle) ? (middle, good) : (bad, middle);
        }

        return good == end ? tableEnd : KeyOf(good, bytes);

        bool Meets(BigInteger key) => DamageOfScan(KeyOf(key, bytes), tableEnd, out _) is { } met && met == (damage ?? met);
    }

    /// <summary>Restores the invariant for the partitions at both ends of a range.</summary>
    private KeyRange Widened(KeyRange range)
    {
        var wide = new KeyRange(
            MayHaveDeletions(range.Lower) ? TokenStart(range.Lower) : range.Lower,
            MayHaveDeletions(range.Upper) ? TokenEnd(range.Upper) : range.Upper);
        if (wide.Lower.Length != range.Lower.Length || wide.Upper.Length != range.Upper.Length)
        {
            ImmutableInterlocked.Update(ref _ranges, known => known.Contains(range) ? known.Replace(range, wide) : known);
        }

        return wide;
    }

    /// <summary>Whether the bound lies in a partition that has a header, as all with deletions do, or whose start is unreadable.</summary>
    private bool MayHaveDeletions(byte[] bound) => bound.Length > DataKey.TokenStartBytes
        && (DamageOfScan(TokenStart(bound), TokenEnd(bound), out var first) is not null
            || (first is not null && first[DataKey.PartitionLengthOf(first)] == (byte)EntryKind.Header));

    /// <summary>Reads the first key of a range. Returns the message of the damage that this meets, or null.</summary>
    private string? DamageOfScan(byte[] lower, byte[] upper, out byte[]? key)
    {
        try
        {
            using var cursor = store.Scan(StorageArea.Data, lower, upper, reverse: false);
            key = cursor.MoveNext() ? cursor.Key.ToArray() : null;
            return null;
        }
        catch (StorageCorruptException damage)
        {
            key = null;
            return damage.Message;
        }
    }
}
