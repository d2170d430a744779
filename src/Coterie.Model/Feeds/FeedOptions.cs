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

    // A period's high bits count the takeovers, and each takeover begins a range of numbers above any that can have been given.
    private const int PeriodsPerTakeOver = 1 << 20;
    private const long NumbersPerTakeOver = 1L << 40;

    /// <summary>The format level that introduced feeds.</summary>
    public static FormatLevel Since { get; } = new(9);

    /// <summary>The format level from which a feed that is turned on again has a break.</summary>
    public static FormatLevel BreaksSince { get; } = new(10);

    /// <summary>Rises when the feed is turned on again or taken over. In each shard, a break separates different periods.</summary>
    public int Period { get; init; }

    /// <summary>Identifies the feed. It is the storage id of the pending rows, and the log has the next one. Zero in a statement.</summary>
    public StorageId Id { get; init; }

    /// <summary>The option's value in CQL.</summary>
    public string Text => IsOn ? $"{{'keep_seconds': {KeepSeconds}, 'shards': {Shards}}}" : "{}";

    private byte Flags => (byte)((IsOn ? OnFlag : 0) | (Period > 0 ? PeriodFlag : 0));

    /// <summary>The number of the break of the last takeover up to this period; 0 if there was none.</summary>
    public static long TakeOverBreakOf(int period) => period / PeriodsPerTakeOver * NumbersPerTakeOver;

    internal FeedOptions AfterTakeOver() => this with { Period = ((Period / PeriodsPerTakeOver) + 1) * PeriodsPerTakeOver };

    internal static FeedOptions Read(ref ByteReader reader)
    {
        var flags = reader.ReadByte();
        var feed = new FeedOptions((flags & OnFlag) != 0, reader.ReadUInt16(), reader.ReadInt32())
        {
            Id = new(reader.ReadUInt32()),
            Period = (flags & PeriodFlag) != 0 ? reader.ReadInt32() : 0,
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
    }

    /// <summary>Returns these options with those that a statement gives.</summary>
    internal FeedOptions With(FeedOptions given) => this with
    {
        IsOn = given.IsOn,
        Shards = given.Shards > 0 ? given.Shards : Shards,
        KeepSeconds = given.KeepSeconds > 0 ? given.KeepSeconds : KeepSeconds,
    };
}
