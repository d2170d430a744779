using System.Buffers.Binary;

namespace Coterie.Model.Mutations;

/// <summary>Marks a mutation for its table's change feed. A replica that applies the mutation also writes its <see cref="Feeds.PendingRow"/>.</summary>
/// <param name="Feed">The feed's <see cref="Feeds.FeedOptions.Id"/>.</param>
/// <param name="Write">The id of the write, which readers see as <c>feed_id</c>.</param>
public readonly record struct FeedMark(StorageId Feed, Guid Write)
{
    /// <summary>The UUID version for custom layouts. Such an id ends with the period.</summary>
    private const int VersionWithPeriod = 8;
    private const int VersionAt = 6;
    private const int PeriodAt = 12;

    /// <summary>The <see cref="Feeds.FeedOptions.Period"/> that the write's coordinator knew.</summary>
    public int Period =>
        Write.Version == VersionWithPeriod ? BinaryPrimitives.ReadInt32BigEndian(Write.ToByteArray(bigEndian: true).AsSpan(PeriodAt)) : 0;

    /// <param name="random">A version 4 UUID.</param>
    public static FeedMark Of(StorageId feed, int period, Guid random)
    {
        if (period == 0)
        {
            return new FeedMark(feed, random);
        }

        Span<byte> id = stackalloc byte[16];
        random.TryWriteBytes(id, bigEndian: true, out _);
        id[VersionAt] = (byte)((VersionWithPeriod << 4) | (id[VersionAt] & 0x0F));
        BinaryPrimitives.WriteInt32BigEndian(id[PeriodAt..], period);
        return new FeedMark(feed, new Guid(id, bigEndian: true));
    }
}
