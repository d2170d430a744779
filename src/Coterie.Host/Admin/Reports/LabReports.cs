namespace Coterie.Host.Admin;

/// <summary>
/// The body of a POST to <c>/lab/diverge</c>, which writes one cell to this replica only. The table's key must be one text column.
/// </summary>
/// <param name="Key">The row's key.</param>
/// <param name="Column">The name of a text column.</param>
public sealed record DivergeRequest(
    string? Keyspace = null, string? Table = null, string? Key = null, string? Column = null, string? Value = null);

/// <param name="Timestamp">The cell's timestamp, in microseconds since 1970.</param>
public sealed record DivergeAnswer(string Timestamp);

/// <summary>The request and response body of a POST to <c>/lab/cable</c>.</summary>
/// <param name="Out">True if the node is cut off from its peers in both directions.</param>
public sealed record CableState(bool? Out = null);

/// <summary>The request and response body of a POST to <c>/lab/disk</c> or <c>/lab/clock</c>.</summary>
/// <param name="Seconds">The delay of each sync, or how far the wall clock is ahead. Zero ends the fault.</param>
public sealed record FaultSize(double? Seconds = null);

/// <summary>The request and response body of a POST to <c>/lab/link</c>.</summary>
/// <param name="Out">True if the link to the other data centres is cut.</param>
/// <param name="RoundTripSeconds">The delay that the link adds to each answer.</param>
public sealed record LinkState(bool? Out = null, double? RoundTripSeconds = null);
