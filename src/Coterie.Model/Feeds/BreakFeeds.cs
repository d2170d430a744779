using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Model.Feeds;

/// <summary>
/// The metadata change that gives feeds a break after a rollback to a snapshot. The break invalidates every cursor, because the shards
/// would otherwise reuse numbers that readers have already passed. Every node that starts on the snapshot proposes this change, and only
/// the first proposal has an effect.
/// </summary>
/// <param name="Feeds">
/// The snapshot's feeds and streams. A feed whose offset has changed since the snapshot already has its break, and is skipped.
/// </param>
/// <param name="Time">When the change was proposed.</param>
public sealed record BreakFeeds(ImmutableArray<(StorageId Id, long Offset)> Feeds, DateTimeOffset Time = default) : MetadataChange
{
    public static FormatLevel Since { get; } = new(11);

    public override FormatLevel LeastLevel => Since;

    /// <summary>The change for all feeds of a snapshot, including those of dropped tables.</summary>
    public static BreakFeeds Of(ClusterMetadata snapshot) => new(
    [
        .. from keyspace in snapshot.Stored.Values
           from table in keyspace.Tables.Values
           from feed in table.Feeds
           select (feed.Options.Id, feed.Options.Offset),
    ]);

    public override MetadataChange At(DateTimeOffset now, FormatLevel level) =>
        this with { Time = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds()) };

    internal static BreakFeeds Read(ref ByteReader reader)
    {
        var time = reader.ReadTime();
        var feeds = new (StorageId, long)[reader.ReadCount(reader.Remaining / (sizeof(uint) + sizeof(long)), "feeds")];
        for (var i = 0; i < feeds.Length; i++)
        {
            feeds[i] = (new StorageId(reader.ReadUInt32()), reader.ReadInt64());
        }

        return new BreakFeeds([.. feeds], time);
    }

    internal void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Time.ToUnixTimeMilliseconds());
        destination.WriteVariable((uint)Feeds.Length);
        foreach (var (id, offset) in Feeds)
        {
            destination.WriteUInt32(id.Value);
            destination.WriteInt64(offset);
        }
    }
}
