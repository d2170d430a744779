namespace Coterie.Protocol;

/// <summary>A statement and its bound values in wire format.</summary>
public sealed record WireStatement(string Text, params IReadOnlyList<ReadOnlyMemory<byte>> Values);
