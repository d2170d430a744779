using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;
using Coterie.Replica.Completeness;

namespace Coterie.Replica.Ranges;

/// <summary>Reports this node's progress in receiving moving ranges: their rows and, in the last step, their Paxos state.</summary>
public sealed class RingProgressHandler(IMetadataView metadata, RangeStates ranges) : IRequestHandler
{
    private long _paxos;

    /// <summary>Records that no accepted Paxos proposal is pending in the received ranges, as of this ring epoch.</summary>
    public void PaxosIsHandedOver(Epoch ring) => Atomic.Raise(ref _paxos, ring.Value);

    public void Handle(in Request request) => request.Reply.Send(ReplyStatus.Ok, Progress().ToBytes());

    private RingProgress Progress()
    {
        var ring = metadata.Current.Ring;
        var (all, unready) = ranges.Receiving();
        var lacksPaxos = all > 0 && ring.Change?.Step == RingStep.Joint && Volatile.Read(ref _paxos) < ring.Epoch.Value;
        return new RingProgress(ring.Epoch, all, unready + (lacksPaxos ? 1 : 0));
    }
}
