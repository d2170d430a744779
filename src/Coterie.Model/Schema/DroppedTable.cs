namespace Coterie.Model.Schema;

/// <summary>A dropped table, or a table's contents before TRUNCATE. Its replicas keep the rows so that it can be restored.</summary>
/// <param name="Table">The schema, under a unique name such as <c>orders@17</c>.</param>
public sealed record DroppedTable(TableSchema Table, DateTimeOffset DroppedAt, bool IsTruncated);
