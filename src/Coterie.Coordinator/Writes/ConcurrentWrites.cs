namespace Coterie.Coordinator.Writes;

/// <summary>Runs several writes concurrently, each to its own partition.</summary>
public static class ConcurrentWrites
{
    /// <summary>Sends the writes, and completes when each has succeeded or failed.</summary>
    public static async Task<WriteOutcome[]> WriteAllAsync(this IWriteCoordinator writes, IReadOnlyList<WriteRequest> requests)
    {
        var under = new Task<WriteOutcome>[requests.Count];
        for (var i = 0; i < under.Length; i++)
        {
            // Limit the writes in flight to the size of a full batch. Without this, a long IN list would fill the replicas' queues.
            if (i >= Limits.BatchStatementsMax)
            {
                await under[i - Limits.BatchStatementsMax];
            }

            under[i] = WriteOneAsync(writes, requests[i]);
        }

        // Await each task instead of using WhenAll, so that all are observed and the continuation stays on the caller's scheduler.
        var outcomes = new WriteOutcome[under.Length];
        for (var i = 0; i < under.Length; i++)
        {
            outcomes[i] = await under[i];
        }

        return outcomes;
    }

    /// <summary>Runs one write as a task. <c>AsTask</c> is avoided because its task could complete on the thread pool.</summary>
    private static async Task<WriteOutcome> WriteOneAsync(IWriteCoordinator writes, WriteRequest request) => await writes.WriteAsync(request);
}
