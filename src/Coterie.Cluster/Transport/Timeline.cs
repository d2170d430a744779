using System.Buffers;
using System.IO.Hashing;
using System.Text;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Transport;

/// <summary>
/// Says which history of the cluster a store belongs to. Each rollback begins a new timeline, and nodes connect only within one.
/// See docs/decisions/0052-rollbacks.md.
/// </summary>
/// <param name="Last">The last rollback that the store has recorded.</param>
/// <param name="Pending">The snapshot on which the store has started since, if that rollback is not recorded yet.</param>
public readonly record struct Timeline(Rollback Last, long? Pending = null) : IWritable
{
    public const int Bytes = Rollback.Bytes + 1 + sizeof(long);

    /// <summary>The value of <see cref="Rollback.Snapshot"/> for a snapshot's name. It is never <see cref="Rollback.Declared"/>.</summary>
    public static long SnapshotNamed(string name) => (long)XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(name)) | 1;

    /// <summary>How a store on this timeline stands to a peer's store.</summary>
    public TimelineConflict ConflictWith(Timeline peer) => (Pending, peer.Pending) switch
    {
        (null, null) => Last.Time == peer.Last.Time ? TimelineConflict.None
            : Last.Time > peer.Last.Time ? TimelineConflict.PeerMissedRollback
            : Last.Time == 0 || Last.Time == peer.Last.Previous ? TimelineConflict.MissedRollback
            : TimelineConflict.MissedRollbackByClock,
        ({ } own, { } theirs) => Last.Time == peer.Last.Time && own == theirs ? TimelineConflict.None : TimelineConflict.PeerLacksSnapshot,
        (not null, null) => IsRecordedIn(peer.Last) ? TimelineConflict.None : TimelineConflict.PeerLacksSnapshot,
        (null, not null) => peer.IsRecordedIn(Last) ? TimelineConflict.None : TimelineConflict.PeerIsOnSnapshot,
    };

    /// <summary>
    /// Whether a store on this timeline has another log entry in place of the one that recorded a peer's rollback. Its snapshot is then
    /// from the undone time, although it was declared or has the same name.
    /// </summary>
    /// <param name="epoch">The last epoch of the store's log.</param>
    public bool HasEntryInPlaceOf(Rollback record, Epoch epoch) => IsRecordedIn(record) && epoch >= record.Epoch;

    public void Write(IBufferWriter<byte> destination)
    {
        Last.Write(destination);
        destination.WriteBoolean(Pending is not null);
        destination.WriteInt64(Pending.GetValueOrDefault());
    }

    /// <exception cref="MalformedDataException">The bytes are not a timeline.</exception>
    public static Timeline Read(ref ByteReader reader)
    {
        var (last, isPending, snapshot) = (Rollback.Read(ref reader), reader.ReadBoolean("pending rollback"), reader.ReadInt64());
        return new Timeline(last, isPending ? snapshot : null);
    }

    /// <summary>
    /// Whether a record is that of the pending rollback. Other nodes have then recorded it before this one started. A declared store
    /// matches any name, because the operator has chosen it. A named one does not match a declared rollback, which may have undone it.
    /// </summary>
    private bool IsRecordedIn(Rollback record) => Pending is { } snapshot && record.Previous == Last.Time && record.Time > Last.Time
        && (snapshot == record.Snapshot || snapshot == Rollback.Declared);
}
