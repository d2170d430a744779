using System.Buffers;
using System.Collections.Frozen;
using System.Collections.Immutable;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Builds the result of a conditional write that was not applied: the rows that its conditions test.</summary>
/// <remarks>
/// As in Cassandra, columns that the write does not need are shown as null: static columns unless one is written or they are in a
/// condition, and regular columns if the write names no row. Leader-based keyspaces show all values, in the order of the conditions.
/// </remarks>
internal sealed class Refusal
{
    private readonly TableSchema _table;
    private readonly long _nowSeconds;
    private readonly ImmutableArray<ColumnSchema> _columns;
    private readonly FrozenSet<ColumnId> _hidden = FrozenSet<ColumnId>.Empty;

    /// <param name="plans">The statements, all on one table.</param>
    /// <param name="isBatch">If true, result rows start with the primary key, because a batch may test several rows.</param>
    public Refusal(IReadOnlyList<KeyedPlan> plans, bool isBatch, bool isLeaderBased, long nowSeconds)
    {
        _table = plans[0].Table;
        _nowSeconds = nowSeconds;
        var compared = plans.SelectMany(plan => Compared(plan.Condition, isLeaderBased)).Distinct().ToImmutableArray();
        _columns = plans.Any(static plan => plan.Condition is ExistenceCondition) ? [.. _table.Columns]
            : isBatch ? [.. _table.PartitionKey, .. _table.Clustering, .. compared]
            : compared;
        if (!isLeaderBased)
        {
            var showsStatic = plans.Any(static plan => plan is { IsConditional: true, WritesStatic: true });
            var showsRows = plans.Any(static plan => plan.NamesRows);
            _hidden = _table.Columns.Except(compared)
                .Where(column => column.Kind switch { ColumnKind.Static => !showsStatic, ColumnKind.Regular => !showsRows, _ => false })
                .Select(static column => column.Id).ToFrozenSet();
        }
    }

    public IEnumerable<ResultColumn> Columns => _columns.Select(column => new ResultColumn(_table.Keyspace, _table.Name, column.Name, column.Type));

    /// <summary>Appends the existing rows, each prefixed with [applied] = false. Returns the row count.</summary>
    public int Show(PartitionRows partition, IBufferWriter<byte> destination) =>
        new Projector(Projection.Of(_table, _columns, _hidden), HasStatic(partition.Static), _nowSeconds).Project(partition, int.MaxValue, destination);

    private static IEnumerable<ColumnSchema> Compared(RowCondition? condition, bool isLeaderBased) =>
        condition is null ? [] : isLeaderBased ? condition.Columns : condition.Columns.OrderBy(static column => column.Kind == ColumnKind.Static);

    /// <summary>Whether any visible static column has a value. If so, the static columns are shown even if there is no row.</summary>
    private bool HasStatic(ReadOnlyMemory<byte> row)
    {
        ImmutableArray<ColumnSchema> statics = [.. _table.Statics.Where(column => !_hidden.Contains(column.Id))];
        var slots = new RowSlots(Projection.Of(_table, statics), isStatic: true, _nowSeconds);
        slots.Read(row);
        return Enumerable.Range(0, statics.Length).Any(slot => slots.TryGetTimestamp(slot, out _));
    }

    private sealed class Projector(Projection projection, bool staticAlone, long nowSeconds) : RowProjector(projection, staticAlone, onePerPartition: false, nowSeconds)
    {
        private static readonly byte[] NotApplied = [0];

        private protected override bool TryWriteRow(PartitionRows partition, ReadOnlyMemory<byte> row, IBufferWriter<byte> destination)
        {
            Wire.WriteBytes(destination, NotApplied);
            return base.TryWriteRow(partition, row, destination);
        }
    }
}
