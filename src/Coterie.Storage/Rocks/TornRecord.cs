namespace Coterie.Storage.Rocks;

/// <summary>Tells a torn write at the end of a manifest from corruption.</summary>
/// <remarks>
/// A power cut leaves a file short, or loses whole sectors of the write. A write of RocksDB may have several records, so an intact record
/// after the damage is not proof of a sync, as it is in a log. Anything that one bit flip explains counts as corruption.
/// </remarks>
internal static class TornRecord
{
    /// <summary>The unit that a disk writes atomically.</summary>
    private const int SectorBytes = 512;

    internal static bool IsTorn(string manifest, LogDamage damage)
    {
        var rest = RestOfBlock(manifest, damage.Offset);
        var fragment = rest.AsSpan(0, Math.Min(rest.Length, LogFormat.HeaderBytes + LogFormat.PayloadLength(rest)));
        var inSector = (int)(damage.Offset % SectorBytes);

        // The sector in which the write began is as it was before the write. A sector that goes bad does not keep its first part.
        var isUnwritten = !rest.AsSpan(0, Math.Min(rest.Length, SectorBytes - inSector)).ContainsAnyExcept((byte)0);
        var endsInZeros = !rest.AsSpan(fragment.Length - 1).ContainsAnyExcept((byte)0);
        var mayBeTorn = damage.LaterRecords switch
        {
            // Other bytes than zeros can be only in a sector that is new.
            0 => damage.IsShort || isUnwritten || endsInZeros || inSector == 0 || inSector + fragment.Length > SectorBytes,

            // A flush writes two records at once.
            1 => isUnwritten || HasZeroSector(rest, SectorBytes - inSector, fragment.Length),
            _ => isUnwritten && inSector > 0 && new FileInfo(manifest).Length - damage.Offset <= LogFormat.BlockBytes,
        };
        return damage.WholeBytes > 0 && mayBeTorn && !IsSoundBeforeOneFlip(rest, fragment.Length);
    }

    private static byte[] RestOfBlock(string file, long offset)
    {
        using var stream = File.OpenRead(file);
        var rest = new byte[Math.Min(stream.Length - offset, LogFormat.BlockBytes - (offset % LogFormat.BlockBytes))];
        stream.Position = offset;
        stream.ReadExactly(rest);
        return rest;
    }

    /// <summary>Whether a sector that begins between the two positions holds only zeros.</summary>
    private static bool HasZeroSector(ReadOnlySpan<byte> bytes, int firstSector, int end)
    {
        for (var start = firstSector; start < end && start + SectorBytes <= bytes.Length; start += SectorBytes)
        {
            if (!bytes.Slice(start, SectorBytes).ContainsAnyExcept((byte)0))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsSoundBeforeOneFlip(Span<byte> rest, int fragmentBytes)
    {
        // If the length is wrong, the flip is in the header.
        var isLengthPossible = LogFormat.HeaderBytes + LogFormat.PayloadLength(rest) <= rest.Length;
        for (var bit = 0; bit < (isLengthPossible ? fragmentBytes : Math.Min(rest.Length, LogFormat.HeaderBytes)) * 8; bit++)
        {
            var mask = (byte)(1 << (bit % 8));
            rest[bit / 8] ^= mask;
            var isSound = LogFormat.RecordLength(rest) != 0;
            rest[bit / 8] ^= mask;
            if (isSound)
            {
                return true;
            }
        }

        return false;
    }
}
