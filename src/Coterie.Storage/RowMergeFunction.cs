using System.Buffers;

namespace Coterie.Storage;

/// <summary>
/// Merges two row values, and appends the result to the destination. Nodes use <c>Coterie.Model.Rows.RowMerge.Merge</c>; it is injected so
/// that the contract tests can use a predictable merge.
/// </summary>
public delegate void RowMergeFunction(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, IBufferWriter<byte> destination);
