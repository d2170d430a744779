namespace Coterie.Cli.Migrate.Rows;

internal enum RowChangeKind
{
    /// <summary>An INSERT. It also writes a row marker, so that the row exists even without values.</summary>
    Insert,
    Update,
    DeleteCells,
    DeleteRow,
}

/// <summary>One statement's worth of changes to a row, all with the same write time.</summary>
internal sealed record RowChange(RowChangeKind Kind, StoredRow Row, long Time, int TimeToLive, IReadOnlyList<CellChange> Cells);

internal enum CellChangeKind
{
    Set,

    /// <summary>Adds elements to a set or a map.</summary>
    Add,

    /// <summary>Removes elements. The value is the set of elements or map keys to remove.</summary>
    Remove,
    Delete,
}

/// <param name="Column">The column's index in <see cref="TableShape.Values"/>.</param>
internal readonly record struct CellChange(int Column, CellChangeKind Kind, ReadOnlyMemory<byte> Value);
