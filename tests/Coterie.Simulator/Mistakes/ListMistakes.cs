using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes about the position of elements appended to a list.</summary>
public static class ListMistakes
{
    /// <summary>The size of the request prefix: the Raft group id and the write's deduplication header.</summary>
    private const int HeadBytes = sizeof(ulong) + RetryableWrite.Bytes;

    /// <summary>The first byte of an element key whose position a leader has assigned.</summary>
    private const byte AppendedByLeader = 0x81;

    /// <summary>The leader keeps the positions that the coordinator's clock gave new elements.</summary>
    public static FrameTampering CoordinatorsPlaces() => new(static (verb, header, body) =>
        verb == Verb.LeaderWriteOnce && header.Kind == PeerFrameKind.Request ? (header, [.. body.AsSpan(0, HeadBytes), .. Placed(body.AsSpan(HeadBytes))]) : (header, body));

    private static ReadOnlySpan<byte> Placed(ReadOnlySpan<byte> mutation)
    {
        var reader = new MutationReader(mutation);
        var changed = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(changed, reader.Table, reader.Token, reader.Created, reader.PartitionKey);
        while (reader.MoveNext())
        {
            writer.Entry(reader.EntryKey, PlacedRow(reader.Row));
        }

        writer.Finish();
        return changed.WrittenSpan;
    }

    private static ReadOnlySpan<byte> PlacedRow(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        var changed = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(changed);
        while (reader.MoveNext())
        {
            if (reader.Part == RowPart.Collection)
            {
                writer.BeginCollection(reader.Column, reader.CollectionDeletion);
            }
            else
            {
                writer.Element(ListElementKey.IsNewlyAppended(reader.ElementKey) ? [AppendedByLeader, .. reader.ElementKey[1..]] : reader.ElementKey, reader.Cell);
            }
        }

        writer.Finish();
        return changed.WrittenSpan;
    }
}
