using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Threading;

namespace Coterie.Coordinator.Paxos;

/// <summary>One round of prepares. Ends when <see cref="Tally"/> says what follows; what comes later is not looked at.</summary>
internal sealed class PrepareRound(PromiseTally tally) : IReplySink
{
    // Who waits goes on where the answer came in, as other requests do.
    private readonly TaskCompletionSource<PromiseOutcome> _ended = new();
    private readonly TrackedLock _lock = new();
    private bool _hasEnded;

    /// <summary>To be read when the round has ended.</summary>
    public PromiseTally Tally => tally;

    public Task<PromiseOutcome> Ended => _ended.Task;

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        var reply = Read(status, body.ToArray());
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

    /// <summary>Null: the replica has not done what it was asked for, or what it says makes no sense.</summary>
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
