namespace Coterie.Clients.Cql;

/// <summary>A statement and its bound values in wire format.</summary>
public sealed record CqlStatement(string Text, params IReadOnlyList<ReadOnlyMemory<byte>> Values);
