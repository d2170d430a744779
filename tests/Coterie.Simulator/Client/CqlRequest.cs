namespace Coterie.Simulator.Client;

/// <summary>A CQL statement with its protocol-level options.</summary>
/// <param name="Timestamp">The protocol's default timestamp in microseconds, or null to send none.</param>
public sealed record CqlRequest(string Statement, ushort Consistency, long? Timestamp = null)
{
    /// <summary>The <c>coterie.required</c> payload: how many replicas must reply. 0 uses the consistency level.</summary>
    public int Required { get; init; }

    /// <summary>The <c>coterie.id</c> payload, which makes retries of a counter increment idempotent. Null to send none.</summary>
    public Guid? Id { get; init; }

    /// <summary>The <c>coterie.staleness</c> payload. Null to send none.</summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>The serial consistency level of a conditional write, or null to send none.</summary>
    public ushort? SerialConsistency { get; init; }

    /// <summary>The number of rows per page, or 0 for no paging.</summary>
    public int PageSize { get; init; }

    public byte[]? PagingState { get; init; }
}
