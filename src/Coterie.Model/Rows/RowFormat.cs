namespace Coterie.Model.Rows;

/// <summary>The bits of an encoded row. Part of the disk and wire format (docs/formats.md); bits not named here are reserved and zero.</summary>
internal static class RowFormat
{
    public const byte HasRanges = 0x01;
    public const byte HasDeletion = 0x02;
    public const byte HasMarker = 0x04;
    public const byte KnownFlags = HasRanges | HasDeletion | HasMarker;

    public const byte KindBits = 0x03;

    /// <summary>A flag: the cell's timestamp is omitted because it equals the first timestamp in the row.</summary>
    public const byte SameTimestamp = 0x04;

    /// <summary>A flag: the expiry and TTL, or the tombstone's creation time, are omitted because they equal the last ones written in the row.</summary>
    public const byte Repeats = 0x08;

    public const byte HasValue = 0x10;
    public const byte KnownCellBits = KindBits | SameTimestamp | Repeats | HasValue;

    /// <summary>Ends a collection, in place of the next element's first byte. The value is not a valid cell kind.</summary>
    public const byte EndOfCollection = 0x03;
}

/// <summary>
/// The delta-encoding state that the row reader and writer both track. Timestamps are stored as differences from the row's first one;
/// repeated expiries and creation times are omitted.
/// </summary>
internal struct RowContext
{
    public long FirstTimestamp;
    public long ExpiresAtSeconds;
    public long Created;
    public int TtlSeconds;
    public bool HasTimestamp;

    public void Saw(long timestamp)
    {
        if (!HasTimestamp)
        {
            FirstTimestamp = timestamp;
            HasTimestamp = true;
        }
    }
}
