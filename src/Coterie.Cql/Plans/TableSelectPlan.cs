using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>SELECT bound to one table: which partitions, which rows of them, and how they become result rows.</summary>
internal sealed class TableSelectPlan : SelectPlan
{
    private static readonly RowSlice[] WholePartition = [RowSlice.All];
    private static readonly RowSlice[] OnlyRow = [RowSlice.Of(RowSlice.All.Start)];

    /// <summary>The partitions to read; null to read all within <see cref="Tokens"/>.</summary>
    public required PartitionKeys? Partitions { get; init; }

    /// <summary>The token range to read. It also restricts partitions that are named explicitly.</summary>
    public required TokenFilter Tokens { get; init; }

    public required ClusteringFilter Rows { get; init; }

    public required Projection Projection { get; init; }

    /// <summary>The restrictions that the primary key cannot serve.</summary>
    public required ImmutableArray<ColumnFilter> Filters { get; init; }

    /// <summary>True if all members support row filters, so that filtering can be pushed down to the replicas.</summary>
    public required bool ReplicasFilter { get; init; }

    public required bool Reversed { get; init; }

    public required bool Distinct { get; init; }

    public required BoundTerm? PartitionLimitTerm { get; init; }

    public required BoundTerm? LimitTerm { get; init; }

    /// <summary>The ORDER BY columns if several partitions are read; otherwise empty.</summary>
    public required ImmutableArray<(ColumnSchema Column, bool Descending)> Order { get; init; }

    public override bool IsOrdered => !Order.IsEmpty && (!IsFolded || IsGrouped);

    public override bool IsGrouped => !Projection.Groups.IsEmpty;

    public override bool IsAggregate => IsFolded || IsOrdered;

    /// <summary>True if the result consists of aggregates or groups, so that limits do not apply to the rows read.</summary>
    private bool IsFolded => Projection.IsAggregate || !Projection.Groups.IsEmpty;

    private bool StaticAlone => Rows.IsEmpty;

    private bool WithStatic => Projection.NeedsStatic || (StaticAlone && !Table.Statics.IsEmpty);

    public override IReadOnlyList<ReadCommand> Reads(BoundValues values, long nowSeconds, bool mergesReplicas = false)
    {
        CheckCount(values);
        var context = new TermContext(values);
        var limit = IsAggregate || !Filters.IsEmpty ? int.MaxValue : Evaluate(LimitTerm, context);
        if (Partitions is null)
        {
            return ReadTokens(context, nowSeconds, limit, mergesReplicas);
        }

        if (Tokens.IsAll && Partitions.IsSingle && Rows is { IsSingleRow: true, HasSpellings: false })
        {
            return ReadOneRow(context, nowSeconds, limit) is { } one ? [one] : [];
        }

        return ReadPartitions(context, nowSeconds, limit);
    }

    public override int Limit(BoundValues values)
    {
        CheckCount(values);
        return IsFolded && !IsGrouped ? int.MaxValue : Evaluate(LimitTerm, new TermContext(values));
    }

    public override int PartitionLimit(BoundValues values) => IsFolded ? int.MaxValue : Distinct ? 1 : Evaluate(PartitionLimitTerm, new TermContext(values));

    public override IRowProjector CreateProjector(BoundValues values, long nowSeconds)
    {
        CheckCount(values);
        var context = new TermContext(values);
        var check = Rows.NeedsScan ? Rows.Check(context) : null;
        var filters = Filters.IsEmpty ? [] : new BoundFilter[Filters.Length];
        for (var i = 0; i < filters.Length; i++)
        {
            filters[i] = Filters[i].Bind(Projection, context);
        }

        var limit = Evaluate(LimitTerm, context);
        var order = IsOrdered ? new RowOrder(Projection, Order, limit) : null;
        return IsFolded ? new AggregateProjector(Projection, StaticAlone, Distinct, nowSeconds, Evaluate(PartitionLimitTerm, context), order) { Check = check, Filters = filters, Bound = values }
            : order is not null ? new OrderedProjector(Projection, StaticAlone, nowSeconds, order) { Check = check, Filters = filters, Bound = values }
            : new RowProjector(Projection, StaticAlone, Distinct, nowSeconds) { Check = check, Filters = filters, Bound = values };
    }

    /// <summary>The fast path for a single-row read: one buffer holds the partition key and both slice bounds. The row limit is capped at two, which one row
    /// never reaches and which is below the page size, so that paging need not copy the command to lower the limit.</summary>
    /// <returns>Null if the key is too long to be stored.</returns>
    private ReadCommand? ReadOneRow(in TermContext context, long nowSeconds, int limit)
    {
        var buffer = new ArrayBufferWriter<byte>(64);
        Partitions!.Write(context, buffer);
        var rowStart = buffer.WrittenCount;
        Rows.WriteRowKey(context, buffer);
        var rowLength = buffer.WrittenCount - rowStart;
        buffer.Write([0x00]);
        var bytes = buffer.WrittenMemory;
        var slice = new RowSlice(bytes.Slice(rowStart, rowLength), bytes.Slice(rowStart, rowLength + 1));
        var slices = Rows.IsEmpty ? OnlyRow : (IReadOnlyList<RowSlice>)[slice];
        return rowLength >= Limits.EntryKeyBytesMax ? null : PartitionRead.Of(
            Table, bytes[..rowStart], slices, nowSeconds, reversed: false, WithStatic, Math.Min(limit, 2), int.MaxValue,
            Projection.ColumnsToRead);
    }

    private List<ReadCommand> ReadPartitions(in TermContext context, long nowSeconds, int limit)
    {
        var commands = new List<ReadCommand>();
        IReadOnlyList<RowSlice> slices = !Rows.IsEmpty ? Rows.SlicesToRead(context) : Rows.IsRows ? OnlyRow : WholePartition;
        if (slices.Count == 0 || !Tokens.TryEvaluate(context, out var start, out var end))
        {
            return commands;
        }

        foreach (var key in Keys(context))
        {
            if (!Tokens.IsAll && !IsBetween(Partitioner.TokenOf(key), start, end))
            {
                continue;
            }

            commands.Add(PartitionRead.Of(Table, key, slices, nowSeconds, Reversed, WithStatic, limit, RowsOfPartition(context), Projection.ColumnsToRead));
        }

        return commands;
    }

    private static bool IsBetween(Token token, Token start, Token end) => token.CompareTo(start) > 0 && token.CompareTo(end) <= 0;

    private List<byte[]> Keys(in TermContext context)
    {
        if (!Partitions!.IsSingle)
        {
            return Partitions.WriteAll(context);
        }

        var buffer = new ArrayBufferWriter<byte>(64);
        Partitions.Write(context, buffer);
        return [buffer.WrittenSpan.ToArray()];
    }

    private List<ReadCommand> ReadTokens(in TermContext context, long nowSeconds, int limit, bool mergesReplicas)
    {
        if (!Tokens.TryEvaluate(context, out var start, out var end))
        {
            return [];
        }

        var tests = new RowFilters();
        if (ReplicasFilter)
        {
            foreach (var filter in Filters)
            {
                tests.Add(filter.Bind(Projection, context));
            }
        }

        if (tests.AreContradictory)
        {
            return [];
        }

        // A row of an add-wins table is written once, so a replica has all of its cells or none.
        var choices = mergesReplicas && !Table.IsAddWins ? tests.ByOneCell(Table) : [tests.Tests];
        var suffices = tests.Tests.Count > 0 && tests.Suffice && choices[0].Count == tests.Tests.Count;
        var slices = Rows.SlicesToRead(context);
        var (rows, rowsOfPartition) = (suffices && !IsAggregate ? Evaluate(LimitTerm, context) : limit, RowsOfPartition(context));
        return [CommandOf(choices[0], [.. choices.Skip(1).Select(filters => CommandOf(filters, []))])];

        ReadCommand CommandOf(IReadOnlyList<RowFilter> filters, ReadCommand[] alternatives) => new()
        {
            Filters = filters,
            FiltersSuffice = suffices,
            Alternatives = alternatives,
            Table = Table.StorageId,
            NowSeconds = nowSeconds,
            Token = start,
            EndToken = end,
            Slices = slices,
            WithStatic = WithStatic,
            Limit = rows,
            PartitionLimit = rowsOfPartition,
            Columns = Projection.ColumnsToRead,
            DroppedFrom = Table.Dropped.IsEmpty ? null : Table,
        };
    }

    /// <summary>The per-partition row limit for replicas. It is unlimited if rows are filtered. It is also unlimited if the table has dropped columns, because
    /// replicas would count rows whose only cells are in those columns.</summary>
    private int RowsOfPartition(in TermContext context) => !Table.Dropped.IsEmpty && !(Distinct && IsFolded) ? int.MaxValue
        : Distinct ? 1
        : IsFolded || !Filters.IsEmpty ? int.MaxValue
        : Math.Min(Evaluate(PartitionLimitTerm, context), IsOrdered ? Evaluate(LimitTerm, context) : int.MaxValue);

    private static int Evaluate(BoundTerm? term, in TermContext context)
    {
        if (term is null)
        {
            return int.MaxValue;
        }

        switch (term.Evaluate(context, out var bytes))
        {
            case ValueState.Unset:
                return int.MaxValue;
            case ValueState.Set when bytes.Length == sizeof(int):
                var limit = BinaryPrimitives.ReadInt32BigEndian(bytes);
                return limit > 0 ? limit : throw new CqlInvalidException("LIMIT must be strictly positive");
            default:
                throw new CqlInvalidException("Invalid null value of LIMIT");
        }
    }
}
