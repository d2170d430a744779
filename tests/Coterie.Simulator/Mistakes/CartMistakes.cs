using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes about add-wins tables.</summary>
public static class CartMistakes
{
    /// <summary>The bytes of an entry key that tell products apart: its kind and the start of the product's name.</summary>
    private const int ProductBytes = 4;

    /// <summary>Removing a line writes a range tombstone over its product, which also covers unseen lines.</summary>
    public static FrameTampering RemovalsAreRanges() => new(static (verb, header, body) =>
        verb == Verb.Mutate && header.Kind == PeerFrameKind.Request ? (header, WithRanges(body)) : (header, body));

    private static byte[] WithRanges(byte[] body)
    {
        var mutation = new MutationReader(body);
        var changed = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(changed, mutation.Table, mutation.Token, mutation.Created, mutation.PartitionKey);
        while (mutation.MoveNext())
        {
            if (new RowReader(mutation.Row).RowDeletion.IsNone)
            {
                writer.Entry(mutation.EntryKey, mutation.Row);
                continue;
            }

            var range = new ArrayBufferWriter<byte>();
            EntryKey.WriteRangeTombstone(mutation.EntryKey[..ProductBytes], [.. mutation.EntryKey[..ProductBytes], 0xFF], range);
            writer.Entry(EntryKey.Header, RowWriter.HeaderWithRanges);
            writer.Entry(range.WrittenSpan, mutation.Row);
        }

        writer.Finish();
        return changed.WrittenSpan.ToArray();
    }
}
