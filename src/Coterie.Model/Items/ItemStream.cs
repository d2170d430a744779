using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Feeds;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Model.Items;

/// <summary>The images of an item that a stream's records hold. The numbers are stored.</summary>
[Flags]
public enum StreamImages : byte
{
    None = 0,
    New = 1,
    Old = 2,
}

/// <summary>A DynamoDB stream: a feed of the table whose records are <see cref="ItemChange"/>s. See docs/decisions/0034-streams.md.</summary>
/// <param name="CreatedAt">In whole milliseconds. It is the stream's name, so it differs among a table's streams.</param>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1711", Justification = "A stream is what DynamoDB calls it.")]
public sealed record ItemStream(DateTimeOffset CreatedAt, StreamImages Images)
{
    /// <summary>Once turned off, it is never turned on again.</summary>
    public FeedOptions Feed { get; init; } = new(IsOn: true, FeedOptions.DefaultShards, FeedOptions.DefaultKeepSeconds);

    /// <summary>When the last turning on or off had taken effect in every Raft group; null until then.</summary>
    public DateTimeOffset? SettledAt { get; init; }

    /// <summary>The last number of each shard, once the stream is off and has settled. Empty until then.</summary>
    public ImmutableArray<long> Ends { get; init; } = [];

    /// <exception cref="MalformedDataException">The bytes are not a stream.</exception>
    internal static ItemStream Read(ref ByteReader reader)
    {
        var stream = new ItemStream(reader.ReadTime(), (StreamImages)reader.ReadByte())
        {
            Feed = FeedOptions.Read(ref reader),
            SettledAt = reader.ReadBoolean("settled") ? reader.ReadTime() : null,
        };
        var ends = new long[stream is { Feed.IsOn: false, SettledAt: not null } ? stream.Feed.Shards : 0];
        for (var shard = 0; shard < ends.Length; shard++)
        {
            ends[shard] = reader.ReadInt64();
        }

        return stream is { Images: <= (StreamImages.New | StreamImages.Old), Feed.Shards: > 0 }
            ? stream with { Ends = [.. ends] }
            : throw new MalformedDataException($"a stream of {stream.Feed.Shards} shards with the images {(byte)stream.Images}");
    }

    internal void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(CreatedAt.ToUnixTimeMilliseconds());
        destination.WriteByte((byte)Images);
        Feed.Write(destination);
        destination.WriteBoolean(SettledAt is not null);
        if (SettledAt is { } settled)
        {
            destination.WriteInt64(settled.ToUnixTimeMilliseconds());
        }

        foreach (var end in Ends)
        {
            destination.WriteInt64(end);
        }
    }
}
