using System.Buffers;
using Coterie.Model.Items;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Tables;

/// <summary>The storage key of an item's row or of an index entry's row.</summary>
public sealed class RowKey : IEquatable<RowKey>
{
    public RowKey(TableSchema table, ReadOnlyMemory<byte> partition, ReadOnlyMemory<byte> entry) =>
        (Table, Partition, Entry, Token) = (table, partition, entry, Partitioner.TokenOf(partition.Span));

    /// <summary>A comparer that treats rows of the same partition as equal.</summary>
    public static IEqualityComparer<RowKey> ByPartition { get; } = EqualityComparer<RowKey>.Create(static (left, right) => left!.IsInPartitionOf(right!), static row => row.Token.GetHashCode());

    public TableSchema Table { get; }

    public ReadOnlyMemory<byte> Partition { get; }

    public ReadOnlyMemory<byte> Entry { get; }

    public Token Token { get; }

    internal RowSlice Slice => new(Entry, (byte[])[.. Entry.Span, 0x00]);

    internal ResumePoint After => new(Token, Partition, Entry);

    /// <summary>Returns the partition key of the rows whose partition key columns have these values.</summary>
    internal static ReadOnlyMemory<byte> PartitionOf(ReadOnlySpan<ReadOnlyMemory<byte>> values)
    {
        if (values is [var only])
        {
            return only;
        }

        var key = new ArrayBufferWriter<byte>();
        foreach (var value in values)
        {
            CompositeKey.WritePart(key, value.Span);
        }

        return key.WrittenSpan.ToArray();
    }

    /// <summary>Returns the entry key prefix of the rows whose leading clustering columns have these values.</summary>
    internal static byte[] EntryOf(TableSchema table, params ReadOnlySpan<ReadOnlyMemory<byte>> clustering)
    {
        var key = new ArrayBufferWriter<byte>(32);
        EntryKey.BeginRow(key);
        for (var i = 0; i < clustering.Length; i++)
        {
            EntryKey.WriteClustering(table.Clustering[i], clustering[i].Span, key);
        }

        return key.WrittenSpan.ToArray();
    }

    /// <summary>Returns the whole partition key, then the value of each clustering column.</summary>
    internal ReadOnlyMemory<byte>[] Columns()
    {
        var columns = new ReadOnlyMemory<byte>[1 + Table.Clustering.Length];
        columns[0] = Partition;
        var rest = Entry.Span[1..];
        for (var i = 0; i < Table.Clustering.Length; i++)
        {
            var value = new ArrayBufferWriter<byte>(rest.Length);
            rest = rest[EntryKey.ReadClustering(Table.Clustering[i], rest, value)..];
            columns[i + 1] = value.WrittenMemory;
        }

        return columns;
    }

    public bool IsInPartitionOf(RowKey other) => Table.StorageId == other.Table.StorageId && Partition.Span.SequenceEqual(other.Partition.Span);

    public bool Equals(RowKey? other) => other is not null && IsInPartitionOf(other) && Entry.Span.SequenceEqual(other.Entry.Span);

    public override bool Equals(object? obj) => Equals(obj as RowKey);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.Add(Token);
        hash.AddBytes(Entry.Span);
        return hash.ToHashCode();
    }
}

/// <summary>The key of an item: its attributes, and its row.</summary>
public sealed record ItemKey(Item Attributes, RowKey Row)
{
    public bool Equals(ItemKey? other) => Row.Equals(other?.Row);

    public override int GetHashCode() => Row.GetHashCode();
}
