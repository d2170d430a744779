using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// This node's member of one Raft group. Thread-safe: every call, from outside or from the writer, takes the lock as
/// <see cref="MemberContext"/> describes and is passed to the responsible component.
/// </summary>
internal sealed class GroupMember : IAsyncDisposable
{
    /// <summary>The ticks without requests (10 s) before a group is idle: time for members to learn the leader, and for a leadership transfer.</summary>
    private const int QuietTicksMin = 200;

    private readonly MemberContext _context;
    private readonly RaftMessageBatcher _messages;
    private readonly GroupRequests _requests;
    private readonly MemberRestore _restore;
    private readonly RaftDriver _driver;
    private readonly MemberChanges _memberChanges;
    private readonly TimestampProposer _stamps;
    private readonly Action _wakeUp;
    private readonly Action _divided;
    private int _quietTicks;

    /// <param name="wakeUp">Called outside the lock when the member has work and needs ticks.</param>
    /// <param name="divided">Called outside the lock when groups split from this one have been created on this node.</param>
    /// <exception cref="MalformedDataException">The log on disk is corrupt.</exception>
    public GroupMember(GroupParts parts, RaftMessageBatcher messages, ReplicaGroup group, Action wakeUp, Action divided)
    {
        (_messages, _wakeUp, _divided) = (messages, wakeUp, divided);
        var store = new GroupStore(group.Id);
        var alone = group is { Roster.IsMoving: false, Present.Length: 1 } ? Membership.Only(group.Roster.MemberIdOf(parts.Self)) : null;
        var stored = store.Load(parts.Engine, group.Roster.Founders, parts.LastLoss, parts.LostMemberships.Excludes(group), alone);
        var core = new RaftCore(group.Roster.MemberIdOf(parts.Self), stored.State, stored.Log, parts.Options.Raft, new Random(parts.Random.Next()))
        {
            IsPassive = stored.IsPassive,
        };
        if (!group.Roster.HasBegun)
        {
            // Writes to the new group's ranges are waiting for its first leader.
            core.CampaignSoon();
        }

        _context = new MemberContext(parts, group, store, core, new LogStamps(parts.Time, stored.Stamp));
        _requests = new GroupRequests(_context, Compared);
        State = new GroupStateMachine(_context, _requests, stored, EntriesWritten);
        Source = new RestoreSource(_context, State);
        _restore = new MemberRestore(_context, State, stored.IsFetching, Restored);
        _stamps = new TimestampProposer(_context);
        _driver = new RaftDriver(_context, messages, _requests, State, _restore, _stamps, LogWritten);
        _memberChanges = new MemberChanges(_context, _stamps) { DividedAt = parts.GroupTables.DividedSince(group.Id) };
        Rounds = new RoundMember(_context, State.Snapshots, _stamps, _restore, RoundChanged);
        _restore.RestartGroupIfChosen();
    }

    /// <inheritdoc cref="MemberContext.MemberId"/>
    public int MemberId => _context.MemberId;

    /// <summary>True if the metadata's target membership of the group excludes this member.</summary>
    public bool IsLeaving => (_context.Group.Roster.Wanted >> MemberId & 1) == 0;

    /// <summary>The state machine that applies the group's log to this node's tables.</summary>
    public GroupStateMachine State { get; }

    /// <summary>Serves other members that are missing rows.</summary>
    public RestoreSource Source { get; }

    /// <summary>Serves the node that compares the group's members.</summary>
    public RoundMember Rounds { get; }

    /// <summary>True if the group has a leader and no recent requests, and this member has all rows and a fully applied log.</summary>
    public bool IsIdle
    {
        get
        {
            using (_context.Gate.Enter())
            {
                var log = _context.Core.Log;
                return Volatile.Read(ref _quietTicks) >= QuietTicksMin && _context.Leader is not null
                    && !_memberChanges.HasWork && !_stamps.HasWork && _driver.IsLogIdle && !_context.NeedsRows
                    && !State.Snapshots.HasWork && !_context.IsOutvoted
                    && log.Committed == log.LastIndex && State.Applied == log.Committed;
            }
        }
    }

    public GroupStatus Status
    {
        get
        {
            using (_context.Gate.Enter())
            {
                var core = _context.Core;
                return new GroupStatus(
                    _context.Group, core.Role, core.Term, _context.Leader, core.Log.Committed, State.Applied, core.Log.Bytes, _driver.LeaderChanges, core.IsPassive, _context.IsClosed)
                {
                    Loss = _restore.Loss,
                    MemberId = MemberId,
                };
            }
        }
    }

    public GroupCopy Copy
    {
        get
        {
            using (_context.Gate.Enter())
            {
                var core = _context.Core;
                return new(_context.Store.Group, core.Term, core.Log.Last, core.Log.Membership, core.IsPassive, _context.NeedsRows);
            }
        }
    }

    /// <summary>The group's leader; null if this member knows of none.</summary>
    public NodeId? Leader
    {
        get
        {
            using (_context.Gate.Enter())
            {
                return _context.Leader;
            }
        }
    }

    /// <summary>The leader whose log contradicts this member's, and its term; null if there is none.</summary>
    public (NodeId Leader, long Term)? Dispute
    {
        get
        {
            using (_context.Gate.Enter())
            {
                var core = _context.Core;
                return core.DisputedLeader is { } leader && _context.NodeAt(leader) is { } node ? (node, core.Term) : null;
            }
        }
    }

    public GroupProgress Progress
    {
        get
        {
            using (_context.Gate.Enter())
            {
                var core = _context.Core;
                return new GroupProgress(core.Term, core is { Role: RaftRole.Leader, KnowsCommitted: true }, core.Log.Committed, State.Applied);
            }
        }
    }

    /// <summary>The bit mask of member ids, if this member leads and the group has reached a target membership that the metadata does not record yet; otherwise
    /// null.</summary>
    public ulong? Arrived
    {
        get
        {
            using (_context.Gate.Enter())
            {
                return _memberChanges.Arrived;
            }
        }
    }

    /// <summary>Applies a metadata change: the group's current or target members have changed, or the group is being split.</summary>
    /// <param name="dividedAt">The epoch of a pending split; null if there is none, or the new groups have started.</param>
    public void Regroup(ReplicaGroup group, Epoch? dividedAt)
    {
        if (_context.Group.Roster.Equals(group.Roster) && _memberChanges.DividedAt == dividedAt)
        {
            return;
        }

        using (_context.Gate.Enter())
        {
            (_context.Group, _memberChanges.DividedAt) = (group, dividedAt);
            _restore.RestartGroupIfChosen();
        }

        WakeUp();
    }

    public void Tick()
    {
        using (_context.Gate.Enter())
        {
            if (_context.IsStopped)
            {
                return;
            }

            // A leader must rest last, or its followers would campaign. Their disks may be as far behind as its own.
            if (_context.Core.Role != RaftRole.Leader || State.Applied == _context.Core.Log.LastIndex)
            {
                Interlocked.Increment(ref _quietTicks);
            }

            _driver.Tick();
            State.Snapshots.Tick();
            State.Resend();
            _requests.DropExpired();
            _context.WriteIds.Follow();
            if (!_context.NeedsRows)
            {
                // Compact only if no rows are missing, since the log may hold this node's only copy of the missing rows.
                _driver.ShortenLog();
            }

            _restore.Tick(_driver.IsLogIdle);
            _memberChanges.Tick();
            _stamps.Tick();
            _driver.PlaceLeader();
            _driver.Run();
        }

        SendOutput();
    }

    /// <summary>
    /// Drops the log up to the index, however small it is. Returns false if that is not possible now. A leader refuses until every member
    /// has those entries, since one that lacks them would have to fetch all rows.
    /// </summary>
    public async Task<bool> TryDropLogAsync(long index)
    {
        LogShortening? write = null;
        using (_context.Gate.Enter())
        {
            // Another leader may have cut off the end of the log.
            var log = _context.Core.Log;
            index = Math.Min(index, log.LastIndex);
            if (!_context.IsStopped && !_context.NeedsRows && !_context.Core.IsNeededByFollower(index))
            {
                _context.WriteIds.Follow();
                write = LogShortening.TryBegin(
                    log, index, State.SweepPermits.Permit(), _context.Stamps.Greatest, _context.Store, _context.Parts);
            }
        }

        return write is not null && await write.Done == WriteResult.Durable;
    }

    public void Suspect(NodeId node)
    {
        using (_context.Gate.Enter())
        {
            if (_context.Group.Roster.MemberIdOf(node) is >= 0 and var member)
            {
                _context.Core.Suspect(member);
            }
        }

        WakeUp(node);
    }

    /// <summary>Wakes this member if the given node is in the group, since there may be work to do.</summary>
    public void WakeUp(NodeId node)
    {
        if (_context.Group.Contains(node))
        {
            WakeUp();
        }
    }

    /// <exception cref="MalformedDataException">The message is not one that the sender may send to this member.</exception>
    public void Receive(NodeId from, ReadOnlySpan<byte> body)
    {
        if (RaftDriver.Read(_context, from, body, out var stamp) is not { } message)
        {
            return;
        }

        // The other kinds are replies or heartbeats, which do not wake the group.
        var isRequest = message.Kind is RaftMessageKind.PreVote or RaftMessageKind.Vote or RaftMessageKind.Append or RaftMessageKind.Snapshot or RaftMessageKind.TimeoutNow;
        using (_context.Gate.Enter())
        {
            _context.Stamps.Seen(stamp);
            _driver.Step(message);
            if (message.Kind is RaftMessageKind.AppendReply or RaftMessageKind.HeartbeatReply)
            {
                Source.OnReply(message);
            }

            _driver.Run();
        }

        SendOutput();
        if (isRequest)
        {
            WakeUp();
        }
    }

    /// <inheritdoc cref="GroupRequests.TryWrite"/>
    public void Write(ReadOnlySpan<byte> mutation, OnceWrite? once, long deadline, ReplyTo reply)
    {
        using (_context.Gate.Enter())
        {
            if (_requests.TryWrite(mutation, once, deadline, reply))
            {
                _driver.Run();
            }
        }

        SendOutput();
        WakeUp();
    }

    /// <inheritdoc cref="GroupRequests.TryCompareAndSet"/>
    public void CompareAndSet(CompareAndSet.Parts request, OnceWrite? once, long deadline, ReplyTo reply)
    {
        using (_context.Gate.Enter())
        {
            if (_requests.TryCompareAndSet(request, once, deadline, reply))
            {
                _driver.Run();
            }
        }

        SendOutput();
        WakeUp();
    }

    /// <inheritdoc cref="GroupRequests.Barrier"/>
    public void Barrier(long deadline, ReplyTo reply)
    {
        using (_context.Gate.Enter())
        {
            _requests.Barrier(deadline, reply);
            _driver.Run();
        }

        SendOutput();
        WakeUp();
    }

    /// <summary>Stops the member. Waiting requests get no reply, because their outcome is unknown.</summary>
    public async ValueTask DisposeAsync()
    {
        using (_context.Gate.Enter())
        {
            _context.IsStopped = true;
            _driver.HoldLog(0);
            State.SweepPermits.Removing();
            State.Snapshots.End();
        }

        await _restore.DisposeAsync();
    }

    /// <summary>Sends the messages and replies that were queued under the lock. Called after releasing it.</summary>
    private void SendOutput()
    {
        _messages.Flush();
        _requests.Answer();
    }

    private void WakeUp()
    {
        // The exchange is a full fence: either the tick loop sees the reset counter before it pauses, or this thread sees that the loop has paused.
        Interlocked.Exchange(ref _quietTicks, 0);
        _wakeUp();
    }

    /// <summary>Carries out what a step of a comparison has left to do. Called outside the lock.</summary>
    private void RoundChanged()
    {
        using (_context.Gate.Enter())
        {
            _driver.Run();
        }

        SendOutput();
        WakeUp();
    }

    /// <summary>Continues a compare-and-set whose read has finished. Called on any thread.</summary>
    private void Compared(Action compare)
    {
        using (_context.Gate.Enter())
        {
            compare();
            _driver.Run();
        }

        SendOutput();
    }

    /// <summary>Called on the writer loop when a write to the Raft log has finished.</summary>
    private void LogWritten(LogWrite write, WriteResult result)
    {
        using (_context.Gate.Enter())
        {
            if (!_driver.Written(write, result))
            {
                return;
            }

            _restore.LogChanged();
            _driver.Run();
        }

        SendOutput();
    }

    /// <summary>Called on the writer loop when a write of committed entries to the tables has finished.</summary>
    private void EntriesWritten(EntriesWrite write, WriteResult result)
    {
        using (_context.Gate.Enter())
        {
            State.Written(write, result);
            _driver.Run();
        }

        SendOutput();
        if (write.IsDivision)
        {
            _divided();
        }
    }

    /// <summary>Called under the lock when all rows have been fetched. The resulting messages are sent at the next tick.</summary>
    private void Restored()
    {
        if (!_context.IsStopped)
        {
            _driver.Run();
        }
    }
}
