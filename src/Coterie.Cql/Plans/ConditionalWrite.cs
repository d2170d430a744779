using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>
/// Modifications of one partition that are written together if the conditions of all hold, and else not at all: one statement with IF, or a batch in which
/// at least one has it. For one execution. Says what must be read, decides on what was found, and shows it to the client if nothing was written.
/// </summary>
/// <remarks>The rows may be decided on several times, as they change; what is decided last counts.</remarks>
public sealed class ConditionalWrite
{
    public const string AppliedColumn = "[applied]";

    private readonly IReadOnlyList<Part> _parts;
    private readonly ConditionRow _row;

    private readonly long _nowSeconds;

    /// <summary>Made for those that are refused.</summary>
    private readonly Lazy<Refusal> _refusal;

    /// <param name="statements">At least one of them conditional; each with its values, which stay as they are meanwhile.</param>
    /// <param name="isBatch">Then what is shown begins with the key: it may be of several rows.</param>
    /// <param name="isLeaderBased">Such keyspaces had conditions first, and programs know them so: a refusal shows all that is there, and conditions of one row need not be of one kind.</param>
    /// <param name="nowSeconds">The request's own time, by which the rows that it looks at expire; null: <paramref name="now"/>.</param>
    /// <exception cref="CqlInvalidException">They are of several tables or partitions, or a bound value is wrong.</exception>
    public ConditionalWrite(IReadOnlyList<(ModificationPlan Plan, BoundValues Values)> statements, bool isBatch, FormationTime now, bool isLeaderBased = false, int? nowSeconds = null)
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
        ShownBeside = _parts.All(static part => part.EntryKey.Length == 0)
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

    /// <summary>When it is executed: decides which cells have expired.</summary>
    public FormationTime Now { get; }

    /// <summary>The rows that must be read to decide.</summary>
    public ReadCommand Read { get; }

    /// <summary>
    /// What must also be read to show the client what is there: where no condition is about a row, the partition's first one, as in Cassandra; else null.
    /// Nothing is decided by it.
    /// </summary>
    public ReadCommand? ShownBeside { get; }

    /// <summary>Whether it is to be written only where nothing is, and can be decided on without anything having been read.</summary>
    public bool ExpectsNothing { get; }

    /// <summary>What the client is told if it was not applied and there are rows: whether it was, and what is there.</summary>
    public ImmutableArray<ResultColumn> Columns => [AppliedOf(Table), .. _refusal.Value.Columns];

    /// <summary>The one column that there always is.</summary>
    public static ResultColumn AppliedOf(TableSchema table) => new(table.Keyspace, table.Name, AppliedColumn, NativeType.Boolean);

    /// <summary>If all conditions hold, adds what is to be written, which may be nothing; else false.</summary>
    /// <param name="rows">What <see cref="Read"/> found.</param>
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

    /// <summary>Appends the rows of an answer that says that nothing was written, in the order of <see cref="Columns"/>. Returns how many.</summary>
    /// <param name="decidedOn">What <see cref="Read"/> found.</param>
    /// <param name="beside">What <see cref="ShownBeside"/> found, if it was to be read.</param>
    public int ShowRefusal(IReadOnlyList<PartitionRows> decidedOn, IReadOnlyList<PartitionRows> beside, IBufferWriter<byte> destination)
    {
        var partition = decidedOn.Count > 0 ? decidedOn[0] : null;
        var shown = ShownBeside is null ? partition : beside.Count > 0 ? beside[0] : partition;
        return shown is null ? 0 : _refusal.Value.Show(
            new PartitionRows
            {
                Token = Read.Token,
                PartitionKey = shown.PartitionKey,
                Static = partition?.Static ?? default,
                Rows = ShownBeside is null ? [.. shown.Rows.Where(IsCompared)] : shown.Rows,
            },
            destination);
    }

    /// <summary>Others have been read for what the statements do.</summary>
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

    /// <summary>The rows of conditions, and those that a statement must read to know what it writes; each once, in order.</summary>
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

    /// <param name="EntryKey">Of the row that the condition is about; empty: the static row, or there is no condition.</param>
    private sealed record Part(KeyedPlan Plan, BoundValues Values, byte[] PartitionKey, byte[] EntryKey);
}
