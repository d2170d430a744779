using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Model.Feeds;

/// <summary>The table option <c>feed</c>. A table keeps it once it has had a feed, so that numbers continue if the feed is turned on again.</summary>
/// <param name="Shards">In a statement, 0 if it was not given.</param>
/// <param name="KeepSeconds">In a statement, 0 if it was not given.</param>
public sealed record FeedOptions(bool IsOn, int Shards, int KeepSeconds)
{
    public const int DefaultShards = 4;
    public const int DefaultKeepSeconds = 24 * 60 * 60;

    private const byte OnFlag = 1;
    private const byte PeriodFlag = 2;
    private const byte OffsetFlag = 4;

    // A period's high bits count the takeovers, and each takeover begins a range of numbers above any that can have been given.
    private const int PeriodsPerTakeOver = 1 << 20;
    private const long NumbersPerTakeOver = 1L << 40;

    /// <summary>The time from which <see cref="Offset"/> counts. It keeps numbers exact in languages that have only doubles.</summary>
    private static readonly DateTimeOffset OffsetOrigin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The format level that introduced feeds.</summary>
    public static FormatLevel Since { get; } = new(9);

    /// <summary>The format level from which a feed that is turned on again has a break.</summary>
    public static FormatLevel BreaksSince { get; } = new(10);

    /// <summary>The format level from which a write gets its number only once a majority has it.</summary>
    public static FormatLevel MajoritySince { get; } = new(11);

    /// <summary>The format level from which a new feed can begin with an <see cref="Offset"/>.</summary>
    public static FormatLevel FirstOffsetSince { get; } = new(13);

    /// <summary>Rises when the feed is turned on again, taken over or rolled back. In each shard, a break separates periods.</summary>
    public int Period { get; init; }

    /// <summary>How far a restore and rollbacks have moved the numbers ahead; 0 if there was none.</summary>
    public long Offset { get; init; }

    /// <summary>The break of the last takeover or rollback; 0 if there was none. Earlier numbers may have been given twice.</summary>
    public long LossBreak => Offset + TakeOverBreakOf(Period);

    /// <summary>Identifies the feed. It is the storage id of the pending rows, and the log has the next one. Zero in a statement.</summary>
    public StorageId Id { get; init; }

    /// <summary>The option's value in CQL.</summary>
    public string Text => IsOn ? $"{{'keep_seconds': {KeepSeconds}, 'shards': {Shards}}}" : "{}";

    private byte Flags => (byte)((IsOn ? OnFlag : 0) | (Period > 0 ? PeriodFlag : 0) | (Offset > 0 ? OffsetFlag : 0));

    /// <summary>The number of the break of the last takeover up to this period; 0 if there was none.</summary>
    public static long TakeOverBreakOf(int period) => period / PeriodsPerTakeOver * NumbersPerTakeOver;

    internal FeedOptions AfterTakeOver() => this with { Period = ((Period / PeriodsPerTakeOver) + 1) * PeriodsPerTakeOver };

    /// <summary>
    /// The new offset is the time in microseconds, which rises faster than a shard's numbers. One that followed from the snapshot alone
    /// would be the same each time that snapshot is used.
    /// </summary>
    internal FeedOptions AfterRollback(DateTimeOffset now)
    {
        var microseconds = (now - OffsetOrigin).Ticks / TimeSpan.TicksPerMicrosecond;
        return this with { Period = Period + 1, Offset = microseconds > Offset ? microseconds : Offset + NumbersPerTakeOver };
    }

    internal static FeedOptions Read(ref ByteReader reader)
    {
        var flags = reader.ReadByte();
        var feed = new FeedOptions((flags & OnFlag) != 0, reader.ReadUInt16(), reader.ReadInt32())
        {
            Id = new(reader.ReadUInt32()),
            Period = (flags & PeriodFlag) != 0 ? reader.ReadInt32() : 0,
            Offset = (flags & OffsetFlag) != 0 ? reader.ReadInt64() : 0,
        };
        return feed is { Shards: <= Limits.FeedShardsMax, KeepSeconds: >= 0 } && flags == feed.Flags
            ? feed
            : throw new MalformedDataException($"a feed with flags {flags} and {feed.Shards} shards, kept for {feed.KeepSeconds} s");
    }

    internal void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Flags);
        destination.WriteUInt16((ushort)Shards);
        destination.WriteInt32(KeepSeconds);
        destination.WriteUInt32(Id.Value);
        if (Period > 0)
        {
            destination.WriteInt32(Period);
        }

        if (Offset > 0)
        {
            destination.WriteInt64(Offset);
        }
    }

    /// <summary>Returns these options with those that a statement gives.</summary>
    internal FeedOptions With(FeedOptions given) => this with
    {
        IsOn = given.IsOn,
        Shards = given.Shards > 0 ? given.Shards : Shards,
        KeepSeconds = given.KeepSeconds > 0 ? given.KeepSeconds : KeepSeconds,
    };
}
