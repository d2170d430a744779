using Coterie.Cluster.Consensus;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>Proposes metadata changes one at a time, each as the next log entry, by Paxos among the voters.</summary>
/// <remarks>
/// A proposer that loses an epoch applies the winning entry and proposes for the next epoch after a random pause. It moves to epoch e + 1
/// only after applying e, and compares every applied entry's id with its own. So a change is never decided twice, nor reported as refused
/// because of its own success, even if another node completed its decision.
/// </remarks>
internal sealed class MetadataProposer(
    NodeId self, MetadataLog log, MetadataCatchUp catchUp, Distances distances, MetadataIo io, ILogger logger,
    Func<bool> hasLostStore, CancellationToken stopping)
{
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan PauseFirst = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMost = TimeSpan.FromSeconds(1);

    private readonly FifoAsyncLock _mutex = new();
    private (Epoch Epoch, long Round) _tried;

    /// <summary>Completes when no proposal is in progress, and blocks all later ones.</summary>
    public Task StoppedAsync() => _mutex.EnterAsync(CancellationToken.None);

    /// <returns>The outcome and the log entry. The entry is null if the change was refused without being decided.</returns>
    /// <exception cref="MetadataUnavailableException">No majority of the voters has agreed in time.</exception>
    public async Task<(ChangeOutcome Outcome, byte[]? Entry)> DecideAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ChangeTimeout, io.Time);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token, stopping);
        var progress = new Progress(takesOver: change is TakeOver);
        try
        {
            await _mutex.EnterAsync(any.Token);
            try
            {
                return await ProposeAsync(change, progress, any.Token);
            }
            finally
            {
                _mutex.Leave();
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MetadataUnavailableException(progress.Problem());
        }
    }

    private async Task<(ChangeOutcome Outcome, byte[]? Entry)> ProposeAsync(MetadataChange change, Progress progress, CancellationToken cancellationToken)
    {
        var entry = new LogEntry(io.Ids.NextGuid(), change).ToBytes();
        CheckEncoding(entry);
        var awaited = log.Await(LogEntry.Read(entry).Id);
        try
        {
            for (var failures = 0; awaited.Outcome is null; failures++)
            {
                if (ObsoleteReason(change) is { } refusal)
                {
                    return (new ChangeOutcome(log.Current, false, ChangeRefusal.Invalid, refusal), null);
                }

                if (failures > 0)
                {
                    await Task.Delay(Pause(failures), io.Time, cancellationToken);
                }

                if (awaited.IsUnknown)
                {
                    throw new MetadataUnavailableException(
                        "while this node proposed the change, others made more changes than are kept, and it cannot tell whether its own is among them. The change may have taken effect");
                }

                // Another node may have completed the entry during the pause; do not propose it again.
                if (awaited.Outcome is null)
                {
                    failures = await TryEpochAsync(change, entry, awaited, progress, cancellationToken) ? 0 : failures;
                }
            }

            logger.Decided(awaited.Outcome.Metadata.Epoch.Value, change.GetType().Name);
            return (awaited.Outcome, entry);
        }
        finally
        {
            log.Forget(awaited);
        }
    }

    /// <summary>Makes one attempt at the next epoch. Returns true if the epoch was decided and applied, whichever proposal won.</summary>
    private async Task<bool> TryEpochAsync(MetadataChange change, byte[] entry, MetadataLog.AwaitedEntry awaited, Progress progress, CancellationToken cancellationToken)
    {
        var metadata = log.Current;
        var (epoch, voters, quorum) = Electorate.Of(metadata, change);
        var proposer = new Proposer(self, voters.Length, quorum, entry, _tried.Epoch == epoch ? _tried.Round : 0)
        {
            NeedsUnanimity = change is TakeOver,
        };
        var decision = new EpochDecision(new VotersByIdentity(io.Messenger, metadata), epoch, voters, proposer, awaited.Offer);
        ReadOnlyMemory<byte>? decided;
        try
        {
            decided = await decision.AttemptAsync(cancellationToken);
        }
        finally
        {
            _tried = (epoch, proposer.HighestRound);
            progress.Report(voters.Length, quorum, decision.Answered);
        }

        if (decided is null)
        {
            return false;
        }

        // An emptied node had no log to compare when it connected. Only a pull checks that the voter's log continues its own.
        if (change is LoseVotes && hasLostStore() && decision.Ahead is { } source)
        {
            await catchUp.FromAsync(source.Voter, cancellationToken);
            return log.Current.Epoch >= epoch;
        }

        try
        {
            if (!await log.LearnAsync(epoch, decided.Value))
            {
                return false;
            }
        }
        catch (IOException problem)
        {
            progress.StoreFailed(problem.Message);
            return false;
        }

        if (decision.Ahead is { } ahead && ahead.Epoch > epoch)
        {
            await catchUp.FromAsync(ahead.Voter, cancellationToken);
        }

        return true;
    }

    /// <summary>Returns why another node's entry has made the change obsolete, or null. Proposing an obsolete change would waste an epoch.</summary>
    private string? ObsoleteReason(MetadataChange change) => change switch
    {
        FormCluster => log.Current.IsBootstrapped ? "The cluster is already formed" : null,
        TakeOver taking => taking.Problem(log.Current),
        _ => null,
    };

    /// <summary>Checks that the entry can be decoded: it is better to fail here than on every node after it is decided.</summary>
    private static void CheckEncoding(byte[] entry)
    {
        if (entry.Length > Limits.ConsensusValueBytesMax)
        {
            throw new ArgumentException($"A change of the metadata is {entry.Length} bytes long; at most {Limits.MetadataChangeBytesMax} are allowed.");
        }

        LogEntry.Read(entry);
    }

    /// <summary>Randomized exponential backoff: competing proposers with equal pauses would preempt each other for ever.</summary>
    private TimeSpan Pause(int failures)
    {
        var backoff = new Backoff(distances.Wait(PauseFirst, trips: 1), distances.Wait(PauseMost, trips: 2));
        return TimeSpan.FromTicks(io.Random.NextInt64(1, backoff.After(failures).Ticks));
    }

    /// <summary>Tracks a change's progress, for the error message if it times out.</summary>
    private sealed class Progress(bool takesOver)
    {
        private int _voters;
        private int _majority;
        private int _answered;
        private string? _storeProblem;

        /// <summary>Retains the highest reply count, because the timeout may have cut the last attempt short.</summary>
        public void Report(int voters, int majority, int answered) => (_voters, _majority, _answered) = (voters, majority, Math.Max(_answered, answered));

        public void StoreFailed(string problem) => _storeProblem = problem;

        public string Problem()
        {
            if (_storeProblem is not null)
            {
                return $"the change is decided, but this node cannot store it: {_storeProblem}";
            }

            if (_voters == 0)
            {
                return "other metadata changes used up the time allowed";
            }

            return takesOver ? $"all {_voters} members that remain must agree, and {_answered} answered: none of them may see a node alive that is said to be gone. They may still take over"
                : _answered < _majority
                ? $"the metadata needs a majority of its voters: {_majority} of {_voters} must answer, {_answered} did. The change may still take effect"
                : "the metadata is being changed by many at once, or its voters are too slow. The change may still take effect";
        }
    }
}
