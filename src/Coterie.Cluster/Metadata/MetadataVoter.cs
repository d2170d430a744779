using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Handles other nodes' metadata log requests: votes, learns decided entries and serves entries to lagging nodes. A request to vote on a
/// decided epoch is answered with its entry, so that a lagging proposer catches up.
/// </summary>
internal sealed class MetadataVoter(
    MetadataIdentity self, MetadataLog log, MetadataCatchUp catchUp, DurableAcceptor acceptor, VoterRecovery recovery, ILiveness liveness, ILogger logger) : IAsyncDisposable
{
    /// <summary>The target size of a pull reply. It is small enough to cross a narrow link before the catch-up gives up.</summary>
    private const int AnswerBytesWanted = 128 * 1024;

    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _working = 1;

    /// <summary>Raised with a node whose log has another entry than this one's at some epoch.</summary>
    public event Action<NodeId>? LogDiffers;

    public void Handle(in Request request)
    {
        if (Interlocked.Increment(ref _working) > Limits.MetadataRequestsMax)
        {
            Leave();
            request.Reply.Send(ReplyStatus.Overloaded, default);
            return;
        }

        // DisposeAsync waits for this task through the _working count.
        _ = AnswerAsync(request.From, request.Verb, request.Body.ToArray(), request.Reply);
    }

    public async ValueTask DisposeAsync()
    {
        Leave();
        await _idle.Task;
        acceptor.Dispose();
    }

    private async Task AnswerAsync(NodeId from, Verb verb, byte[] body, ReplyTo reply)
    {
        try
        {
            var answer = verb switch
            {
                Verb.MetadataPrepare => await OnPrepareAsync(from, body),
                Verb.MetadataAccept => await OnAcceptAsync(from, body),
                Verb.MetadataCommit => await OnCommitAsync(from, body),

                // A voter that has lost its votes serves no pulls: another such voter would rely on its epoch, which may be too low.
                Verb.MetadataPull => recovery.IsUnresolved && !IsBeforeTakeOver(body) ? null : OnPull(from, body),
                _ => null,
            };
            reply.Send(answer is null ? ReplyStatus.Failed : ReplyStatus.Ok, answer);
        }
        catch (Exception problem) when (problem is not OperationCanceledException)
        {
            // On any failure (malformed bytes, a store that cannot write, or a consensus violation, already reported to the node's owner),
            // nothing is promised or acknowledged.
            logger.RequestRefused(from.ToString(), problem.Message);
            reply.Send(ReplyStatus.Failed, default);
        }
        finally
        {
            Leave();
        }
    }

    private async Task<byte[]?> OnPrepareAsync(NodeId from, byte[] body)
    {
        var (epoch, ballot) = MetadataMessages.ReadPrepare(body);
        if (!await MayVoteAsync(from, epoch))
        {
            return null;
        }

        if (log.Current.Epoch >= epoch)
        {
            return Decided(epoch);
        }

        var reply = await acceptor.PrepareAsync(InstanceKey.Of(epoch), ballot);

        if (reply.Accepted > Ballot.None && !MayBeDecided(epoch, LogEntry.Read(reply.Value.Span).Change))
        {
            // Report no accepted value: a node that this takeover declares gone is back, so the takeover will not be decided. It was not decided earlier
            // either, or the proposer would have applied it and would not be asking.
            reply = reply with { Accepted = Ballot.None, Value = default };
        }

        return MetadataMessages.Answer(log.Current.Epoch, reply);
    }

    private async Task<byte[]?> OnAcceptAsync(NodeId from, byte[] body)
    {
        var (epoch, ballot, value) = MetadataMessages.ReadAccept(body);
        var entry = LogEntry.Read(value);
        if (!await MayVoteAsync(from, epoch) || !MayBeDecided(epoch, entry.Change))
        {
            return null;
        }

        await log.PrepareFor(entry.Change);
        return log.Current.Epoch >= epoch
            ? Decided(epoch)
            : MetadataMessages.Answer(log.Current.Epoch, await acceptor.AcceptAsync(InstanceKey.Of(epoch), ballot, value));
    }

    private async Task<byte[]?> OnCommitAsync(NodeId from, byte[] body)
    {
        var (epoch, entry) = MetadataMessages.ReadCommit(body);
        if (!await log.LearnAsync(epoch, entry))
        {
            await catchUp.ToAsync(from, epoch);
        }

        return MetadataMessages.JustEpoch(log.Current.Epoch);
    }

    /// <summary>
    /// Whether the sender of a pull lacks a takeover. This node may be the only one that has learned it, as when it has finished another
    /// node's proposal. No entry is kept that it could announce, and nothing can be decided until the others have its snapshot.
    /// </summary>
    private bool IsBeforeTakeOver(byte[] pull) => TakeOver.IsBetween(MetadataMessages.ReadPull(pull).Wanted, log.Current.Epoch);

    private byte[]? OnPull(NodeId from, byte[] body)
    {
        // The sender may have taken entries from a third node since its handshake, and this node's must not be appended to those.
        var (wanted, previous) = MetadataMessages.ReadPull(body);
        if (previous != Guid.Empty && log.IdAt(new Epoch(wanted.Value - 1)) is var own && own != Guid.Empty && own != previous)
        {
            LogDiffers?.Invoke(from);
            return null;
        }

        var metadata = log.Current;
        var current = metadata.Epoch;
        if (wanted.Value > 0 && wanted <= current && log.Entry(wanted) is null)
        {
            return MetadataMessages.Snapshot(metadata);
        }

        var entries = new List<byte[]>();
        var bytes = 0;
        for (var epoch = wanted; epoch.Value > 0 && epoch <= current; epoch = epoch.Next)
        {
            // The log may be truncated concurrently; the next pull then gets a snapshot.
            if (log.Entry(epoch) is not { } entry)
            {
                break;
            }

            if (entries.Count > 0 && (bytes + entry.Length > AnswerBytesWanted || entries.Count == Limits.MetadataEntriesPulledMax))
            {
                break;
            }

            entries.Add(entry);
            bytes += entry.Length;
        }

        return MetadataMessages.Entries(current, entries);
    }

    /// <summary>
    /// Whether this node may vote on the epoch, or has already applied it. The voters of epoch e are known only after applying e - 1, so a
    /// lagging node catches up first.
    /// </summary>
    private async Task<bool> MayVoteAsync(NodeId from, Epoch epoch)
    {
        var last = TakeOver.LastBefore(epoch);
        if (epoch > log.Current.Epoch.Next)
        {
            await catchUp.ToAsync(from, last ?? new Epoch(epoch.Value - 1));
        }

        var metadata = log.Current;
        if (recovery.IsReplaced(self.Id, metadata))
        {
            return false;
        }

        if (last is not null)
        {
            return metadata.Epoch == last;
        }

        return epoch.Value > 0
            && (epoch <= metadata.Epoch || (epoch == metadata.Epoch.Next && self.IsVoter(metadata) && !recovery.AbstainsFrom(epoch, metadata)));
    }

    /// <summary>Whether the change may be decided at this epoch. A takeover is voted on only by the remaining members, and only if the ordinary voters cannot
    /// decide anything: the nodes declared gone must be dead, and those declared to have lost their votes must really have lost them.</summary>
    private bool MayBeDecided(Epoch epoch, MetadataChange change) => (TakeOver.LastBefore(epoch), change) switch
    {
        (null, not TakeOver) => true,
        (not null, TakeOver taking) => taking.Problem(log.Current) is null
            && !taking.Gone.Any(liveness.IsAlive)
            && (!taking.Forgotten.Contains(self.Id) || recovery.AbstainsFrom(log.Current.Epoch.Next, log.Current)),
        _ => false,
    };

    /// <summary>Encodes the decided entry and this node's epoch for a lagging proposer; null if the entry was truncated.</summary>
    private byte[]? Decided(Epoch epoch) => log.Entry(epoch) is { } entry ? MetadataMessages.Decided(log.Current.Epoch, entry) : null;

    private void Leave()
    {
        if (Interlocked.Decrement(ref _working) == 0)
        {
            _idle.TrySetResult();
        }
    }
}
