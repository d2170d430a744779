using Coterie.Model.Types;

namespace Coterie.Model.Schema;

/// <summary>The most recently dropped column with this name. Its id is never reused, so its leftover cells cannot appear in another column.</summary>
/// <param name="DroppedAt">The time given in the statement, or else the coordinator's clock.</param>
public sealed record DroppedColumn(string Name, ColumnKind Kind, CqlType Type, ColumnId Id, DateTimeOffset DroppedAt);
