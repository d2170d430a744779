using System.Diagnostics;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Events;

/// <summary>The application's code for one run of a subscription.</summary>
internal sealed class EventHandlers<T>(
    EventSubscription<T> subscription,
    Func<StoredEvent<T>, CancellationToken, Task> onEvent,
    Func<StreamMarker, CancellationToken, Task>? onMarker,
    Func<CancellationToken, Task>? reset)
{
    private readonly Predicate<EventRow>? _isWanted = subscription.Types is { } types ? subscription.Store.Codec.FilterOf(types) : null;

    /// <summary>The default for markers. It fails an erasure or a masking, because a projection would keep the data unnoticed.</summary>
    public static Task RefuseAsync(StreamMarker marker) => marker.Kind == MarkerKind.Skipped
        ? Task.CompletedTask
        : Task.FromException(new NotSupportedException(
            $"Version {marker.Version} of the stream {marker.Stream} is a marker of the kind {marker.Kind}. "
            + "Give the subscription an OnMarker, or its handler a HandleMarkerAsync"));

    public Task ResetAsync(CancellationToken stop) => reset?.Invoke(stop) ?? Task.CompletedTask;

    public Task HandleAsync(StreamMarker marker, CancellationToken stop) => onMarker?.Invoke(marker, stop) ?? RefuseAsync(marker);

    public async Task HandleAsync(EventRow row, CancellationToken stop)
    {
        if (row.ToMarker() is { } marker)
        {
            await HandleAsync(marker, stop);
        }
        else if (_isWanted?.Invoke(row) != false)
        {
            var stored = subscription.Store.Codec.Map(row);
            using var activity = Telemetry.BeginHandling(subscription.Name, stored.Metadata.TraceParent, stored.Metadata.TraceState);
            try
            {
                await onEvent(stored, stop);
            }
            catch (Exception e)
            {
                activity?.SetStatus(ActivityStatusCode.Error).SetTag("error.type", e.GetType().FullName);
                throw;
            }
        }
    }
}
