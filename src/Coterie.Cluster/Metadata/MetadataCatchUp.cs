using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>Pulls missing metadata log entries from other nodes. Concurrent callers share one pull.</summary>
internal sealed class MetadataCatchUp(
    MetadataLog log, IMessenger messenger, MetadataIdentity self, TimeProvider time, ILogger logger, CancellationToken stopping)
{
    /// <summary>An answer may be a whole snapshot.</summary>
    private const int PullsAtOnceMax = 4;

    private static readonly TimeSpan HedgeDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TotalTimeout = TimeSpan.FromSeconds(5);
    private static readonly Backoff StoreBackoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(1));
    private readonly TakeOverCheck _takeOverCheck = new(self, new VoterSurvey(messenger, logger));
    private readonly TrackedLock _starting = new();

    // The running pull from this data centre, and the one from another. A near node's caller must not wait for a far answer.
    private readonly Task?[] _running = new Task?[2];

    // Every request from a later epoch asks for a pull. So while one entry keeps failing, that is logged once, and not tried each time.
    private volatile Failure? _unstored;
    private volatile Failure? _malformed;

    /// <summary>Pulls from the given node, then from others, up to the target epoch. Always returns in bounded time.</summary>
    public async ValueTask ToAsync(NodeId from, Epoch target)
    {
        var slot = log.Current.AreFarApart(self.Id, from) ? 1 : 0;

        // A running pull may have a lower target, so allow a second attempt.
        for (var attempt = 0; attempt < 2 && log.Current.Epoch < target && !stopping.IsCancellationRequested; attempt++)
        {
            TaskCompletionSource? mine = null;
            Task shared;
            using (_starting.Enter())
            {
                if (_running[slot] is null)
                {
                    mine = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                    _running[slot] = mine.Task;
                }

                shared = _running[slot]!;
            }

            if (mine is not null)
            {
                try
                {
                    await PullFromAnyAsync(from, target);
                }
                finally
                {
                    using (_starting.Enter())
                    {
                        _running[slot] = null;
                    }

                    mine.SetResult();
                }
            }

            await shared;
        }
    }

    /// <summary>Pulls all entries from this address. Returns false if there was no reply or they could not be applied.</summary>
    public Task<bool> FromAsync(IPEndPoint from, CancellationToken cancellationToken) => FromAsync(from, Epoch.Zero, cancellationToken);

    /// <summary>Pulls all entries from this address. Also returns false if that node has not applied the given epoch.</summary>
    public Task<bool> FromAsync(IPEndPoint from, Epoch applied, CancellationToken cancellationToken) => PullAsync(
        (body, token) => new VotersByIdentity(messenger, log.Current).AskAsync(from, Verb.MetadataPull, body, AnswerTimeout, token),
        applied,
        cancellationToken);

    /// <summary>Waits for the running pulls. Call after <c>stopping</c> has been cancelled.</summary>
    public Task StoppedAsync()
    {
        using (_starting.Enter())
        {
            return Tasks.AllAsync([.. _running.OfType<Task>()]);
        }
    }

    /// <summary>
    /// Asks one node after another. While a first answer is overdue, it keeps asking the others: they may learn the epoch meanwhile, and
    /// their requests then wait for this pull.
    /// </summary>
    private async Task PullFromAnyAsync(NodeId from, Epoch target)
    {
        using var timeout = new CancellationTokenSource(TotalTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        var sources = SourcesOf(from, either.Token);
        var (first, latest) = (new List<Task>(), new Task[sources.Count]);
        Array.Fill(latest, Task.CompletedTask);
        for (var at = 0; log.Current.Epoch < target && !either.IsCancellationRequested; at = (at + 1) % sources.Count)
        {
            if (first.Count == sources.Count && first.TrueForAll(static pull => pull.IsCompleted))
            {
                break;
            }

            latest[at] = latest[at].IsCompleted ? sources[at]() : latest[at];
            if (first.Count == at)
            {
                first.Add(latest[at]);
            }

            var running = Array.FindAll(latest, static pull => !pull.IsCompleted);
            await EndOfAsync(running.Length < PullsAtOnceMax ? latest[at].WaitAsync(HedgeDelay, time) : Task.WhenAny(running));
        }

        either.Cancel();
        await EndOfAsync(Task.WhenAll(latest));
    }

    /// <summary>Returns a function for each node that pulls from it, beginning with the given node.</summary>
    private List<Func<Task>> SourcesOf(NodeId from, CancellationToken stop)
    {
        var metadata = log.Current;
        var others = metadata.IsBootstrapped
            ? metadata.Nodes.Values.Where(node => node.Id != from).Select(static node => node.PeerAddress)
            : metadata.Voters;
        return
        [
            () => PullAsync((body, token) => messenger.AskAsync(from, Verb.MetadataPull, body, AnswerTimeout, token), Epoch.Zero, stop),
            .. others.Where(peer => !peer.Equals(self.NameIn(metadata))).Select(Func<Task> (peer) => () => FromAsync(peer, stop)),
        ];
    }

    private static async Task EndOfAsync(Task pull)
    {
        try
        {
            await pull;
        }
        catch (Exception e) when (e is OperationCanceledException or TimeoutException)
        {
            // The caller detects the failure by checking the epoch.
        }
    }

    private async Task<bool> PullAsync(
        Func<byte[], CancellationToken, Task<ReplyQueue.Reply>> ask, Epoch applied, CancellationToken cancellationToken)
    {
        if (_unstored is { } last && last.Epoch == log.Current.Epoch && time.GetElapsedTime(last.At) < StoreBackoff.After(last.Repeats))
        {
            return false;
        }

        try
        {
            while (true)
            {
                var own = log.Current;
                var (wanted, previous) = (own.Epoch.Next, own.FormatLevel >= RecordRollback.Since ? log.IdAt(own.Epoch) : Guid.Empty);
                var reply = await ask(MetadataMessages.Pull(wanted, previous), cancellationToken);
                if (reply.Status != ReplyStatus.Ok)
                {
                    return false;
                }

                if (MetadataMessages.ReadSnapshot(reply.Body) is { } snapshot)
                {
                    if (await _takeOverCheck.StaysAsync(log.Current, snapshot, cancellationToken))
                    {
                        logger.StaysBehind(snapshot.Epoch.Value);
                        return false;
                    }

                    if (await log.JumpAsync(snapshot))
                    {
                        logger.SnapshotTaken(snapshot.Epoch.Value);
                    }
                    else if (log.Current.Epoch < snapshot.Epoch)
                    {
                        return false;
                    }

                    continue;
                }

                var (theirs, entries) = MetadataMessages.ReadEntries(reply.Body);
                foreach (var entry in entries)
                {
                    if (!await log.LearnAsync(wanted, entry))
                    {
                        return false;
                    }

                    wanted = wanted.Next;
                }

                if (entries.Count == 0 || log.Current.Epoch >= theirs)
                {
                    return log.Current.Epoch >= theirs && theirs >= applied;
                }
            }
        }
        catch (IOException problem)
        {
            _unstored = Note(_unstored, problem);
            return false;
        }
        catch (MalformedDataException problem)
        {
            // No pause follows, because another node may have a sound copy.
            _malformed = Note(_malformed, problem);
            return false;
        }
    }

    /// <summary>Returns the record of a failure, and logs it unless it repeats the last one of its kind.</summary>
    private Failure Note(Failure? last, Exception problem)
    {
        var epoch = log.Current.Epoch;
        if (last?.Epoch == epoch)
        {
            return new Failure(epoch, time.GetTimestamp(), last.Repeats + 1);
        }

        logger.CatchUpFailed(epoch.Value, problem.Message);
        return new Failure(epoch, time.GetTimestamp(), Repeats: 0);
    }

    /// <summary>The last failure to get past an epoch, and how many came before it at that epoch.</summary>
    private sealed record Failure(Epoch Epoch, long At, int Repeats);
}
