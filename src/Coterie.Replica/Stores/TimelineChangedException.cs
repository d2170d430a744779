namespace Coterie.Replica.Stores;

/// <summary>Signals that the node must restart with the same store, because its connections are of a timeline that it has left.</summary>
/// <param name="reason">A sentence for the log.</param>
public sealed class TimelineChangedException(string reason) : Exception($"{reason} This node restarts.");
