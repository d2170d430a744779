using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Replica.Ranges;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Moves Raft group members between nodes. Locally, it clears old data before this node joins a group, and after it has left one. For the
/// cluster, it reports when a group has reached its target members, and plans the next replacement. See
/// docs/decisions/0022-moving-ranges.md. Members start over in the same loop, so that no two of these removals overlap.
/// </summary>
public sealed class RaftMembershipSync(GroupMembers members, GroupParts parts, IMetadataView metadata, RingProposals proposals) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>The delay before a former member deletes a group's rows. It outlasts any read that was sent while this node was still a member.</summary>
    private static readonly TimeSpan ReadsAreOver = TimeSpan.FromMinutes(1);

    private readonly LogDisputes _disputes = new(members, parts);

    /// <summary>For each group that this node is not in, when the node first noticed that; null once the group's local data is deleted.</summary>
    private readonly Dictionary<GroupId, long?> _left = [];

    /// <summary>The metadata and live node count for which the last planning found nothing to move. Planning runs again when either changes.</summary>
    private (ClusterMetadata? Metadata, int Alive) _settled;

    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(parts.Time.UntilNext(Interval), parts.Time, Stopping);
            await _disputes.SettleAsync(Stopping);
            var current = metadata.Current;
            if (current.Ring.Leaders is null)
            {
                continue;
            }

            await FollowAsync();
            if (members.Arrived() is { IsEmpty: false } arrived)
            {
                await proposals.TryAsync(new ConfirmRaftMembers(arrived), Stopping);
            }
            else if (current.Ring.Change is null && proposals.IsFirst(current))
            {
                await PlanAsync(current);
            }
        }
    }

    private async Task PlanAsync(ClusterMetadata current)
    {
        var alive = new HashCode();
        foreach (var node in current.Nodes.Keys.Where(IsAlive))
        {
            alive.Add(node);
        }

        var now = (current, alive.ToHashCode());
        if (ReferenceEquals(_settled.Metadata, current) && _settled.Alive == now.Item2)
        {
            return;
        }

        if (RaftMembershipPlan.Next(current, IsAlive) is { } change)
        {
            await proposals.TryAsync(change, Stopping);
        }
        else
        {
            _settled = now;
        }
    }

    private bool IsAlive(NodeId node) => node == parts.Self || parts.Liveness.IsAlive(node);

    private async Task FollowAsync()
    {
        foreach (var group in parts.GroupTables.Groups().DistinctBy(static group => group.Id).ToList())
        {
            Stopping.ThrowIfCancellationRequested();
            if (!group.Roster.Has(parts.Self))
            {
                await ClearAsync(group.Id);
                continue;
            }

            _left.Remove(group.Id);
            if (members.Find(group.Id) is not null)
            {
                // Either the node has joined, or its member under an earlier id has not stopped writing yet.
                continue;
            }

            // A founding member of a split-off group waits for the parent's log, unless the group has started without it.
            var memberId = group.Roster.MemberIdOf(parts.Self);
            if ((group.Roster.HasBegun || !group.Roster.IsFounder(memberId)) && !members.HasJoined(group)
                && await TryWriteAsync(RowsRemoval.ToJoin(
                    parts, new GroupStore(group.Id), memberId, () => members.HasJoined(group), needsRows: group.Roster.IsFounder(memberId))))
            {
                GroupLog.Seated(parts.Logger, group.Id);
                members.Follow();
            }
        }
    }

    private async Task ClearAsync(GroupId group)
    {
        var now = parts.Time.GetTimestamp();
        if (!_left.TryGetValue(group, out var since))
        {
            _left[group] = now;
        }
        else if (since is { } left && parts.Time.GetElapsedTime(left, now) >= ReadsAreOver)
        {
            if (parts.GroupTables.RangesOf(group).TrueForAll(parts.Engine.HasNoRows) || await TryWriteAsync(RowsRemoval.ToLeave(parts, new GroupStore(group))))
            {
                _left[group] = null;
            }
        }
    }

    /// <summary>Returns false if the write was refused or failed. It is retried later.</summary>
    private async Task<bool> TryWriteAsync(RowsRemoval write) => parts.Writer.TryEnqueue(write) && await write.Done == WriteResult.Durable;
}
