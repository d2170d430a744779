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

    /// <inheritdoc cref="EventSubscription{T}.Reset"/>
    Task ResetAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
