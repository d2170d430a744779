using System.Net;
using Coterie.Cluster.Consensus;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Confirms this node's metadata with a majority of the voters, and catches up if they know a later epoch. A schema change is acknowledged
/// only once a majority has applied it, so confirmed metadata has every change that was acknowledged before.
/// </summary>
internal sealed class MetadataRefresh(
    MetadataLog log, MetadataCatchUp catchUp, MetadataIdentity self, ILiveness liveness, TimeProvider time, CancellationToken stopping)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);

    /// <summary>Voters that are considered dead are asked too, because they may just have come back. They get only this long.</summary>
    private static readonly TimeSpan MaxWaitForDead = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly FifoAsyncLock _mutex = new();
    private long _begun;
    private long _ended = time.GetTimestamp();
    private VoterCount _last;

    /// <summary>
    /// Waits for the next query of the voters. Callers share it, and queries are spaced out, so the load on the voters stays bounded
    /// however many requests name things that do not exist.
    /// </summary>
    public async Task<VoterCount> AskSharedAsync()
    {
        var seen = Volatile.Read(ref _begun);
        await _mutex.EnterAsync(CancellationToken.None);
        try
        {
            if (Volatile.Read(ref _begun) == seen)
            {
                var rest = Pause - time.GetElapsedTime(_ended);
                if (rest > TimeSpan.Zero && log.Current.Nodes.Count > 1 && !stopping.IsCancellationRequested)
                {
                    await Task.Delay(rest, time, CancellationToken.None);
                }

                Interlocked.Increment(ref _begun);
                _last = await AskAsync(Epoch.Zero);
                _ended = time.GetTimestamp();
            }

            return _last;
        }
        finally
        {
            _mutex.Leave();
        }
    }

    /// <summary>Asks the voters until a majority has answered, counting this node, or until that has become unlikely.</summary>
    /// <param name="applied">A voter counts only once it has applied this epoch.</param>
    public async Task<VoterCount> AskAsync(Epoch applied)
    {
        // The answers may show that others vote now. Those may have acknowledged changes that the earlier voters lack.
        while (true)
        {
            var metadata = log.Current;
            var count = await AskVotersOfAsync(metadata, applied);
            if (metadata.Voters.SequenceEqual(log.Current.Voters))
            {
                return count;
            }
        }
    }

    private async Task<VoterCount> AskVotersOfAsync(ClusterMetadata metadata, Epoch applied)
    {
        var others = metadata.Voters.Where(voter => !voter.Equals(self.NameIn(metadata))).ToList();
        var (own, majority) = (metadata.Voters.Length - others.Count, ReplicaCounts.Majority(metadata.Voters.Length));
        var answered = own;
        using var maxWait = new CancellationTokenSource(IsMajorityAlive() ? MaxWait : MaxWaitForDead, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(maxWait.Token, stopping);
        try
        {
            await (own >= majority || stopping.IsCancellationRequested ? Task.CompletedTask : Task.WhenAll(others.Select(AskOneAsync)));
        }
        catch (OperationCanceledException)
        {
            // A majority has answered, or the time is up.
        }

        return new VoterCount(metadata.Voters.Length, answered);

        bool IsMajorityAlive() => own + others.Count(voter => metadata.MemberAt(voter) is { } id && liveness.IsAlive(id)) >= majority;

        async Task AskOneAsync(IPEndPoint voter)
        {
            // Storing the pulled entries cannot be cancelled, and this node's disk may hang.
            while (!await catchUp.FromAsync(voter, applied, either.Token).WaitAsync(either.Token))
            {
                if (!IsMajorityAlive())
                {
                    return;
                }

                await Task.Delay(Pause, time, either.Token);
            }

            if (Interlocked.Increment(ref answered) == majority)
            {
                maxWait.Cancel();
            }
        }
    }
}
