using System.Text.Json;
using Coterie.Dynamo.Answers;
using Coterie.Model.Feeds;
using Coterie.Model.Items;
using Coterie.Model.Mutations;

namespace Coterie.Dynamo.Streams;

/// <summary>Collects the records of one GetRecords, and builds its response.</summary>
public sealed class RecordPage(ShardPosition start) : IRecordSink
{
    private readonly List<(long Number, long Seconds, ItemChange Change)> _records = [];
    private int _bytes;

    public int Count => _records.Count;

    public bool IsFull { get; private set; }

    public long Add(FeedBatch batch, long first, long last)
    {
        var number = batch.First;
        foreach (var write in batch.Writes)
        {
            var seconds = new MutationReader(write.Span).Created.Milliseconds / 1000;
            foreach (var record in AttachedRecords.Of(write).TakeWhile(_ => number <= last && !IsFull))
            {
                if (number >= first)
                {
                    var change = ItemChange.Read(record);
                    _bytes += change.Size;
                    IsFull = _bytes > IRecordSink.BytesEnough && Count > 0;
                    if (IsFull)
                    {
                        break;
                    }

                    _records.Add((number, seconds, change));
                }

                number++;
            }
        }

        return Math.Max(first, number);
    }

    /// <param name="next">The first number that was not added. The response has no iterator if that is beyond a closed shard's end.</param>
    public DynamoAnswer Answer(long next) => DynamoAnswer.Of(writer =>
    {
        writer.WriteStartArray("Records");
        _records.ForEach(record => Write(writer, record.Number, record.Seconds, record.Change));
        writer.WriteEndArray();
        if (!(next > start.End))
        {
            writer.WriteString("NextShardIterator", (start with { Next = next }).Iterator);
        }
    });

    private void Write(Utf8JsonWriter writer, long number, long seconds, ItemChange change)
    {
        var stream = start.Stream.Definition;
        writer.WriteStartObject();
        writer.WriteString("eventID", $"{stream.Feed.Id.Value:x8}{stream.CreatedAt.ToUnixTimeSeconds():x8}{start.Shard:x2}{number:x14}");
        writer.WriteString("eventName", change.Kind switch { ItemChangeKind.Insert => "INSERT", ItemChangeKind.Modify => "MODIFY", _ => "REMOVE" });
        writer.WriteString("eventVersion", "1.1");
        writer.WriteString("eventSource", "aws:dynamodb");
        writer.WriteString("awsRegion", start.Region);
        writer.WriteStartObject("dynamodb");
        writer.WriteNumber("ApproximateCreationDateTime", seconds);
        foreach (var (name, item) in (ReadOnlySpan<(string, Item?)>)[("Keys", change.Key), ("NewImage", change.New), ("OldImage", change.Old)])
        {
            if (item is not null)
            {
                writer.WriteItem(name, item);
            }
        }

        writer.WriteString("SequenceNumber", ShardPosition.SequenceOf(number));
        writer.WriteNumber("SizeBytes", change.Size);
        writer.WriteString("StreamViewType", StreamSettings.ViewOf(stream));
        writer.WriteEndObject();
        if (change.Kind == ItemChangeKind.Expire)
        {
            // Consumers tell expiry from a delete by exactly these values.
            writer.WriteStartObject("userIdentity");
            writer.WriteString("PrincipalId", "dynamodb.amazonaws.com");
            writer.WriteString("Type", "Service");
            writer.WriteEndObject();
        }

        writer.WriteEndObject();
    }
}
