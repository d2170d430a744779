using System.Collections.Concurrent;
using Coterie.Cluster.Ring;
using Coterie.Model;
using Coterie.Model.Ids;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Remembers which rows this node has acknowledged writes of since the replicas that it reads were last known to have all: a client that writes and reads through one node meets its own
/// writes, also at ONE. Without a leader, ONE goes on with what is there.
/// </summary>
/// <remarks>
/// Rows are told apart by some bits of their tokens: who shares them with a row that was written waits without need, for one question to the leader. What that question has shown holds for all
/// writes before it, so under load few reads ask.
/// </remarks>
internal sealed class OwnWrites(MemberCatchUp catchUp, TimeProvider time, NodeId self)
{
    private const int SlotBits = 14;
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);

    private readonly long[] _acknowledged = new long[1 << SlotBits];
    private readonly ConcurrentDictionary<GroupId, Times> _groups = [];

    public void Acknowledged(ReplicaSet members, Token token)
    {
        var now = time.GetTimestamp();
        Atomic.Raise(ref _acknowledged[SlotOf(token)], now);
        Atomic.Raise(ref _groups.GetOrAdd(members.Group, static _ => new Times()).Acknowledged, now);
    }

    /// <param name="token">Of the partition; null: more than one is read.</param>
    public bool MayBeMissed(ReplicaSet members, Token? token) =>
        _groups.TryGetValue(members.Group, out var times)
        && Volatile.Read(ref token is { } one ? ref _acknowledged[SlotOf(one)] : ref times.Acknowledged) >= Volatile.Read(ref times.AppliedBefore);

    /// <summary>Returns when the replica that this node asks first has everything that was acknowledged before, or after a short time.</summary>
    public async Task CatchUpAsync(ReplicaSet members)
    {
        var asked = time.GetTimestamp();
        if (await catchUp.WaitAsync(members, self, Patience) && _groups.TryGetValue(members.Group, out var times))
        {
            Atomic.Raise(ref times.AppliedBefore, asked);
        }
    }

    private static int SlotOf(Token token) => (int)((ulong)token.Value >> (64 - SlotBits));

    private sealed class Times
    {
        /// <summary>When the latest write was.</summary>
        public long Acknowledged;

        /// <summary>What was acknowledged earlier is there.</summary>
        public long AppliedBefore;
    }
}
