using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Paxos;

/// <summary>Collects the replies to one Paxos prepare until <see cref="Tally"/> has an outcome. Later replies are ignored.</summary>
internal sealed class PrepareRound(PromiseTally tally) : IReplySink
{
    // The waiter continues on the thread that delivered the reply, as with other requests.
    private readonly TaskCompletionSource<PromiseOutcome> _ended = new();
    private readonly TrackedLock _lock = new();
    private bool _hasEnded;

    /// <summary>The promises received. Read this only after the round has ended.</summary>
    public PromiseTally Tally => tally;

    public Task<PromiseOutcome> Ended => _ended.Task;

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        var reply = HeapRoom.HasForPart(body.Length) ? Read(status, body.ToArray()) : Read(ReplyStatus.Overloaded, []);
        PromiseOutcome outcome;
        using (_lock.Enter())
        {
            if (_hasEnded)
            {
                return;
            }

            outcome = tally.Add(slot, reply);
            _hasEnded = outcome != PromiseOutcome.Pending;
        }

        if (outcome != PromiseOutcome.Pending)
        {
            _ended.SetResult(outcome);
        }
    }

    /// <summary>Decodes a reply. Null if the request failed or the reply is malformed.</summary>
    public static PartitionReply? Read(ReplyStatus status, byte[] body)
    {
        try
        {
            return status == ReplyStatus.Ok ? PartitionReply.Read(body) : null;
        }
        catch (MalformedDataException)
        {
            return null;
        }
    }
}
