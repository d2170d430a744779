using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.Trees;

/// <summary>The response of <c>/api/trees</c>: the replica pairs of a table that share ranges and can compare Merkle trees.</summary>
/// <param name="Columns">Each column's name and CQL type, in the order of <c>SELECT *</c>.</param>
public sealed record TreesReport(string Keyspace, string Table, IReadOnlyList<TreeColumn> Columns, IReadOnlyList<TreePairReport> Pairs);

public sealed record TreeColumn(string Name, string Type);

/// <param name="Left">The id of one node.</param>
/// <param name="Right">The id of the other node.</param>
/// <param name="Ranges">The number of token ranges that both nodes hold; adjacent ranges count as one.</param>
public sealed record TreePairReport(string Left, string Right, int Ranges);

/// <summary>
/// The response of <c>/api/trees/compare</c>: two replicas' Merkle trees for one key range of a table. It lists the subranges or, if the
/// range is a single leaf, the rows that differ.
/// </summary>
/// <param name="Lower">The range's first storage key, in hex.</param>
/// <param name="Upper">The range's exclusive upper bound, in hex.</param>
/// <param name="Leaf">The comparison of a single leaf, or null if the range has subranges.</param>
public sealed record TreeReport(
    string Keyspace,
    string Table,
    string LeftNode,
    string RightNode,
    string Lower,
    string Upper,
    TreeHashReport Left,
    TreeHashReport Right,
    IReadOnlyList<TreePartReport> Parts,
    TreeLeafReport? Leaf);

/// <param name="Hash">The sum of the entry hashes, as 32 hex digits. Null if too much must be read to compare it.</param>
/// <param name="Rows">The number of entries.</param>
public sealed record TreeHashReport(string? Hash, long Rows)
{
    /// <summary>Whether <see cref="Rows"/> is an estimate, because some entries were written since they were counted.</summary>
    public bool Estimated { get; init; }
}

/// <param name="Equal">True if both replicas know their hash of the subrange and the hashes match.</param>
public sealed record TreePartReport(string Lower, string Upper, TreeHashReport Left, TreeHashReport Right, bool Equal);

/// <param name="Left">The number of entries on the left replica.</param>
/// <param name="Right">The number of entries on the right replica.</param>
/// <param name="Different">The number of entries that differ or exist on only one replica.</param>
/// <param name="Rows">The first few of the differing entries.</param>
public sealed record TreeLeafReport(int Left, int Right, int Different, IReadOnlyList<TreeRowReport> Rows);

/// <param name="Id">The storage key in hex, to pass to <c>/api/trees/row</c>.</param>
/// <param name="Key">The key in human-readable form.</param>
/// <param name="Left">The left replica's newest cell timestamp (microseconds since 1970), or null if it has no such row.</param>
/// <param name="Right">The same for the right replica.</param>
public sealed record TreeRowReport(string Id, string Key, long? Left, long? Right);

/// <summary>The response of <c>/api/trees/row</c>: one row as each of two replicas stores it.</summary>
/// <param name="Left">The left replica's version, or null if it has no such row.</param>
public sealed record RowReport(string Id, string Key, bool Equal, RowVersionReport? Left, RowVersionReport? Right);

/// <param name="Hash">The hash of the key and row, as 32 hex digits. The Merkle tree sums these hashes.</param>
/// <param name="LeftOut">The number of cells omitted because the row has too many.</param>
public sealed record RowVersionReport(string Hash, IReadOnlyList<RowCellReport> Cells, int LeftOut);

/// <param name="Name">The column name, with the element key for a collection; or a description of what was deleted.</param>
/// <param name="Value">A CQL literal, truncated if long. Null if the cell has no value, as with a tombstone.</param>
/// <param name="Kind">value, expiring, expired, tombstone, marker, deletion, or sum for the total of a counter's parts.</param>
/// <param name="Timestamp">Microseconds since 1970, as a string: many JSON parsers lose the last digits of 64-bit integers.</param>
public sealed record RowCellReport(string Name, string? Value, string Kind, string Timestamp)
{
    /// <summary>
    /// Identifies the cell on every replica, which a name cannot: a list's elements have the same one. Ids sort in the order of the cells.
    /// That of an element begins with its column's and a slash.
    /// </summary>
    public string Id { get; init; } = Name;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(TreesReport))]
[JsonSerializable(typeof(TreeReport))]
[JsonSerializable(typeof(RowReport))]
public sealed partial class TreeJson : JsonSerializerContext;
