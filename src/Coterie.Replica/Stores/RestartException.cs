namespace Coterie.Replica.Stores;

/// <summary>Signals that the node must restart with the same store: it has left its timeline, or the store was put back.</summary>
/// <param name="reason">A sentence for the log.</param>
public sealed class RestartException(string reason) : Exception($"{reason} This node restarts.");
