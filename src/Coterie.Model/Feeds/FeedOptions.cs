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

    /// <summary>The format level that introduced feeds.</summary>
    public static FormatLevel Since { get; } = new(9);

    /// <summary>Identifies the feed. It is the storage id of the pending rows, and the log has the next one. Zero in a statement.</summary>
    public StorageId Id { get; init; }

    /// <summary>The option's value in CQL.</summary>
    public string Text => IsOn ? $"{{'keep_seconds': {KeepSeconds}, 'shards': {Shards}}}" : "{}";

    internal static FeedOptions Read(ref ByteReader reader)
    {
        var feed = new FeedOptions(reader.ReadBoolean("feed"), reader.ReadUInt16(), reader.ReadInt32()) { Id = new(reader.ReadUInt32()) };
        return feed is { Shards: <= Limits.FeedShardsMax, KeepSeconds: >= 0 }
            ? feed
            : throw new MalformedDataException($"a feed of {feed.Shards} shards that keeps records for {feed.KeepSeconds} s");
    }

    internal void Write(IBufferWriter<byte> destination)
    {
        destination.WriteBoolean(IsOn);
        destination.WriteUInt16((ushort)Shards);
        destination.WriteInt32(KeepSeconds);
        destination.WriteUInt32(Id.Value);
    }

    /// <summary>Returns these options with those that a statement gives.</summary>
    internal FeedOptions With(FeedOptions given) => this with
    {
        IsOn = given.IsOn,
        Shards = given.Shards > 0 ? given.Shards : Shards,
        KeepSeconds = given.KeepSeconds > 0 ? given.KeepSeconds : KeepSeconds,
    };
}
