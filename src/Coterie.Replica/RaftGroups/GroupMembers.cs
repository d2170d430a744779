using System.Collections.Immutable;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Replica.Tables;
using Coterie.Storage;

namespace Coterie.Replica.RaftGroups;

/// <summary>This node's Raft group members: one for each set of nodes that replicates a leader-based keyspace. Follows the metadata, and ticks all members
/// while any has work. A group without keyspaces is kept until the next range move, because a new keyspace with the same replicas continues the group's
/// log.</summary>
/// <remarks>An idle leader sends no heartbeats, and its followers do not time out. Instead, a broken connection or the failure detector reveals that a node is
/// down, and wakes that node's groups. A request from a client or from another member also wakes a group.</remarks>
public sealed class GroupMembers : ILeaderView, IAsyncDisposable
{
    private readonly GroupParts _parts;
    private readonly RaftMessageBatcher _messages;
    private readonly IMetadataView _metadata;
    private readonly IPeerLinks _links;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _gate = new();
    private volatile Dictionary<GroupId, GroupMember> _members = [];
    private readonly List<Task> _left = [];

    // The group whose member has been stopped to start over, and must not be started yet. Guarded by the lock.
    private GroupId? _startingOver;
    private Task _ticking = Task.CompletedTask;

    // The members match the metadata of this epoch or a later one. Zero before the start. Guarded by the lock.
    private Epoch _followed;

    // True while ticks are paused. Changed under the lock; read for every message.
    private volatile bool _isResting = true;

    public GroupMembers(GroupParts parts, IMetadataView metadata, IPeerLinks links)
    {
        _parts = parts;
        _messages = new RaftMessageBatcher(parts.Messenger);
        _metadata = metadata;
        _links = links;
    }

    public ProgressMark Progress { get; } = new("the timer of the Raft groups");

    /// <summary>Joins this node's current groups, and follows the metadata for future ones.</summary>
    public void Start()
    {
        _metadata.Changed += Follow;
        _links.LinkLost += Suspect;
        _parts.Liveness.Changed += OnLiveness;
        Follow(_metadata.Current, _metadata.Current);
    }

    public IReadOnlyList<GroupStatus> Status() => [.. _members.OrderBy(static one => one.Key).Select(static one => one.Value.Status)];

    /// <summary>Whether a member could not start because its log is damaged. Its rows may still be the only copy.</summary>
    public bool HasUnreadableLog { get; private set; }

    public NodeId? LeaderOf(GroupId group) => Find(group)?.Leader;

    public bool IsLeaving(GroupId group) => Find(group)?.IsLeaving ?? false;

    public async ValueTask DisposeAsync()
    {
        _metadata.Changed -= Follow;
        _links.LinkLost -= Suspect;
        _parts.Liveness.Changed -= OnLiveness;
        Task ticking;
        using (_gate.Enter())
        {
            _stopping.Cancel();
            ticking = _ticking;
        }

        await ticking;
        await Task.WhenAll(_left);
        foreach (var member in _members.Values)
        {
            await member.DisposeAsync();
        }

        _stopping.Dispose();
    }

    /// <summary>The member ids of each group led by this node that has just started or reached its target membership.</summary>
    public ImmutableSortedDictionary<GroupId, ulong> Arrived()
    {
        var arrived = ImmutableSortedDictionary.CreateBuilder<GroupId, ulong>();
        foreach (var (group, member) in _members)
        {
            if (member.Arrived is { } roster)
            {
                arrived.Add(group, roster);
            }
        }

        return arrived.ToImmutable();
    }

    /// <summary>Wakes the groups that this node leads, so that even an idle one can hand its leadership over.</summary>
    public void WakeLeaders()
    {
        foreach (var member in _members.Values.Where(member => member.Leader == _parts.Self))
        {
            member.WakeUp(_parts.Self);
        }
    }

    /// <summary>Removes all present entries from this node's Raft logs, once they are applied. Returns false at the timeout.</summary>
    public async Task<bool> TryDropLogsAsync(TimeSpan timeout)
    {
        var began = _parts.Time.GetTimestamp();
        foreach (var (member, last) in _members.Values.Select(static member => (member, member.Copy.Last.Index)).ToList())
        {
            while (last > 0 && !await member.TryDropLogAsync(last))
            {
                if (_stopping.IsCancellationRequested || _parts.Time.GetElapsedTime(began) >= timeout)
                {
                    return false;
                }

                await Task.Delay(_parts.Options.Tick, _parts.Time);
            }
        }

        return true;
    }

    /// <summary>Returns the state of this node's Raft replicas, and the metadata epoch that they reflect (zero before startup).</summary>
    internal (Epoch Epoch, ImmutableArray<GroupCopy> Copies) Copies()
    {
        using (_gate.Enter())
        {
            return (_followed, [.. _members.OrderBy(static one => one.Key).Select(static one => one.Value.Copy)]);
        }
    }

    internal GroupMember? Find(GroupId group) => _members.GetValueOrDefault(group);

    /// <summary>Whether this node has joined the group under its current member id. A founding member stores no id and counts as joined from the start, except
    /// in a split-off group, which it joins when the parent's log reaches the split.</summary>
    internal bool HasJoined(ReplicaGroup group) =>
        group.Roster.MemberIdOf(_parts.Self) is var memberId && new GroupStore(group.Id) is var store
        && (store.StoredMemberId(_parts.Engine) ?? (group.Roster.IsFounder(memberId) && (group.Roster.Parent is null || store.Exists(_parts.Engine)) ? memberId : -1)) == memberId;

    /// <summary>Starts and stops members to match the metadata, so that a member runs for exactly those groups that this node has joined.</summary>
    internal void Follow() => Follow(_metadata.Current, _metadata.Current);

    /// <summary>The groups whose leader's log contradicts that of the member here.</summary>
    internal List<(GroupId Group, NodeId Leader, long Term)> Disputes() =>
    [
        .. from one in _members
           let dispute = one.Value.Dispute
           where dispute is not null
           orderby one.Key
           select (one.Key, dispute.Value.Leader, dispute.Value.Term),
    ];

    /// <summary>Stops a group's member, discards its stored state, and starts a new one. Only one call may run at a time.</summary>
    internal async Task StartOverAsync(GroupId group, Func<Task> discard)
    {
        GroupMember? member;
        using (_gate.Enter())
        {
            var members = new Dictionary<GroupId, GroupMember>(_members);
            if (!members.Remove(group, out member))
            {
                return;
            }

            (_members, _startingOver) = (members, group);
        }

        await member.DisposeAsync();
        _parts.States.Set(group, RangeState.Recovering);
        await discard();
        using (_gate.Enter())
        {
            _startingOver = null;
        }

        Follow();
    }

    /// <summary>Resumes the ticks, because a member has work.</summary>
    private void WakeUp()
    {
        if (_isResting)
        {
            using (_gate.Enter())
            {
                BeginTicks();
            }
        }
    }

    private async Task TickAsync()
    {
        using var timer = new PeriodicTimer(_parts.Options.Tick, _parts.Time);
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token) && !TryPauseTicks())
            {
                Progress.Step();
                foreach (var member in _members.Values)
                {
                    member.Tick();
                }
            }

            _messages.Flush();
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
            Progress.Rest();
        }
    }

    /// <summary>Pauses the ticks if all members are idle.</summary>
    private bool TryPauseTicks()
    {
        using (_gate.Enter())
        {
            // Set the flag first: a member that wakes after it was checked then sees the pause and restarts the ticks.
            _isResting = true;
            _isResting = _members.Values.All(static member => member.IsIdle);
            if (_isResting)
            {
                Progress.Rest();
            }

            return _isResting;
        }
    }

    /// <summary>Restarts the ticks if they are paused. The caller must hold the lock.</summary>
    private void BeginTicks()
    {
        if (_isResting && !_stopping.IsCancellationRequested)
        {
            _isResting = false;
            _ticking = TickAsync();
        }
    }

    private void Follow(ClusterMetadata before, ClusterMetadata after)
    {
        using (_gate.Enter())
        {
            var members = new Dictionary<GroupId, GroupMember>(_members);
            var own = new HashSet<GroupId>();
            var hasNew = false;
            foreach (var group in _parts.GroupTables.Groups().Where(group => group.Roster.Has(_parts.Self) && !own.Contains(group.Id)))
            {
                // A node that left a group and rejoins gets a new member id and starts empty, so its old member is removed.
                if (members.TryGetValue(group.Id, out var known) && known.MemberId != group.Roster.MemberIdOf(_parts.Self))
                {
                    continue;
                }

                own.Add(group.Id);
                if (known is not null)
                {
                    known.Regroup(group, _parts.GroupTables.DividedSince(group.Id));
                }
                else if (group.Id != _startingOver && TryStart(group) is { } started)
                {
                    members.Add(group.Id, started);
                    hasNew = true;
                }
            }

            foreach (var (group, member) in after.Ring.Leaders is null ? [] : _members.Where(one => !own.Contains(one.Key)))
            {
                members.Remove(group);
                _left.Add(member.DisposeAsync().AsTask());
                _parts.States.Set(group, RangeState.Absent);
                GroupLog.Left(_parts.Logger, group);
            }

            _left.RemoveAll(static left => left.IsCompleted);
            _members = members;
            _followed = after.Epoch > _followed ? after.Epoch : _followed;
            if (hasNew)
            {
                BeginTicks();
            }
        }
    }

    /// <summary>Starts the group's member. Returns null if this node has not joined the group yet, or cannot read its log.</summary>
    private GroupMember? TryStart(ReplicaGroup group)
    {
        try
        {
            if (HasJoined(group))
            {
                var member = new GroupMember(_parts, _messages, group, WakeUp, Follow);
                GroupLog.Joined(_parts.Logger, group.Id, group.Nodes.Length);
                return member;
            }

            if (_parts.LastLoss > 0 && group.Roster.HasBegun)
            {
                _parts.States.Set(group.Id, RangeState.Recovering);
            }
        }
        catch (StorageCorruptException damage)
        {
            // The rest of the store is still served, and may be the only copy of its rows.
            HasUnreadableLog = true;
            GroupLog.LogDamaged(_parts.Logger, group.Id, damage.Message);
            _parts.States.Set(group.Id, RangeState.Recovering);
        }

        return null;
    }

    private void OnLiveness(NodeId node, bool isAlive)
    {
        if (!isAlive)
        {
            Suspect(node);
            return;
        }

        // Wake the groups of the node that came up: it may be missing entries, or may be the preferred leader.
        foreach (var member in _members.Values)
        {
            member.WakeUp(node);
        }
    }

    private void Suspect(NodeId node)
    {
        foreach (var member in _members.Values)
        {
            member.Suspect(node);
        }
    }
}
