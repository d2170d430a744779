namespace Coterie.Host.Admin;

/// <summary>Polls a job on a node until it ends. The node counts as down only after several failed polls in a row.</summary>
/// <param name="pause">The time between two polls.</param>
/// <param name="retriesRefusals">Whether an error status counts as one failed poll. Otherwise it ends the polling at once.</param>
internal sealed class JobPoller(TimeSpan pause, bool retriesRefusals, TimeProvider time)
{
    public const int FailedPollsMax = 5;

    /// <param name="poll">Asks the node for the job's progress.</param>
    /// <param name="cancellationToken">Stops the polling, but not the job.</param>
    /// <returns>The last progress report.</returns>
    /// <exception cref="IOException">The node has stopped responding, or refuses the polls.</exception>
    public async Task<T> FollowAsync<T>(Func<Task<T>> poll, Func<T, bool> isDone, Action<T> onProgress, CancellationToken cancellationToken)
    {
        while (true)
        {
            var progress = await PollAsync(poll, cancellationToken);
            onProgress(progress);
            if (isDone(progress))
            {
                return progress;
            }

            await Task.Delay(pause, time, cancellationToken);
        }
    }

    private async Task<T> PollAsync<T>(Func<Task<T>> poll, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await poll();
            }
            catch (IOException exception) when (attempt < FailedPollsMax && (retriesRefusals || exception is not AdminRefusedException))
            {
                await Task.Delay(pause, time, cancellationToken);
            }
        }
    }
}
