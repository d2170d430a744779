using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Answers other nodes about the metadata log: votes, takes decided entries, hands out entries to who is behind. Asked about an epoch
/// that is decided, it answers with the entry, so a proposer that is behind learns instead of voting on the past.
/// </summary>
internal sealed class MetadataVoter(
    MetadataIdentity self, MetadataLog log, MetadataCatchUp catchUp, DurableAcceptor acceptor, VoterRecovery recovery, ILiveness liveness, ILogger logger) : IAsyncDisposable
{
    /// <summary>Entries go out in answers of about this size.</summary>
    private const int AnswerBytesWanted = 1024 * 1024;

    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _working = 1;

    public void Handle(in Request request)
    {
        if (Interlocked.Increment(ref _working) > Limits.MetadataRequestsMax)
        {
            Leave();
            request.Reply.Send(ReplyStatus.Overloaded, default);
            return;
        }

        // Awaited by DisposeAsync through the count.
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

                // Who has forgotten what it accepted cannot tell another who has how far the cluster had come.
                Verb.MetadataPull => recovery.IsUnresolved ? null : OnPull(body),
                _ => null,
            };
            reply.Send(answer is null ? ReplyStatus.Failed : ReplyStatus.Ok, answer);
        }
        catch (Exception problem) when (problem is not OperationCanceledException)
        {
            // The edge of a request: whatever went wrong (malformed bytes, a store that cannot write, broken agreement, which has been
            // told to the owner of the node), nothing was promised and nothing is acknowledged.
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
            // Somebody who was said to be gone is back, so that it will not be decided; nor was it, since who has applied it is further on and does not ask.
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

    private byte[] OnPull(byte[] body)
    {
        var wanted = MetadataMessages.ReadJustEpoch(body);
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
            // The log may be shortened meanwhile: who asks again is given a snapshot.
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
    /// Who votes on epoch e is known only to who has applied e - 1; so a node that is behind catches up before it answers. True also if
    /// the epoch is decided here.
    /// </summary>
    private async Task<bool> MayVoteAsync(NodeId from, Epoch epoch)
    {
        var last = TakeOver.LastBefore(epoch);
        if (epoch > log.Current.Epoch.Next)
        {
            await catchUp.ToAsync(from, last ?? new Epoch(epoch.Value - 1));
        }

        if (last is not null)
        {
            return log.Current.Epoch == last;
        }

        var metadata = log.Current;
        return epoch.Value > 0
            && (epoch <= metadata.Epoch || (epoch == metadata.Epoch.Next && self.IsVoter(metadata) && !recovery.AbstainsFrom(epoch, metadata)));
    }

    /// <summary>
    /// Only the remaining members take over, and only if nothing else can be decided meanwhile: who is said to be gone does not answer, and who is said to have forgotten its votes has.
    /// </summary>
    private bool MayBeDecided(Epoch epoch, MetadataChange change) => (TakeOver.LastBefore(epoch), change) switch
    {
        (null, not TakeOver) => true,
        (not null, TakeOver taking) => taking.Problem(log.Current) is null && !taking.Gone.Any(liveness.IsAlive) && (!taking.Forgotten.Contains(self.Id) || recovery.AbstainsFrom(log.Current.Epoch.Next, log.Current)),
        _ => false,
    };

    /// <summary>Null: it is not kept any more. The answer's epoch tells the proposer how far it is behind.</summary>
    private byte[]? Decided(Epoch epoch) => log.Entry(epoch) is { } entry ? MetadataMessages.Decided(log.Current.Epoch, entry) : null;

    private void Leave()
    {
        if (Interlocked.Decrement(ref _working) == 0)
        {
            _idle.TrySetResult();
        }
    }
}
