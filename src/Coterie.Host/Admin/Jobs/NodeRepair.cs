namespace Coterie.Host.Admin;

/// <summary>Starts a repair on one node and polls until the repair ends. The node counts as down only after several unanswered polls.</summary>
public sealed class NodeRepair(AdminClient client, TimeProvider time)
{
    // Refusals are retried, because a node that relays a poll reports an unanswered one with an error status.
    private readonly JobPoller _poller = new(TimeSpan.FromMilliseconds(200), retriesRefusals: true, time);

    /// <param name="request">What to compare.</param>
    /// <param name="progress">Called with null when the repair has started, and then with each progress report.</param>
    /// <param name="cancellationToken">Stops the polling, but not the repair.</param>
    /// <exception cref="IOException">The node does not respond or rejects the request.</exception>
    public async Task RunAsync(AdminTarget node, RepairRequest request, Action<RepairProgress?> progress, CancellationToken cancellationToken)
    {
        var begun = await client.PostAsync(node, "/repair", request, RepairJson.Default.RepairRequest, RepairJson.Default.RepairBegun, cancellationToken);
        progress(null);
        await _poller.FollowAsync(PollAsync, static now => now.Done, progress, cancellationToken);

        Task<RepairProgress> PollAsync() =>
            client.GetAsync(node, $"/repair/{begun.Id}", RepairJson.Default.RepairProgress, cancellationToken);
    }
}
