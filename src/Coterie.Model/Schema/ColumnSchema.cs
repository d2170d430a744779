using Coterie.Model.Types;

namespace Coterie.Model.Schema;

public enum ColumnKind : byte
{
    PartitionKey = 0,
    Clustering = 1,
    Static = 2,
    Regular = 3,
}

/// <summary>A column. <see cref="Id"/> applies only to static and regular columns, <see cref="Position"/> only to key columns.</summary>
public sealed record ColumnSchema(string Name, ColumnKind Kind, CqlType Type, int Position, bool Descending, ColumnId Id)
{
    /// <summary>Whether the column is part of the primary key.</summary>
    public bool IsKey => Kind is ColumnKind.PartitionKey or ColumnKind.Clustering;

    public bool IsCounter => Type is CounterType;
}
