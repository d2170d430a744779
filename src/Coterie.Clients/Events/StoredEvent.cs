namespace Coterie.Clients.Events;

/// <summary>An event, and its place in its stream.</summary>
/// <typeparam name="T">The base type of the events.</typeparam>
/// <param name="Stream">The stream's name.</param>
/// <param name="Version">The position in the stream, from 1 and without gaps.</param>
/// <param name="AppendId">The id of the append that stored it.</param>
/// <param name="Time">When it was appended, by the writer's clock.</param>
/// <param name="Data">The event.</param>
public sealed record StoredEvent<T>(string Stream, long Version, Guid AppendId, DateTimeOffset Time, T Data)
{
    /// <summary>The metadata of its append.</summary>
    public EventMetadata Metadata { get; init; } = EventMetadata.Empty;
}
