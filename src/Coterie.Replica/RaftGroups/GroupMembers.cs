using System.Collections.Immutable;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// The groups that this node is a member of: one for each set of nodes that keeps rows of a leader-based keyspace. Follows the metadata, and gives all of
/// them their ticks, as long as one of them has something to do. A group that no keyspace needs any more stays until ranges first move: its log is what the next keyspace with these replicas begins from.
/// </summary>
/// <remarks>
/// A leader that rests says nothing, and nobody doubts it for that. It is missed when the connection to it breaks, or when the failure detector misses its node: both wake the groups that
/// the node is a member of, and so do a client's request, and a member that wants something.
/// </remarks>
public sealed class GroupMembers : ILeaderView, IAsyncDisposable
{
    /// <summary>So long a message between members may be on its way.</summary>
    private static readonly TimeSpan MessageTimeout = TimeSpan.FromSeconds(1);

    private readonly GroupParts _parts;
    private readonly RaftMessageBatcher _messages;
    private readonly IMetadataView _metadata;
    private readonly IPeerLinks _links;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TrackedLock _gate = new();
    private volatile Dictionary<GroupId, GroupMember> _members = [];
    private readonly List<Task> _left = [];
    private Task _ticking = Task.CompletedTask;

    // Nobody gets ticks. Changed under the gate; read by every message.
    private volatile bool _isResting = true;

    public GroupMembers(GroupParts parts, IMetadataView metadata, IPeerLinks links)
    {
        _parts = parts;
        _messages = new RaftMessageBatcher(parts.Messenger, MessageTimeout);
        _metadata = metadata;
        _links = links;
    }

    public ProgressMark Progress { get; } = new("the timer of the Raft groups");

    /// <summary>Takes part in the groups there are, and in those to come.</summary>
    public void Start()
    {
        _metadata.Changed += Follow;
        _links.LinkLost += Suspect;
        _parts.Liveness.Changed += OnLiveness;
        Follow(_metadata.Current, _metadata.Current);
    }

    public IReadOnlyList<GroupStatus> Status() => [.. _members.OrderBy(static one => one.Key).Select(static one => one.Value.Status)];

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

    /// <summary>The groups that this node leads that have begun, or whose members are those that were to come, each with its seats.</summary>
    public ImmutableSortedDictionary<GroupId, ulong> Arrived()
    {
        var arrived = ImmutableSortedDictionary.CreateBuilder<GroupId, ulong>();
        foreach (var (group, member) in _members)
        {
            if (member.Arrived is { } seats)
            {
                arrived.Add(group, seats);
            }
        }

        return arrived.ToImmutable();
    }

    internal GroupMember? Find(GroupId group) => _members.GetValueOrDefault(group);

    /// <summary>
    /// What is stored here, if anything, is of this seat. Who began with the group has never taken one; if it has a part of another's ranges, it begins here where that one's log says so.
    /// </summary>
    internal bool IsSeated(ReplicaGroup group) =>
        group.Seats.SeatOf(_parts.Self) is var seat && new GroupStore(group.Id) is var store
        && (store.TakenSeat(_parts.Engine) ?? (group.Seats.IsFounder(seat) && (group.Seats.Parent is null || store.Exists(_parts.Engine)) ? seat : -1)) == seat;

    /// <summary>Takes part in groups in which this node has its seat by now, and in no others.</summary>
    internal void Follow() => Follow(_metadata.Current, _metadata.Current);

    /// <summary>A member has something to do.</summary>
    private void Stirred()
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
            while (await timer.WaitForNextTickAsync(_stopping.Token) && !TryRest())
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
            // The node stops.
            Progress.Rest();
        }
    }

    /// <summary>Nobody needs a tick. At format level 0 there may be members of 0.1.0, which take a leader that says nothing for dead.</summary>
    private bool TryRest()
    {
        if (_metadata.Current.FormatLevel == FormatLevel.Zero)
        {
            return false;
        }

        using (_gate.Enter())
        {
            // In this order: who is stirred after it has been asked sees that all rest, and begins anew.
            _isResting = true;
            _isResting = _members.Values.All(static member => member.IsSettled);
            if (_isResting)
            {
                Progress.Rest();
            }

            return _isResting;
        }
    }

    /// <summary>Under the gate.</summary>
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
            foreach (var group in _parts.GroupTables.Groups().Where(group => group.Seats.Has(_parts.Self) && !own.Contains(group.Id)))
            {
                // Who has left a group and is to come into it again has another seat, and begins with nothing: the member that it was goes.
                if (members.TryGetValue(group.Id, out var known) && known.Seat != group.Seats.SeatOf(_parts.Self))
                {
                    continue;
                }

                own.Add(group.Id);
                if (known is not null)
                {
                    known.Regroup(group, _parts.GroupTables.DividedSince(group.Id));
                }
                else if (IsSeated(group))
                {
                    members.Add(group.Id, new GroupMember(_parts, _messages, group, Stirred, Follow));
                    GroupLog.Joined(_parts.Logger, group.Id, group.Nodes.Length);
                    hasNew = true;
                }
            }

            foreach (var (group, member) in after.Ring.Leaders is null ? [] : _members.Where(one => !own.Contains(one.Key)))
            {
                members.Remove(group);
                _left.Add(member.DisposeAsync().AsTask());
                GroupLog.Left(_parts.Logger, group);
            }

            _left.RemoveAll(static left => left.IsCompleted);
            _members = members;
            if (hasNew)
            {
                BeginTicks();
            }
        }
    }

    private void OnLiveness(NodeId node, bool isAlive)
    {
        if (!isAlive)
        {
            Suspect(node);
            return;
        }

        // It may lack entries, and may be the one that should lead.
        foreach (var member in _members.Values)
        {
            member.Stir(node);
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
