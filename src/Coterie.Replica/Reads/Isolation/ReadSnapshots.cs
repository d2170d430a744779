using Coterie.Cluster.Transport;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Storage;

namespace Coterie.Replica.Reads.Isolation;

/// <summary>
/// Opens the snapshots that reads use. If the coordinator has given a snapshot an id, the snapshot is kept until the coordinator releases
/// it or the read times out. See docs/decisions/0036-read-isolation.md.
/// </summary>
public sealed class ReadSnapshots(IStorageEngine engine, TombstoneCache tombstones, TimeProvider time) : IRequestHandler
{
    private const int IdBytes = 16;

    private static readonly TimeSpan HeldForMax = TimeSpan.FromMinutes(1);

    private readonly TrackedLock _lock = new();
    private readonly Dictionary<Guid, (ReadSnapshot Snapshot, ITimer Expiry)> _held = [];
    private bool _isClosed;

    public void Handle(in Request request)
    {
        var isValid = request.Body.Length == IdBytes;
        if (isValid)
        {
            Release(new Guid(request.Body, bigEndian: true));
        }

        request.Reply.Send(isValid ? ReplyStatus.Ok : ReplyStatus.Failed, []);
    }

    /// <summary>Releases all held snapshots, and refuses to hold more.</summary>
    public void Close()
    {
        Guid[] ids;
        using (_lock.Enter())
        {
            _isClosed = true;
            ids = [.. _held.Keys];
        }

        Array.ForEach(ids, Release);
    }

    /// <summary>Returns the snapshot for a command, which the caller must release. Null if it is gone, or too many are held.</summary>
    internal ReadSnapshot? TryAcquire(in ReadCommandReader command, CreationTime horizon, long deadline)
    {
        if (command.Snapshot is not { } id)
        {
            return new ReadSnapshot(engine, tombstones, command, horizon);
        }

        using (_lock.Enter())
        {
            if (_held.TryGetValue(id, out var held))
            {
                return held.Snapshot.Retain();
            }

            if (!command.OmitsRows || _isClosed || _held.Count == Limits.HeldSnapshotsMax)
            {
                return null;
            }

            var snapshot = new ReadSnapshot(engine, tombstones, command, horizon);
            _held.Add(id, (snapshot, ReleaseAt(id, deadline)));
            return snapshot.Retain();
        }
    }

    private ITimer ReleaseAt(Guid id, long deadline)
    {
        var left = time.GetElapsedTime(time.GetTimestamp(), deadline);
        var due = TimeSpan.FromTicks(Math.Clamp(left.Ticks, TimeSpan.TicksPerMillisecond, HeldForMax.Ticks));
        return time.CreateTimer(_ => Release(id), null, due, Timeout.InfiniteTimeSpan);
    }

    private void Release(Guid id)
    {
        (ReadSnapshot Snapshot, ITimer Expiry) held;
        using (_lock.Enter())
        {
            if (!_held.Remove(id, out held))
            {
                return;
            }
        }

        held.Expiry.Dispose();
        held.Snapshot.Release();
    }
}
