using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;

namespace Coterie.Cql.Plans;

/// <summary>
/// DELETE of whole rows. Deletes a partition (in its header), single rows (in their entries), or row ranges (one range tombstone each, plus
/// the header flag that marks their presence).
/// </summary>
internal sealed class DeletionPlan : KeyedPlan
{
    private ClusteringFilter Deleted => Rows!;

    /// <summary>Whether equal keys in other encodings (1.0, 1.00) are deleted too. A conditional delete uses only the exact key.</summary>
    private bool FindsSpellings => Condition is null && Deleted.HasSpellings;

    public override IReadOnlyList<ReadCommand> PriorReads(BoundValues values, long nowSeconds)
    {
        if (!FindsSpellings || !Deleted.NeedsScan)
        {
            return [];
        }

        CheckCount(values);
        var context = new TermContext(values);
        var slices = Deleted.OtherSpellings(context);
        return PartitionKeys(context).ConvertAll(key => PartitionRead.Of(Table, key, slices, nowSeconds, reversed: false, withStatic: false, int.MaxValue, int.MaxValue));
    }

    private protected override void AppendPartition(
        MutationSet mutations, ReadOnlySpan<byte> partitionKey, in TermContext context, in CellStamp cells, PartitionRows? prior)
    {
        if (FindsSpellings && Deleted.NeedsScan && prior is not null)
        {
            AppendFound(mutations, partitionKey, Deleted.Check(context), cells, prior);
        }

        if (Deleted.IsEmpty)
        {
            Append(mutations, partitionKey, EntryKey.Header, cells, hasRanges: false, cells.Deletion);
        }
        else if (FindsSpellings && Deleted.EndsInSpelling)
        {
            AppendRanges(mutations, partitionKey, context, cells);
        }
        else if (Deleted.IsSingleRow)
        {
            mutations.EntryKeyBuffer.ResetWrittenCount();
            Deleted.WriteRowKey(context, mutations.EntryKeyBuffer);
            Append(mutations, partitionKey, mutations.EntryKeyBuffer.WrittenSpan, cells, hasRanges: false, cells.Deletion);
        }
        else if (Deleted.IsRows)
        {
            foreach (var entryKey in Deleted.RowKeys(context))
            {
                Append(mutations, partitionKey, entryKey, cells, hasRanges: false, cells.Deletion);
            }
        }
        else
        {
            AppendRanges(mutations, partitionKey, context, cells);
        }
    }

    /// <summary>Deletes the rows that the prior read found under other encodings of equal key values.</summary>
    private void AppendFound(MutationSet mutations, ReadOnlySpan<byte> partitionKey, ClusteringCheck check, in CellStamp cells, PartitionRows prior)
    {
        for (var i = 0; i < prior.Rows.Count; i++)
        {
            if (check.Includes(prior.Rows[i].EntryKey.Span))
            {
                Append(mutations, partitionKey, prior.Rows[i].EntryKey.Span, cells, hasRanges: false, cells.Deletion);
            }
        }
    }

    private void AppendRanges(MutationSet mutations, ReadOnlySpan<byte> partitionKey, in TermContext context, in CellStamp cells)
    {
        var slices = Deleted.Slices(context);
        if (slices.Count == 0)
        {
            return;
        }

        Append(mutations, partitionKey, EntryKey.Header, cells, hasRanges: true, Deletion.None);
        var entryKey = mutations.EntryKeyBuffer;
        foreach (var slice in slices)
        {
            entryKey.ResetWrittenCount();
            EntryKey.WriteRangeTombstone(slice.Start.Span, slice.End.Span, entryKey);
            Append(mutations, partitionKey, entryKey.WrittenSpan, cells, hasRanges: false, cells.Deletion);
        }
    }

    private void Append(
        MutationSet mutations, ReadOnlySpan<byte> partitionKey, ReadOnlySpan<byte> entryKey, in CellStamp cells, bool hasRanges, Deletion deletion)
    {
        mutations.RowBuffer.ResetWrittenCount();
        var row = new RowWriter(mutations.RowBuffer);
        if (hasRanges)
        {
            row.HasRanges();
        }

        if (!deletion.IsNone)
        {
            row.RowDeletion(deletion);
        }

        row.Finish();
        mutations.Add(this, partitionKey, cells.Created, entryKey, mutations.RowBuffer.WrittenSpan);
    }
}
