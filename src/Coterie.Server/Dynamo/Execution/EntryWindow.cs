using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Reads;

namespace Coterie.Server.Dynamo.Execution;

/// <summary>The range of a local index covered by one read of its entries. Items that have moved within the range since that read are sorted into their current
/// position.</summary>
/// <param name="after">The window starts after this point. Null if it starts where <paramref name="read"/> does.</param>
/// <param name="last">The window's last entry. Null if it ends where <paramref name="read"/> does.</param>
internal sealed class EntryWindow(DynamoIndex index, ReadCommand read, ResumePoint? after, RowKey? last)
{
    /// <param name="items">The items, in partition order.</param>
    public IEnumerable<(ItemKey Key, Item Item)> Arrange(IEnumerable<(ItemKey Key, Item Item)> items) => items.Where(one => Has(one.Item))
        .GroupBy(static one => one.Key.Row, RowKey.ByPartition)
        .SelectMany(partition => partition.OrderBy(one => FirstOf(one.Item)!.Entry, Comparer<ReadOnlyMemory<byte>>.Create(Compare)));

    private bool Has(Item item) => FirstOf(item) is { } first
        && read.Slices.Any(slice => first.Entry.Span.SequenceCompareTo(slice.Start.Span) >= 0 && first.Entry.Span.SequenceCompareTo(slice.End.Span) < 0)
        && (after is not { } start || !start.PartitionKey.Span.SequenceEqual(first.Partition.Span) || Compare(LastOf(item)!.Entry, start.EntryKey) > 0)
        && (last is null || !last.IsInPartitionOf(first) || Compare(first.Entry, last.Entry) <= 0);

    /// <summary>Returns the first key, in read order, that the item's index entry can have. The possible keys differ only in their basis timestamp.</summary>
    private RowKey? FirstOf(Item item) => index.EntryOf(item, read.Reversed ? long.MaxValue : long.MinValue);

    private RowKey? LastOf(Item item) => index.EntryOf(item, read.Reversed ? long.MinValue : long.MaxValue);

    private int Compare(ReadOnlyMemory<byte> left, ReadOnlyMemory<byte> right) => read.Reversed ? right.Span.SequenceCompareTo(left.Span) : left.Span.SequenceCompareTo(right.Span);
}
