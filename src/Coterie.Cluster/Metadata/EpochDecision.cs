using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Drives a <see cref="Proposer"/> for one epoch: sends its messages to the voters and feeds it their replies. The messenger delivers
/// exactly one reply or timeout per message, so every attempt ends.
/// </summary>
/// <param name="offering">Called before voters are asked to accept a value.</param>
internal sealed class EpochDecision(IMessenger messenger, Epoch epoch, ImmutableArray<IPEndPoint> voters, Proposer proposer, Action offering)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How many voters replied in the last attempt, whether they granted or refused.</summary>
    public int Answered { get; private set; }

    /// <summary>A voter that reported the epoch as already decided, and that voter's current epoch.</summary>
    public (IPEndPoint Voter, Epoch Epoch)? Ahead { get; private set; }

    /// <summary>Runs one ballot. Returns the decided entry (possibly another proposer's), or null to retry after a pause.</summary>
    public async Task<ReadOnlyMemory<byte>?> AttemptAsync(CancellationToken cancellationToken)
    {
        var output = proposer.Begin();
        Answered = 0;
        while (output is ProposerOutput.SendPrepare or ProposerOutput.SendAccept)
        {
            var replies = new ReplyQueue(voters.Length);
            var preparing = output == ProposerOutput.SendPrepare;
            Send(preparing, replies);
            output = ProposerOutput.None;
            for (var i = 0; i < voters.Length && output == ProposerOutput.None; i++)
            {
                var reply = await replies.NextAsync(cancellationToken);
                output = Give(reply, preparing, out var decided);
                if (decided is not null)
                {
                    return decided;
                }
            }
        }

        // The cast matters: a bare null would convert through an array to an empty memory, making a failed attempt look like an empty
        // decided entry.
        return output == ProposerOutput.Decided ? proposer.Value : (ReadOnlyMemory<byte>?)null;
    }

    private void Send(bool preparing, ReplyQueue replies)
    {
        if (!preparing)
        {
            offering();
        }

        var verb = preparing ? Verb.MetadataPrepare : Verb.MetadataAccept;
        var body = preparing
            ? MetadataMessages.Prepare(epoch, proposer.Ballot)
            : MetadataMessages.Accept(epoch, proposer.Ballot, proposer.Value.Span);
        for (var slot = 0; slot < voters.Length; slot++)
        {
            messenger.SendTo(voters[slot], verb, body, AnswerTimeout, replies, slot);
        }
    }

    private ProposerOutput Give(in ReplyQueue.Reply reply, bool preparing, out byte[]? decided)
    {
        decided = null;
        if (reply.Status != ReplyStatus.Ok)
        {
            return proposer.OnNoAnswer(reply.Slot);
        }

        try
        {
            var output = preparing ? GivePrepareReply(reply, out decided) : GiveAcceptReply(reply, out decided);
            Answered += preparing ? 1 : 0;
            return output;
        }
        catch (MalformedDataException)
        {
            return proposer.OnNoAnswer(reply.Slot);
        }
    }

    private ProposerOutput GivePrepareReply(in ReplyQueue.Reply reply, out byte[]? decided)
    {
        var answer = MetadataMessages.ReadPrepareAnswer(reply.Body, out var current, out var entry);
        decided = answer is null ? CheckedEntry(entry, reply.Slot, current) : null;
        if (answer is not { } given)
        {
            return ProposerOutput.None;
        }

        if (given.Accepted > Ballot.None)
        {
            // Validate the value: this node may have to propose it, and every node must be able to read it.
            LogEntry.Read(given.Value.Span);
        }

        return proposer.OnPrepareReply(reply.Slot, given);
    }

    private ProposerOutput GiveAcceptReply(in ReplyQueue.Reply reply, out byte[]? decided)
    {
        var answer = MetadataMessages.ReadAcceptAnswer(reply.Body, out var current, out var entry);
        decided = answer is null ? CheckedEntry(entry, reply.Slot, current) : null;
        return answer is { } given ? proposer.OnAcceptReply(reply.Slot, given) : ProposerOutput.None;
    }

    private byte[] CheckedEntry(byte[] entry, int voter, Epoch current)
    {
        LogEntry.Read(entry);
        Ahead = (voters[voter], current);
        return entry;
    }
}
