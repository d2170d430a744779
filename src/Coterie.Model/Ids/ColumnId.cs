namespace Coterie.Model.Ids;

/// <summary>Identifies a static or regular column in an encoded row. Assigned in increasing order per table, and never reused.</summary>
public readonly record struct ColumnId(ushort Value) : IComparable<ColumnId>
{
    public int CompareTo(ColumnId other) => Value.CompareTo(other.Value);
}
