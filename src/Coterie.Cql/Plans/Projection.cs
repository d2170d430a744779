using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

internal enum ProjectedKind : byte
{
    PartitionKey,
    Clustering,

    /// <summary>The value of a static or regular column, single-cell or multi-cell.</summary>
    Value,
    WriteTime,
    TimeToLive,
    Token,

    CountOfRows,

    /// <summary>A term that is evaluated for each row.</summary>
    Function,

    /// <summary>The aggregated value of the projected column at index Source.</summary>
    Outcome,

    /// <summary>Null in every row.</summary>
    Null,
}

/// <summary>One column of the result.</summary>
/// <param name="Source">The value's index: a key column's position, a static or regular column's slot, or a function's index.</param>
internal readonly record struct Projected(ProjectedKind Kind, int Source)
{
    /// <summary>The aggregate function applied to the column's values.</summary>
    public AggregateFunction Aggregate { get; init; }

    /// <summary>The type of the values; null if no function needs it.</summary>
    public CqlType? Type { get; init; }

    /// <summary>The value of a column.</summary>
    /// <param name="slotOf">Gives the slot of a static or regular column.</param>
    public static Projected Of(ColumnSchema column, Func<ColumnSchema, int> slotOf) => column.Kind switch
    {
        ColumnKind.PartitionKey => new Projected(ProjectedKind.PartitionKey, column.Position),
        ColumnKind.Clustering => new Projected(ProjectedKind.Clustering, column.Position),
        _ => new Projected(ProjectedKind.Value, slotOf(column)),
    };
}

/// <summary>
/// Maps stored rows to result rows. Each static or regular column that is needed gets one slot, however often it is selected.
/// </summary>
internal sealed class Projection
{
    private readonly short[] _slotOfStatic;
    private readonly short[] _slotOfRegular;

    public Projection(TableSchema table, ImmutableArray<Projected> columns, ImmutableArray<ColumnSchema> slots, ImmutableArray<BoundTerm> functions)
    {
        Table = table;
        Columns = columns;
        Slots = slots;
        Functions = functions;
        _slotOfStatic = SlotsById(slots, ColumnKind.Static);
        _slotOfRegular = SlotsById(slots, ColumnKind.Regular);

        // If the table has dropped columns, all columns must be read to tell whether a row is live.
        ColumnsToRead = table.Dropped.IsEmpty
            && table.Statics.Concat(table.Regulars).Any(column => column.Type.IsOftenLarge && !slots.Contains(column))
            ? [.. slots.Select(static column => column.Id).Distinct().OrderBy(static id => id.Value)]
            : null;
        NeedsClustering = columns.Any(static column => column.Kind == ProjectedKind.Clustering);
    }

    /// <summary>A projection of these columns, without functions.</summary>
    /// <param name="hidden">Columns that are shown as null regardless of their values.</param>
    public static Projection Of(TableSchema table, ImmutableArray<ColumnSchema> columns, IReadOnlySet<ColumnId>? hidden = null)
    {
        ImmutableArray<ColumnSchema> slots = [.. columns.Where(static c => c.Kind is ColumnKind.Static or ColumnKind.Regular)];
        return new Projection(table, [.. columns.Select(column => hidden?.Contains(column.Id) == true && !column.IsKey
            ? new Projected(ProjectedKind.Null, 0)
            : Projected.Of(column, of => slots.IndexOf(of)))], slots, []);
    }

    /// <summary>A copy that also reads these columns for filtering or sorting, without adding them to the result.</summary>
    public Projection With(ImmutableArray<ColumnSchema> compared) => compared.IsEmpty
        ? this
        : new Projection(Table, Columns, [.. Slots.Union(compared.Where(static column => column.Kind is ColumnKind.Static or ColumnKind.Regular))], Functions)
        {
            Outcome = Outcome,
            Groups = Groups,
            NeedsClustering = NeedsClustering || compared.Any(static column => column.Kind == ColumnKind.Clustering),
        };

    public TableSchema Table { get; }

    public ImmutableArray<Projected> Columns { get; }

    public ImmutableArray<ColumnSchema> Slots { get; }

    public ImmutableArray<BoundTerm> Functions { get; }

    /// <summary>The columns to read. Null means all columns, and is used if no unneeded column can be large, or if the table has dropped columns.</summary>
    public IReadOnlyList<ColumnId>? ColumnsToRead { get; }

    public bool NeedsClustering { get; init; }

    /// <summary>The result columns as terms over the aggregated values; empty if those values are returned unchanged.</summary>
    public ImmutableArray<BoundTerm> Outcome { get; init; } = [];

    /// <summary>The GROUP BY values. Consecutive rows in which they are equal form one group.</summary>
    public ImmutableArray<Projected> Groups { get; init; } = [];

    public bool NeedsStatic => _slotOfStatic.Length > 0;

    public bool IsAggregate => Columns.Any(static column => column.Kind == ProjectedKind.CountOfRows || column.Aggregate != AggregateFunction.None);

    /// <summary>The location of a column's value. The column must be part of the projection.</summary>
    public Projected Of(ColumnSchema column) => Projected.Of(column, of => SlotOf(of.Kind == ColumnKind.Static, of.Id));

    /// <summary>The column's slot; −1 if the column is not needed.</summary>
    public int SlotOf(bool isStatic, ColumnId column)
    {
        var slots = isStatic ? _slotOfStatic : _slotOfRegular;
        return column.Value < slots.Length ? slots[column.Value] : -1;
    }

    private static short[] SlotsById(ImmutableArray<ColumnSchema> slots, ColumnKind kind)
    {
        var byId = new short[slots.Where(s => s.Kind == kind).Select(s => s.Id.Value + 1).DefaultIfEmpty(0).Max()];
        Array.Fill(byId, (short)-1);
        for (var i = 0; i < slots.Length; i++)
        {
            if (slots[i].Kind == kind)
            {
                byId[slots[i].Id.Value] = (short)i;
            }
        }

        return byId;
    }
}
