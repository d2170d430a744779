namespace Coterie.Clients.Events;

/// <summary>A wait has ended, because the subscription has parked the stream before the awaited version.</summary>
/// <param name="parked">The stream, its last handled version and its error.</param>
public sealed class StreamParkedException(ParkedStream parked)
    : CoterieException($"The stream {parked.Stream} is parked after version {parked.Version}: {parked.Error}", null)
{
    /// <summary>The stream, its last handled version and its error.</summary>
    public ParkedStream Parked => parked;
}
