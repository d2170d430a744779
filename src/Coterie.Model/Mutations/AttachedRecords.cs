using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Mutations;

/// <summary>
/// Records that a coordinator attaches to a marked mutation. The feed numbers these instead of the mutation's entries, and a mutation with
/// none gets no pending row. Format: docs/formats.md.
/// </summary>
public static class AttachedRecords
{
    /// <summary>Copies a mutation, adding a mark and the records.</summary>
    public static ReadOnlyMemory<byte> Attach(ReadOnlySpan<byte> mutation, FeedMark mark, IReadOnlyCollection<byte[]> records)
    {
        var attached = new ArrayBufferWriter<byte>(8 + records.Sum(static record => record.Length + 4));
        attached.WriteVariable((uint)records.Count);
        foreach (var record in records)
        {
            attached.WriteBlock(record);
        }

        var marked = new ArrayBufferWriter<byte>(mutation.Length + attached.WrittenCount + 32);
        var source = new MutationReader(mutation);
        var writer = new MutationWriter(marked, source.Table, source.Token, source.Created, source.PartitionKey, mark, attached.WrittenSpan);
        while (source.MoveNext())
        {
            writer.Entry(source.EntryKey, source.Row);
        }

        writer.Finish();
        return marked.WrittenMemory;
    }

    /// <summary>The number of records; null if the mutation's entries are its records.</summary>
    /// <exception cref="MalformedDataException">The count is not valid.</exception>
    public static int? CountOf(in MutationReader mutation) =>
        mutation.Attached.IsEmpty ? null : new ByteReader(mutation.Attached).ReadCount(mutation.Attached.Length, "attached records");

    /// <exception cref="MalformedDataException">The mutation has no valid records.</exception>
    public static ReadOnlyMemory<byte>[] Of(ReadOnlyMemory<byte> mutation)
    {
        var attached = new MutationReader(mutation.Span).Attached;
        mutation.Span.Overlaps(attached, out var start);
        var reader = new ByteReader(attached);
        var records = new ReadOnlyMemory<byte>[reader.ReadCount(attached.Length, "attached records")];
        for (var i = 0; i < records.Length; i++)
        {
            var length = reader.ReadBlock(reader.Remaining, "attached record").Length;
            records[i] = mutation.Slice(start + reader.Position - length, length);
        }

        return records;
    }
}
