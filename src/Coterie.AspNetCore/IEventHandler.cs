using System.Diagnostics.CodeAnalysis;
using Coterie.Clients.Events;

namespace Coterie.AspNetCore;

/// <summary>Handles a subscription's events. Each call has its own scope of services, and must be safe to repeat.</summary>
/// <typeparam name="T">The base type of the events.</typeparam>
[SuppressMessage("Naming", "CA1711", Justification = "It handles stored events, and is named like IFeedHandler.")]
public interface IEventHandler<T>
{
    /// <summary>Handles one event. Those of a stream come in order.</summary>
    Task HandleAsync(StoredEvent<T> stored, CancellationToken cancellationToken);

    /// <summary>
    /// Called in a stream's order when it was erased or masked, or an event was skipped, unless the subscription has an
    /// <see cref="EventSubscription{T}.OnMarker"/>. By default, an erasure or a masking parks its stream.
    /// </summary>
    Task HandleMarkerAsync(StreamMarker marker, CancellationToken cancellationToken) => EventHandlers<T>.RefuseAsync(marker);

    /// <inheritdoc cref="EventSubscription{T}.Reset"/>
    Task ResetAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
