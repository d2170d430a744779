using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.Ranges;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Moves members of leader-based groups between nodes. On each node: makes room where it is to have a seat, and removes what it keeps of groups that it has left. And for all: says when a group has the members that it
/// was to have, and who is to take whose place next. See docs/decisions/0022-moving-ranges.md.
/// </summary>
public sealed class SeatKeeper(GroupMembers members, GroupParts parts, IMetadataView metadata, RingProposals proposals) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Longer than a read may take that was sent while the rows were still kept here.</summary>
    private static readonly TimeSpan ReadsAreOver = TimeSpan.FromMinutes(1);

    /// <summary>Since when this node is not in them; null: nothing of them is here.</summary>
    private readonly Dictionary<GroupId, long?> _left = [];

    /// <summary>The metadata, and who was alive, when everything was in its place: it is worked out again when one of them is another.</summary>
    private (ClusterMetadata? Metadata, int Alive) _settled;

    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(parts.Time.UntilNext(Interval), parts.Time, Stopping);
            var current = metadata.Current;
            if (current.Ring.Leaders is null)
            {
                continue;
            }

            await FollowAsync();
            if (members.Arrived() is { IsEmpty: false } arrived)
            {
                await proposals.TryAsync(new TakeSeats(arrived), Stopping);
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

        if (SeatPlan.Next(current, IsAlive) is { } change)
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
            if (!group.Seats.Has(parts.Self))
            {
                await ClearAsync(group.Id);
                continue;
            }

            _left.Remove(group.Id);
            // Who began with a part of another group's ranges waits for that one's log, unless the others have gone on without it.
            var seat = group.Seats.SeatOf(parts.Self);
            if ((group.Seats.HasBegun || !group.Seats.IsFounder(seat)) && !members.IsSeated(group) && await TryWriteAsync(RowsRemoval.ToTakeSeat(parts, new GroupStore(group.Id), seat, () => members.IsSeated(group), needsRows: group.Seats.IsFounder(seat))))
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

    /// <summary>False: there is no room; it is tried again.</summary>
    private async Task<bool> TryWriteAsync(RowsRemoval write) => parts.Writer.TryEnqueue(write) && await write.Done == WriteResult.Durable;
}
