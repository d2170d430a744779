using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;

namespace Coterie.Cql.Plans;

/// <summary>
/// INSERT, UPDATE, and DELETE of columns: writes cells of one row, or of several with IN. INSERT also writes the row marker, unless it
/// names only static columns. Static columns go into the partition's static row.
/// </summary>
internal sealed class RowWritePlan : KeyedPlan
{
    /// <summary>The writes to static columns, sorted by column id as the row encoding requires.</summary>
    public required ImmutableArray<ColumnWrite> StaticWrites { get; init; }

    public required ImmutableArray<ColumnWrite> RegularWrites { get; init; }

    public required bool WritesMarker { get; init; }

    /// <summary>True for DELETE of columns, which addresses existing rows; INSERT and UPDATE create the row that they name.</summary>
    public bool IsDeletion { get; init; }

    public override bool WritesStatic => !StaticWrites.IsEmpty;

    private bool IsOfOneRow => Partitions.IsSingle && Rows is null or { IsSingleRow: true };

    private bool ReadsStatic => StaticWrites.Any(static write => write.NeedsPrior);

    private bool ReadsRows => FindsSpellings || RegularWrites.Any(static write => write.NeedsPrior);

    /// <summary>Whether equal keys in other encodings (1.0, 1.00) are included. A conditional delete uses only the exact key.</summary>
    private bool FindsSpellings => IsDeletion && Condition is null && Rows is { HasSpellings: true };

    public override IReadOnlyList<ReadCommand> PriorReads(BoundValues values, long nowSeconds)
    {
        if (!ReadsStatic && !ReadsRows)
        {
            return [];
        }

        CheckCount(values);
        var context = new TermContext(values);
        IReadOnlyList<RowSlice> slices = !ReadsRows ? []
            : FindsSpellings ? Rows!.SlicesToRead(context)
            : Rows!.RowKeys(context).ConvertAll(static key => RowSlice.Of(key));
        return PartitionKeys(context).ConvertAll(key => PartitionRead.Of(Table, key, slices, nowSeconds, reversed: false, ReadsStatic, int.MaxValue, int.MaxValue));
    }

    private protected override void AppendPartition(
        MutationSet mutations, ReadOnlySpan<byte> partitionKey, in TermContext context, in CellStamp cells, PartitionRows? prior)
    {
        if (!StaticWrites.IsEmpty)
        {
            AppendRow(mutations, partitionKey, EntryKey.Static, StaticWrites, false, context, cells, prior is null ? default : prior.Static.Span);
        }

        if (Rows is null)
        {
            return;
        }

        if (FindsSpellings)
        {
            AppendSpellings(mutations, partitionKey, context, cells, prior);
            return;
        }

        if (Rows.IsSingleRow)
        {
            mutations.EntryKeyBuffer.ResetWrittenCount();
            Rows.WriteRowKey(context, mutations.EntryKeyBuffer);
            AppendRegular(mutations, partitionKey, mutations.EntryKeyBuffer.WrittenSpan, context, cells, prior);
            return;
        }

        foreach (var entryKey in Rows.RowKeys(context))
        {
            AppendRegular(mutations, partitionKey, entryKey, context, cells, prior);
        }
    }

    /// <summary>Writes to the existing rows whose keys are other spellings of the named keys. Also writes to the named keys themselves, since those rows may
    /// have been created after the prior read.</summary>
    private void AppendSpellings(MutationSet mutations, ReadOnlySpan<byte> partitionKey, in TermContext context, in CellStamp cells, PartitionRows? prior)
    {
        var named = Rows!.RowKeys(context);
        var check = Rows.Check(context);
        for (var i = 0; i < (prior?.Rows.Count ?? 0); i++)
        {
            var key = prior!.Rows[i].EntryKey;
            if (check.Includes(key.Span) && named.BinarySearch(key.ToArray(), ByteOrder.Instance) < 0)
            {
                AppendRegular(mutations, partitionKey, key.Span, context, cells, prior);
            }
        }

        foreach (var entryKey in named)
        {
            AppendRegular(mutations, partitionKey, entryKey, context, cells, prior);
        }
    }

    private void AppendRegular(
        MutationSet mutations, ReadOnlySpan<byte> partitionKey, ReadOnlySpan<byte> entryKey, in TermContext context, in CellStamp cells,
        PartitionRows? prior) =>
        AppendRow(mutations, partitionKey, entryKey, RegularWrites, WritesMarker, context, cells, prior is null ? default : PriorRow(prior, entryKey));

    private static ReadOnlySpan<byte> PriorRow(PartitionRows prior, ReadOnlySpan<byte> entryKey)
    {
        var (low, high) = (0, prior.Rows.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var order = entryKey.SequenceCompareTo(prior.Rows[middle].EntryKey.Span);
            if (order == 0)
            {
                return prior.Rows[middle].Row.Span;
            }

            (low, high) = order < 0 ? (low, middle - 1) : (middle + 1, high);
        }

        return default;
    }

    private void AppendRow(
        MutationSet mutations, ReadOnlySpan<byte> partitionKey, ReadOnlySpan<byte> entryKey, ImmutableArray<ColumnWrite> writes, bool withMarker,
        in TermContext context, in CellStamp cells, ReadOnlySpan<byte> prior)
    {
        mutations.RowBuffer.ResetWrittenCount();
        var rowContext = new RowWriteContext { Execution = context with { IsForEachRow = !IsOfOneRow }, Stamp = cells, Mutations = mutations, Prior = prior };
        var row = new RowWriter(mutations.RowBuffer);
        if (withMarker)
        {
            row.Marker(cells.Live([]));
        }

        foreach (var write in writes)
        {
            write.Append(ref row, rowContext);
        }

        // If every value was unset, the row is not written.
        if (!row.IsEmpty)
        {
            row.Finish();
            mutations.Add(this, partitionKey, cells.Created, entryKey, mutations.RowBuffer.WrittenSpan, isIncrement: Table.IsCounter && !IsDeletion);
        }
    }
}
