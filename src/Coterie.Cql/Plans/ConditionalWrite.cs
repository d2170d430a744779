using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>
/// One execution of a conditional write: a statement with IF, or a single-partition batch that contains one. Its modifications are written
/// only if all conditions hold. It provides the read, evaluates the conditions, and builds the result if they fail.
/// </summary>
/// <remarks>The conditions may be evaluated several times as the rows change; the last evaluation counts.</remarks>
public sealed class ConditionalWrite
{
    public const string AppliedColumn = "[applied]";

    private readonly IReadOnlyList<Part> _parts;
    private readonly ConditionRow _row;

    private readonly long _nowSeconds;

    /// <summary>Builds the "not applied" result. Created only when a write is rejected.</summary>
    private readonly Lazy<Refusal> _refusal;

    /// <param name="statements">The statements, at least one conditional, with values that must not change during the execution.</param>
    /// <param name="isBatch">If true, result rows start with the primary key, because a batch may test several rows.</param>
    /// <param name="isLeaderBased">
    /// Keeps the behaviour that clients of leader-based keyspaces rely on: a "not applied" result hides no values, and one row's conditions
    /// may be of mixed kinds.
    /// </param>
    /// <param name="nowSeconds">The request's own time for deciding which cells have expired; null to use <paramref name="now"/>.</param>
    /// <exception cref="CqlInvalidException">The statements span several tables or partitions, or a bound value is invalid.</exception>
    public ConditionalWrite(IReadOnlyList<(ModificationPlan Plan, BoundValues Values)> statements, bool isBatch, CreationTime now, bool isLeaderBased = false, int? nowSeconds = null)
    {
        Check.Request(statements.Any(static one => one.Plan.IsConditional));
        Table = statements[0].Plan.Table;
        Now = now;
        _nowSeconds = nowSeconds ?? (now.Milliseconds / 1000);
        _parts = [.. statements.Select(one => PartOf((KeyedPlan)one.Plan, one.Values))];
        var key = _parts[0].PartitionKey;
        foreach (var part in _parts)
        {
            if (part.Plan.Table.StorageId != Table.StorageId)
            {
                throw new CqlInvalidException("Batch with conditions cannot span multiple tables");
            }

            if (!part.PartitionKey.AsSpan().SequenceEqual(key))
            {
                throw new CqlInvalidException("Batch with conditions cannot span multiple partitions");
            }
        }

        Read = PartitionRead.Of(
            Table, key, Slices(), _nowSeconds, reversed: false, withStatic: !Table.Statics.IsEmpty, int.MaxValue, int.MaxValue);
        ReadForResult = _parts.All(static part => part.EntryKey.Length == 0)
            ? PartitionRead.Of(Table, key, [RowSlice.All], Read.NowSeconds, reversed: false, withStatic: false, int.MaxValue, partitionLimit: 1)
            : null;
        if (!isLeaderBased)
        {
            ConditionKinds.Check(_parts.Select(static part => (part.Plan.Condition, part.EntryKey)));
        }

        _row = new ConditionRow(Table, _parts.SelectMany(static part => part.Plan.Condition?.Columns ?? []).Distinct(), Read.NowSeconds);
        _refusal = new Lazy<Refusal>(() => new Refusal([.. _parts.Select(static part => part.Plan)], isBatch, isLeaderBased, Read.NowSeconds), isThreadSafe: false);
        ExpectsNothing = _parts.All(part => part.Plan.Condition is null or ExistenceCondition { MustExist: false } && part.Plan.PriorReads(part.Values, Read.NowSeconds).Count == 0);
    }

    public TableSchema Table { get; }

    /// <summary>The execution time, which decides which cells have expired.</summary>
    public CreationTime Now { get; }

    /// <summary>The read that fetches the rows needed to evaluate the conditions.</summary>
    public ReadCommand Read { get; }

    /// <summary>An extra read of the partition's first row, shown in a "not applied" result as in Cassandra. Null if a condition names a row.</summary>
    public ReadCommand? ReadForResult { get; }

    /// <summary>Whether <see cref="Read"/> covers all that is written or deleted, and so shows its timestamps.</summary>
    public bool ReadsAllThatItWrites => _parts.All(static part => part.EntryKey.Length > 0 || part.Plan is { Rows: null } and not DeletionPlan);

    /// <summary>True if every condition is IF NOT EXISTS and no statement needs a prior read, so that the write can be attempted without reading.</summary>
    public bool ExpectsNothing { get; }

    /// <summary>The result columns if the write was not applied and rows exist: [applied], then the current values.</summary>
    public ImmutableArray<ResultColumn> Columns => [AppliedOf(Table), .. _refusal.Value.Columns];

    /// <summary>The [applied] column, which every result has.</summary>
    public static ResultColumn AppliedOf(TableSchema table) => new(table.Keyspace, table.Name, AppliedColumn, NativeType.Boolean);

    /// <summary>If all conditions hold, adds the mutations (possibly none) and returns true. Otherwise returns false.</summary>
    /// <param name="rows">The result of <see cref="Read"/>.</param>
    public bool TryAppendTo(MutationSet mutations, in StampContext stamp, IReadOnlyList<PartitionRows> rows)
    {
        var partition = rows.Count > 0 ? rows[0] : null;
        var holds = true;
        foreach (var part in _parts)
        {
            if (part.Plan.Condition is { } condition)
            {
                _row.Load(partition, part.EntryKey);
                holds &= condition.Holds(_row, new TermContext(part.Values));
            }
        }

        if (holds)
        {
            foreach (var part in _parts)
            {
                part.Plan.AppendTo(mutations, part.Values, stamp with { IsConditional = true }, rows);
            }
        }

        return holds;
    }

    /// <summary>Writes the rows of a "not applied" result, in the order of <see cref="Columns"/>. Returns the row count.</summary>
    /// <param name="decidedOn">The result of <see cref="Read"/>.</param>
    /// <param name="beside">The result of <see cref="ReadForResult"/>, if there is such a read.</param>
    public int ShowRefusal(IReadOnlyList<PartitionRows> decidedOn, IReadOnlyList<PartitionRows> beside, IBufferWriter<byte> destination)
    {
        var partition = decidedOn.Count > 0 ? decidedOn[0] : null;
        var shown = ReadForResult is null ? partition : beside.Count > 0 ? beside[0] : partition;
        return shown is null ? 0 : _refusal.Value.Show(
            new PartitionRows
            {
                Token = Read.Token,
                PartitionKey = shown.PartitionKey,
                Static = partition?.Static ?? default,
                Rows = ReadForResult is null ? [.. shown.Rows.Where(IsCompared)] : shown.Rows,
            },
            destination);
    }

    /// <summary>Whether a condition tests this row. Other rows were read only to compute the writes.</summary>
    private bool IsCompared(RowEntry row) => _parts.Any(part => part.Plan.Condition is not null && row.EntryKey.Span.SequenceEqual(part.EntryKey));

    private static Part PartOf(KeyedPlan plan, BoundValues values)
    {
        plan.CheckCount(values);
        var context = new TermContext(values);
        if (!plan.Partitions.IsSingle)
        {
            throw new CqlInvalidException("Batch with conditions cannot span multiple partitions");
        }

        var buffer = new ArrayBufferWriter<byte>();
        plan.Partitions.Write(context, buffer);
        var partitionKey = buffer.WrittenSpan.ToArray();
        buffer.ResetWrittenCount();
        if (plan is { Condition.IsAboutRow: true, Rows: { } rows })
        {
            rows.WriteRowKey(context, buffer);
        }

        return new Part(plan, values, partitionKey, buffer.WrittenSpan.ToArray());
    }

    /// <summary>The sorted, distinct slices to read: the rows that conditions test, and those needed to compute the writes.</summary>
    private List<RowSlice> Slices()
    {
        var slices = new List<RowSlice>();
        foreach (var part in _parts)
        {
            if (part.EntryKey.Length > 0)
            {
                slices.Add(RowSlice.Of(part.EntryKey));
            }

            slices.AddRange(part.Plan.PriorReads(part.Values, _nowSeconds).SelectMany(static read => read.Slices));
        }

        slices = RowSlice.Union(slices);
        return slices.Count <= Limits.ReadSlicesMax ? slices : throw new CqlInvalidException($"Conditions on {slices.Count} rows; at most {Limits.ReadSlicesMax} are supported");
    }

    /// <param name="EntryKey">The key of the row that the condition tests; empty for the static row, or if there is no condition.</param>
    private sealed record Part(KeyedPlan Plan, BoundValues Values, byte[] PartitionKey, byte[] EntryKey);
}
