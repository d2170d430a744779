using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>One clause of ALTER TABLE.</summary>
public abstract record TableAlteration;

/// <param name="IfNotExists">Whether to skip columns that already exist, regardless of their types.</param>
public sealed record AddColumns(ImmutableArray<AddedColumn> Columns, bool IfNotExists) : TableAlteration;

public sealed record AddedColumn(string Name, CqlType Type, bool IsStatic);

/// <param name="IfExists">Whether to skip columns that do not exist.</param>
/// <param name="DroppedAt">The drop time to record. If null, it is set to the current time when the change is proposed.</param>
public sealed record DropColumns(ImmutableArray<string> Names, bool IfExists, DateTimeOffset? DroppedAt) : TableAlteration;

/// <summary>Renames primary key columns, one after the other.</summary>
public sealed record RenameColumns(ImmutableArray<(string From, string To)> Names) : TableAlteration;

/// <param name="Values">The new values. Options that were not given have their defaults here, and are left unchanged.</param>
/// <param name="Given">The options that the statement sets. Every entry in <see cref="TableOptions.Extra"/> also counts as given.</param>
public sealed record SetTableOptions(TableOptions Values, GivenOptions Given) : TableAlteration;

/// <summary>The table options that a statement sets. Part of the metadata format: numbers are never reused.</summary>
[Flags]
public enum GivenOptions : byte
{
    None = 0,
    Comment = 1,
    GcGrace = 2,
    DefaultTimeToLive = 4,
    ReadRepair = 8,
    Timestamps = 16,
    SpeculativeRetry = 32,
    All = 63,
}
