using Coterie.Cluster.Consensus;

namespace Coterie.Cluster.Metadata;

/// <summary>Asks the voters for a later epoch when a request names something unknown to this node. An acknowledged change is known to all nodes that were alive
/// at the time, so replies from a majority (counting this node) suffice. Waiting callers share the next query, and queries are spaced out, so the load on the
/// voters stays bounded however many requests name things that do not exist.</summary>
internal sealed class MetadataRefresh(
    MetadataLog log, MetadataCatchUp catchUp, MetadataIdentity self, TimeProvider time, CancellationToken stopping)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly FifoAsyncLock _mutex = new();
    private long _begun;
    private long _ended = time.GetTimestamp();

    /// <summary>Whether the last query caught up with a majority of the voters.</summary>
    public bool HasSucceeded { get; private set; }

    /// <summary>Waits for the next query of the voters, and catches up if they know a later epoch. Always returns in bounded time.</summary>
    public async Task RunAsync()
    {
        var seen = Volatile.Read(ref _begun);
        await _mutex.EnterAsync(CancellationToken.None);
        try
        {
            if (Volatile.Read(ref _begun) == seen && !stopping.IsCancellationRequested)
            {
                await AskAsync();
            }
        }
        finally
        {
            _mutex.Leave();
        }
    }

    private async Task AskAsync()
    {
        using var maxWait = new CancellationTokenSource(MaxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(maxWait.Token, stopping);
        var missing = int.MaxValue;
        try
        {
            var rest = Pause - time.GetElapsedTime(_ended);
            if (rest > TimeSpan.Zero)
            {
                await Task.Delay(rest, time, either.Token);
            }

            Interlocked.Increment(ref _begun);
            var metadata = log.Current;
            var voters = metadata.Voters;
            var others = voters.Where(voter => !voter.Equals(self.NameIn(metadata))).ToList();
            missing = (voters.Length / 2) + 1 - (voters.Length - others.Count);
            if (missing > 0)
            {
                await Task.WhenAll(others.Select(async voter =>
                {
                    if (await catchUp.FromAsync(voter, either.Token) && Interlocked.Decrement(ref missing) == 0)
                    {
                        maxWait.Cancel();
                    }
                }));
            }
        }
        catch (OperationCanceledException)
        {
            // The caller checks the metadata to see whether it changed.
        }

        (_ended, HasSucceeded) = (time.GetTimestamp(), missing <= 0);
    }
}
