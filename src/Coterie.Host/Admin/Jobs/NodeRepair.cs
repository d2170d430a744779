namespace Coterie.Host.Admin;

/// <summary>Starts a repair on one node and polls until the repair ends. The node counts as down only after several unanswered polls.</summary>
public sealed class NodeRepair(AdminClient client, TimeProvider time)
{
    private const int FailedPollsMax = 5;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="request">What to compare.</param>
    /// <param name="progress">Called with null when the repair has started, and then with each progress report.</param>
    /// <param name="cancellationToken">Stops the polling, but not the repair.</param>
    /// <exception cref="IOException">The node does not respond or rejects the request.</exception>
    public async Task RunAsync(AdminTarget node, RepairRequest request, Action<RepairProgress?> progress, CancellationToken cancellationToken)
    {
        var begun = await client.PostAsync(node, "/repair", request, RepairJson.Default.RepairRequest, RepairJson.Default.RepairBegun, cancellationToken);
        progress(null);
        while (true)
        {
            var now = await FollowAsync(node, begun.Id, cancellationToken);
            progress(now);
            if (now.Done)
            {
                return;
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private async Task<RepairProgress> FollowAsync(AdminTarget node, string id, CancellationToken cancellationToken)
    {
        for (var silences = 1; ; silences++)
        {
            try
            {
                return await client.GetAsync(node, $"/repair/{id}", RepairJson.Default.RepairProgress, cancellationToken);
            }
            catch (IOException) when (silences < FailedPollsMax)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }
}
