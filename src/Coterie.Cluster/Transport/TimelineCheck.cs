using Coterie.Model.Metadata;

namespace Coterie.Cluster.Transport;

/// <summary>
/// The part of a handshake that keeps different histories of one cluster apart. It compares the two timelines, and the two metadata logs at
/// the lower of their epochs. An entry has a random id, so equal ids at an epoch mean equal logs up to it.
/// </summary>
/// <param name="own">Returns the timeline of this node's store.</param>
internal readonly struct TimelineCheck(TransportContext context, Func<Timeline?> own)
{
    private PeerTimelines Peers => context.PeerTimelines;

    /// <summary>Adds this node's timeline and its last log entry to its handshake.</summary>
    public Handshake AddTo(in Handshake ours) => ours.Reads >= RecordRollback.Since && own() is { } timeline
        ? ours with { Timeline = timeline, LastEntry = context.Gate.EntryAt(ours.Epoch) }
        : ours;

    /// <summary>Completes the judgement of a handshake, and records the result in <see cref="PeerTimelines"/>.</summary>
    /// <param name="refusal">The judgement so far. A conflict overrides a wrong version, which would otherwise stop this node.</param>
    /// <param name="isReply">Whether the peer has already judged this node's handshake.</param>
    public HandshakeRefusal Judge(in Handshake ours, in Handshake theirs, HandshakeRefusal refusal, bool isReply)
    {
        var isOfOtherCluster = ours.ClusterId != ClusterId.None && theirs.ClusterId != ClusterId.None && ours.ClusterId != theirs.ClusterId;
        var isOpen = refusal is HandshakeRefusal.None or HandshakeRefusal.Version
            or HandshakeRefusal.OtherTimeline or HandshakeRefusal.OtherLog;
        if (isOfOtherCluster || !isOpen)
        {
            return refusal;
        }

        // Only the node with the higher epoch can compare the logs. So a known difference stands until a reply says otherwise.
        var conflict = ConflictOf(ours.Timeline, ours.Epoch, theirs);
        var logsDiffer = isReply
            ? refusal == HandshakeRefusal.OtherLog
            : theirs.Epoch > ours.Epoch && Peers.ConflictWith(theirs.NodeId) == TimelineConflict.LogsDiffer;
        var known = conflict == TimelineConflict.None && logsDiffer ? TimelineConflict.LogsDiffer : conflict;
        Peers.Record(theirs.NodeId, theirs.Timeline, known);

        // A peer that is empty now may have had an old store, whose log was longer than the cluster's.
        if (known != TimelineConflict.None || (theirs.Epoch == Epoch.Zero && context.Epochs.Of(theirs.NodeId) > ours.Epoch))
        {
            context.Epochs.Forget(theirs.NodeId);
        }

        return conflict switch
        {
            TimelineConflict.None => refusal,
            TimelineConflict.LogsDiffer => HandshakeRefusal.OtherLog,
            _ => HandshakeRefusal.OtherTimeline,
        };
    }

    /// <summary>
    /// Judges an open connection's handshake again if this node's epoch has changed. Its store may have been empty at the handshake, or its
    /// log too short to compare. A conflict that was found in another way counts too.
    /// </summary>
    /// <param name="judgedAt">This node's epoch at the connection's last check.</param>
    /// <exception cref="IOException">There is a conflict, so the connection must end.</exception>
    public void Recheck(in Handshake theirs, ref Epoch judgedAt)
    {
        var current = context.Gate.Current;
        if (Peers.ConflictWith(theirs.NodeId) != TimelineConflict.None
            || (current != judgedAt && ConflictOf(own(), current, theirs) != TimelineConflict.None))
        {
            throw new IOException("its store belongs to another history of the cluster");
        }

        judgedAt = current;
    }

    /// <param name="epoch">This node's epoch, read before its timeline: a pending rollback may be recorded in between.</param>
    private TimelineConflict ConflictOf(Timeline? ours, Epoch epoch, in Handshake theirs)
    {
        if ((ours, theirs.Timeline) is not ({ } timeline, { } other))
        {
            return TimelineConflict.None;
        }

        var (conflict, entry) = (timeline.ConflictWith(other), context.Gate.EntryAt(theirs.Epoch));
        var logsDiffer = (entry != theirs.LastEntry && entry != Guid.Empty && theirs.LastEntry != Guid.Empty)
            || timeline.HasEntryInPlaceOf(other.Last, epoch) || other.HasEntryInPlaceOf(timeline.Last, theirs.Epoch);
        return conflict == TimelineConflict.None && logsDiffer ? TimelineConflict.LogsDiffer : conflict;
    }
}
