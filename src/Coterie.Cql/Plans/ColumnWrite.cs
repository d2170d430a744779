using Coterie.Model.Rows;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>The context for writing the columns of one row.</summary>
internal readonly ref struct RowWriteContext
{
    public required TermContext Execution { get; init; }

    public required CellStamp Stamp { get; init; }

    public required MutationSet Mutations { get; init; }

    /// <summary>The encoded row from the read before the write; empty if there was no row or no read.</summary>
    public ReadOnlySpan<byte> Prior { get; init; }
}

/// <summary>A statement's write to one column.</summary>
internal abstract class ColumnWrite(ColumnSchema column)
{
    public ColumnSchema Column { get; } = column;

    /// <summary>Whether the row must be read first.</summary>
    public virtual bool NeedsPrior => false;

    /// <summary>Writes the column, or nothing if no value was set.</summary>
    public abstract void Append(scoped ref RowWriter row, scoped in RowWriteContext context);
}

/// <summary>Writes a single-cell column: a value, or a tombstone for null.</summary>
internal sealed class SimpleWrite(ColumnSchema column, BoundTerm value) : ColumnWrite(column)
{
    /// <summary>Whether null writes nothing. In an add-wins table, its tombstone would delete a single column of an existing row.</summary>
    public bool SkipsNull { get; init; }

    public override void Append(scoped ref RowWriter row, scoped in RowWriteContext context)
    {
        var state = value.Evaluate(context.Execution, out var bytes);
        if (state == ValueState.Set || (state == ValueState.Null && !SkipsNull))
        {
            row.SimpleColumn(Column.Id, state == ValueState.Null ? context.Stamp.Tombstone() : context.Stamp.Live(bytes));
        }
    }
}
