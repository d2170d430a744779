using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>SELECT bound to one table: which partitions, which rows of them, and how they become result rows.</summary>
internal sealed class TableSelectPlan : SelectPlan
{
    /// <summary>Null: all within <see cref="Tokens"/>.</summary>
    public required PartitionKeys? Partitions { get; init; }

    /// <summary>Also of partitions that are named only those within it are read.</summary>
    public required TokenFilter Tokens { get; init; }

    public required ClusteringFilter Rows { get; init; }

    public required Projection Projection { get; init; }

    /// <summary>What the keys do not answer.</summary>
    public required ImmutableArray<ColumnFilter> Filters { get; init; }

    /// <summary>All members know how to look for what is wanted themselves.</summary>
    public required bool ReplicasTest { get; init; }

    public required bool Reversed { get; init; }

    public required bool Distinct { get; init; }

    public required BoundTerm? PartitionLimitTerm { get; init; }

    public required BoundTerm? LimitTerm { get; init; }

    /// <summary>ORDER BY where there are several partitions; else empty.</summary>
    public required ImmutableArray<(ColumnSchema Column, bool Descending)> Order { get; init; }

    public override bool IsOrdered => !Order.IsEmpty && (!IsFolded || IsGrouped);

    public override bool IsGrouped => !Projection.Groups.IsEmpty;

    public override bool IsAggregate => IsFolded || IsOrdered;

    /// <summary>What is returned are no rows, but what becomes of them: limits are not about these.</summary>
    private bool IsFolded => Projection.IsAggregate || !Projection.Groups.IsEmpty;

    private bool StaticAlone => Rows.IsEmpty;

    private bool WithStatic => Projection.NeedsStatic || (StaticAlone && !Table.Statics.IsEmpty);

    public override IReadOnlyList<ReadCommand> Reads(BoundValues values, long nowSeconds)
    {
        CheckCount(values);
        var context = new TermContext(values);
        var limit = IsAggregate || !Filters.IsEmpty ? int.MaxValue : Evaluate(LimitTerm, context);
        if (Partitions is null)
        {
            return ReadTokens(context, nowSeconds, limit);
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
        var check = Rows.MustLook ? Rows.Check(context) : null;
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

    /// <summary>
    /// The commonest read: one buffer holds the partition's key and both bounds of the slice. More than one row cannot come, so a limit of two
    /// ends nothing and is below that of any page: the command need not be copied for one.
    /// </summary>
    /// <returns>Null if the key is too long for any row to have it.</returns>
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
        return rowLength >= Limits.EntryKeyBytesMax ? null : PartitionRead.Of(Table, bytes[..rowStart], [slice], nowSeconds, reversed: false, WithStatic, Math.Min(limit, 2), int.MaxValue, Projection.ColumnsToRead);
    }

    private List<ReadCommand> ReadPartitions(in TermContext context, long nowSeconds, int limit)
    {
        var commands = new List<ReadCommand>();
        var slices = Rows.SlicesToRead(context);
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

    private List<ReadCommand> ReadTokens(in TermContext context, long nowSeconds, int limit)
    {
        if (!Tokens.TryEvaluate(context, out var start, out var end))
        {
            return [];
        }

        var tests = new RowTests();
        if (ReplicasTest)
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

        var suffices = tests.Tests.Count > 0 && tests.Suffice;
        return
        [
            new ReadCommand
            {
                Tests = tests.Tests,
                TestsSuffice = suffices,
                Table = Table.StorageId,
                NowSeconds = nowSeconds,
                Token = start,
                EndToken = end,
                Slices = Rows.SlicesToRead(context),
                WithStatic = WithStatic,
                Limit = suffices && !IsAggregate ? Evaluate(LimitTerm, context) : limit,
                PartitionLimit = RowsOfPartition(context),
                Columns = Projection.ColumnsToRead,
                DroppedFrom = Table.Dropped.IsEmpty ? null : Table,
            },
        ];
    }

    /// <summary>
    /// Rows of each partition that replicas need to send. That cannot be told where rows are filtered, nor where there may be rows of which nothing is left but columns that were dropped: replicas count them.
    /// </summary>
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
