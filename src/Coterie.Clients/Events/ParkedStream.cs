namespace Coterie.Clients.Events;

/// <summary>A stream that a subscription holds back, because its next event has failed.</summary>
/// <param name="Stream">The stream's name.</param>
/// <param name="Version">The version of the last event that was handled; 0 if none was.</param>
/// <param name="Error">The last failure of the next event.</param>
public sealed record ParkedStream(string Stream, long Version, string Error);
