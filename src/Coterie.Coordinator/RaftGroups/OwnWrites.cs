using System.Collections.Concurrent;
using Coterie.Cluster;
using Coterie.Cluster.Ring;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>Provides read-your-writes at ONE for a client that uses a single node. It tracks the partitions that were written through this node and that this
/// node's preferred replica may not have applied yet. If there is no Raft leader, a read at ONE proceeds with the existing data.</summary>
/// <remarks>Partitions are tracked by some bits of their token, so a collision costs a needless query to the leader. One query covers all earlier writes, so
/// under load few reads need to send one.</remarks>
internal sealed class OwnWrites(MemberCatchUp catchUp, ClusterContext cluster)
{
    private const int SlotBits = 14;
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(100);

    private readonly long[] _acknowledged = new long[1 << SlotBits];
    private readonly ConcurrentDictionary<GroupId, Times> _groups = [];

    public void Acknowledged(ReplicaSet members, Token token)
    {
        var now = cluster.Time.GetTimestamp();
        Atomic.Raise(ref _acknowledged[SlotOf(token)], now);
        Atomic.Raise(ref _groups.GetOrAdd(members.Group, static _ => new Times()).Acknowledged, now);
    }

    /// <param name="token">The partition's token; null if the read spans several partitions.</param>
    public bool MayBeMissed(ReplicaSet members, Token? token) =>
        _groups.TryGetValue(members.Group, out var times)
        && Volatile.Read(ref token is { } one ? ref _acknowledged[SlotOf(one)] : ref times.Acknowledged) >= Volatile.Read(ref times.AppliedBefore);

    /// <summary>Waits briefly until this node's preferred replica has applied all writes acknowledged so far.</summary>
    public async Task CatchUpAsync(ReplicaSet members)
    {
        var asked = cluster.Time.GetTimestamp();

        // One round trip to the leader, and one to each member if this node is none.
        var maxWait = cluster.Distances.Wait(MaxWait, trips: 1 + members.Count, members.Nodes.AsSpan());
        if (await catchUp.WaitAsync(members, cluster.Self, maxWait) && _groups.TryGetValue(members.Group, out var times))
        {
            Atomic.Raise(ref times.AppliedBefore, asked);
        }
    }

    private static int SlotOf(Token token) => (int)((ulong)token.Value >> (64 - SlotBits));

    private sealed class Times
    {
        /// <summary>When the latest write was acknowledged.</summary>
        public long Acknowledged;

        /// <summary>All writes acknowledged before this time have been applied.</summary>
        public long AppliedBefore;
    }
}
