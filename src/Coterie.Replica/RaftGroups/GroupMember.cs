using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// One member of one group, put together from its parts. Safe from any thread: whatever comes, from outside or back from the writer, takes the lock here as
/// <see cref="MemberContext"/> says, and is handed to the part that it concerns.
/// </summary>
internal sealed class GroupMember : IAsyncDisposable
{
    /// <summary>Ten seconds: longer than it takes until all have heard who leads, and the leader is who should be.</summary>
    private const int QuietTicksMin = 200;

    private readonly MemberContext _context;
    private readonly RaftMessageBatcher _messages;
    private readonly GroupRequests _requests;
    private readonly MemberRestore _restore;
    private readonly RaftDriver _driver;
    private readonly Seating _seating;
    private readonly StampKeeper _stamps;
    private readonly Action _stirred;
    private readonly Action _divided;
    private int _quietTicks;

    /// <param name="parts">Of the node.</param>
    /// <param name="messages">To the other members.</param>
    /// <param name="group">Whose member it is.</param>
    /// <param name="stirred">Called, not under the lock, when there is something to do: there must be ticks.</param>
    /// <param name="divided">Called, not under the lock, when groups have begun here that have a part of this one's ranges.</param>
    /// <exception cref="MalformedDataException">The log on the disk is damaged.</exception>
    public GroupMember(GroupParts parts, RaftMessageBatcher messages, ReplicaGroup group, Action stirred, Action divided)
    {
        (_messages, _stirred, _divided) = (messages, stirred, divided);
        var store = new GroupStore(group.Id);
        var stored = store.Load(parts.Engine, group.Seats.Founders, parts.LastLoss);
        var core = new RaftCore(group.Seats.SeatOf(parts.Self), stored.State, stored.Log, parts.Options.Raft, new Random(parts.Random.Next()))
        {
            IsPassive = stored.IsPassive,
        };
        if (!group.Seats.HasBegun)
        {
            // Writes to its ranges wait for it.
            core.Hurry();
        }

        _context = new MemberContext(parts, group, store, core, new LogStamps(parts.Time, stored.Stamp));
        _requests = new GroupRequests(_context, Compared);
        State = new GroupStateMachine(_context, _requests, stored, EntriesWritten);
        Source = new RestoreSource(_context, State);
        _restore = new MemberRestore(_context, State, stored.IsFetching, Restored);
        _stamps = new StampKeeper(_context);
        _driver = new RaftDriver(_context, messages, _requests, State, _restore, _stamps, LogWritten);
        _seating = new Seating(_context, _stamps);
    }

    /// <inheritdoc cref="MemberContext.Seat"/>
    public int Seat => _context.Seat;

    /// <summary>The metadata want the group without this member.</summary>
    public bool IsLeaving => (_context.Group.Seats.Wanted >> Seat & 1) == 0;

    /// <summary>The rows that the group's log has made here.</summary>
    public GroupStateMachine State { get; }

    /// <summary>What others are told that lack rows.</summary>
    public RestoreSource Source { get; }

    /// <summary>Nothing is under way: there is a leader, nobody has wanted anything for a while, this member has all rows, and all of its log is committed and applied.</summary>
    public bool IsSettled
    {
        get
        {
            using (_context.Gate.Enter())
            {
                var log = _context.Core.Log;
                return Volatile.Read(ref _quietTicks) >= QuietTicksMin && _context.Leader is not null && !_seating.HasWork && !_stamps.HasWork && _driver.IsLogIdle && !_context.NeedsRows && log.Committed == log.LastIndex && State.Applied == log.Committed;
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
                    _context.Group, core.Role, core.Term, _context.Leader, core.Log.Committed, State.Applied, core.Log.Bytes, _driver.LeaderChanges, core.IsPassive, _context.IsClosed);
            }
        }
    }

    /// <summary>As far as this member has heard; null: of none.</summary>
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

    /// <summary>The seats that are taken, if this member leads, and the metadata do not say yet that they are; null: it does not, or others are to be taken.</summary>
    public ulong? Arrived
    {
        get
        {
            using (_context.Gate.Enter())
            {
                return _seating.Arrived;
            }
        }
    }

    /// <summary>Other nodes are in the group, or are to come; or others have a part of its ranges.</summary>
    /// <param name="dividedAt">Null: they have begun, or there are none.</param>
    public void Regroup(ReplicaGroup group, Epoch? dividedAt)
    {
        if (_context.Group.Seats.Equals(group.Seats) && _seating.DividedAt == dividedAt)
        {
            return;
        }

        using (_context.Gate.Enter())
        {
            (_context.Group, _seating.DividedAt) = (group, dividedAt);
        }

        Stir();
    }

    public void Tick()
    {
        using (_context.Gate.Enter())
        {
            Interlocked.Increment(ref _quietTicks);
            _driver.Tick();
            State.Resend();
            _requests.DropExpired();
            _context.WriteIds.Follow();
            if (!_context.NeedsRows)
            {
                // The log may be the only copy here of what is missing.
                _driver.ShortenLog();
            }

            _restore.Tick(_driver.IsLogIdle);
            _seating.Tick();
            _stamps.Tick();
            _driver.PlaceLeader();
            _driver.Run();
        }

        SendOutput();
    }

    public void Suspect(NodeId node)
    {
        using (_context.Gate.Enter())
        {
            if (_context.Group.Seats.SeatOf(node) is >= 0 and var member)
            {
                _context.Core.Suspect(member);
            }
        }

        Stir(node);
    }

    /// <summary>If this node is a member, there may be something to do.</summary>
    public void Stir(NodeId node)
    {
        if (_context.Group.Contains(node))
        {
            Stir();
        }
    }

    /// <exception cref="MalformedDataException">The message is none that the sender may send to this member.</exception>
    public void Receive(NodeId from, ReadOnlySpan<byte> body)
    {
        if (RaftDriver.Read(_context, from, body, out var stamp) is not { } message)
        {
            return;
        }

        // The others only answer, or say that they are there.
        var isRequest = message.Kind is RaftMessageKind.PreVote or RaftMessageKind.Vote or RaftMessageKind.Append or RaftMessageKind.Snapshot or RaftMessageKind.TimeoutNow;
        using (_context.Gate.Enter())
        {
            _context.Stamps.Seen(stamp);
            _context.Core.Step(message);
            if (message.Kind is RaftMessageKind.AppendReply or RaftMessageKind.HeartbeatReply)
            {
                Source.Heard(message);
            }

            _driver.Run();
        }

        SendOutput();
        if (isRequest)
        {
            Stir();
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
        Stir();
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
        Stir();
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
        Stir();
    }

    /// <summary>Takes nothing more. What waits gets no answer: it is not known how it ends.</summary>
    public async ValueTask DisposeAsync()
    {
        using (_context.Gate.Enter())
        {
            _context.IsStopped = true;
        }

        await _restore.DisposeAsync();
    }

    /// <summary>After the lock is released: sends the messages and answers that were queued under it.</summary>
    private void SendOutput()
    {
        _messages.Flush();
        _requests.Answer();
    }

    private void Stir()
    {
        // With a barrier: either who lets all rest sees this, or this sees that all rest.
        Interlocked.Exchange(ref _quietTicks, 0);
        _stirred();
    }

    /// <summary>From any thread: the read of a comparison has ended.</summary>
    private void Compared(Action compare)
    {
        using (_context.Gate.Enter())
        {
            compare();
            _driver.Run();
        }

        SendOutput();
    }

    /// <summary>On the writer loop.</summary>
    private void LogWritten(LogWrite write, WriteResult result)
    {
        using (_context.Gate.Enter())
        {
            if (!_driver.Written(write, result))
            {
                return;
            }

            _driver.Run();
        }

        SendOutput();
    }

    /// <summary>On the writer loop.</summary>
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

    /// <summary>Under the lock: all rows have been fetched. The resulting messages and answers are sent at the next tick.</summary>
    private void Restored()
    {
        if (!_context.IsStopped)
        {
            _driver.Run();
        }
    }
}
