using Coterie.Model;

namespace Coterie.Coordinator.Writes;

/// <summary>Several writes at once, each to its own partition.</summary>
public static class JointWrites
{
    /// <summary>Completes when each has been done or has failed.</summary>
    public static async Task<WriteOutcome[]> WriteAllAsync(this IWriteCoordinator writes, IReadOnlyList<WriteRequest> requests)
    {
        var under = new Task<WriteOutcome>[requests.Count];
        for (var i = 0; i < under.Length; i++)
        {
            // A whole batch is sent at once. A long IN waits for its earlier writes, or it would fill the replicas' queues.
            if (i >= Limits.BatchStatementsMax)
            {
                await under[i - Limits.BatchStatementsMax];
            }

            under[i] = WriteOneAsync(writes, requests[i]);
        }

        // One after the other and not by WhenAll: none is left alone, and what comes after goes on where the caller is.
        var outcomes = new WriteOutcome[under.Length];
        for (var i = 0; i < under.Length; i++)
        {
            outcomes[i] = await under[i];
        }

        return outcomes;
    }

    /// <summary>Not <c>AsTask</c>: a pooled source that continues asynchronously would complete that task on the thread pool.</summary>
    private static async Task<WriteOutcome> WriteOneAsync(IWriteCoordinator writes, WriteRequest request) => await writes.WriteAsync(request);
}
