using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Replica.Deletes;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Completeness;

/// <summary>One table's rows in the ranges of one replica group that includes this node.</summary>
public readonly record struct HeldRange(StorageId Table, ReplicaGroup Group, bool IsLeaderBased, RangeState State);

/// <summary>
/// Says what this node holds of each range. Reads, moves, backups, status and the rules for stores all ask here. A range is absent unless a
/// stored state, a table's age or a running Raft member shows more. See docs/decisions/0007-complete-or-incomplete.md.
/// </summary>
public sealed class RangeStates(NodeId self, ReplicaMaps maps, LiveTables tables, HorizonIndex horizons, MemberStates members)
{
    /// <summary>How many copies this node is recovering: one for each leaderless table and replica group, and each Raft group.</summary>
    public int Recovering => CopiesIn(RangeState.Recovering);

    /// <summary>How many copies this node is recovering or has found to be lost.</summary>
    public int Lacking => CopiesIn(RangeState.Recovering, RangeState.Lost);

    /// <summary>How a read of a range in this state is answered. For an absent one, the sender chooses the replicas again.</summary>
    public static ReplyStatus AnswerTo(RangeState state) => state switch
    {
        RangeState.Complete => ReplyStatus.Ok,
        RangeState.Absent => ReplyStatus.Moved,
        _ => ReplyStatus.Failed,
    };

    /// <summary>The state of the token's range. It neither locks nor allocates, since every read asks.</summary>
    public RangeState Of(StorageId table, Token token) =>
        horizons.Of(table, token) is { } entry ? entry.RangeState
        : RaftMapOf(table)?.Lookup(token) is { Count: > 0 } replicas ? OfMember(replicas.Group, replicas.Contains(self))
        : RangeState.Absent;

    /// <summary>The least state of the tokens above <paramref name="after"/> and up to <paramref name="end"/>.</summary>
    public RangeState Of(StorageId table, Token after, Token end)
    {
        var states = horizons.Of(table) is { } leaderless
            ? leaderless.Entries.Where(entry => entry.Group.Overlaps(after, end)).Select(static entry => entry.RangeState)
            : RaftMapOf(table)?.Groups.Where(group => group.Overlaps(after, end)).Select(OfMember) ?? [];
        return states.DefaultIfEmpty(Of(table, end)).Min();
    }

    /// <summary>All ranges of which this node is a replica or is becoming one, including those of dropped tables.</summary>
    public List<HeldRange> Held() =>
    [
        .. horizons.Members().Select(static entry => new HeldRange(entry.Table, entry.Group, IsLeaderBased: false, entry.RangeState)),
        .. from keyspace in maps.Metadata.Stored.Values
           where keyspace.IsLeaderBased
           from one in maps.For(keyspace.Name)?.Groups ?? []
           where one.Roster.Has(self)
           let state = OfMember(one)
           from table in keyspace.Tables.Values
           select new HeldRange(table.StorageId, one, IsLeaderBased: true, state),
    ];

    /// <summary>Counts the leaderless groups that this node is receiving in a range move, and those not ready for the next step.</summary>
    public (int All, int Unready) Receiving()
    {
        var receiving = horizons.Members().FindAll(entry => !entry.Group.IsHeldBack && entry.Group.Receiving.Contains(self));
        return (receiving.Count, receiving.Count(entry => !entry.IsOpen || !entry.State.IsReady(entry.Group, self)));
    }

    private int CopiesIn(params RangeState[] states) => Held().Where(range => states.Contains(range.State))
        .DistinctBy(static range => (range.IsLeaderBased ? default : range.Table, range.Group.Name, range.Group.Id)).Count();

    private ReplicaMap? RaftMapOf(StorageId table) =>
        tables.IsLeaderBased(table) && tables.Find(table) is { } schema ? maps.For(schema.Keyspace) : null;

    private RangeState OfMember(ReplicaGroup group) => OfMember(group.Id, group.Present.Contains(self));

    /// <param name="isPresent">False if this node is only joining the group, or is not in it.</param>
    private RangeState OfMember(GroupId group, bool isPresent)
    {
        var state = members.Of(group);

        // Until a split-off group has started, its rows are written and fetched with those of its parent.
        if (state is RangeState.Absent or RangeState.Complete
            && maps.Metadata.Ring.Leaders?.Groups.GetValueOrDefault(group) is { HasBegun: false, Parent.Group: var parent })
        {
            state = members.Of(parent);
        }

        return state == RangeState.Recovering && !isPresent ? RangeState.Filling : state;
    }
}
