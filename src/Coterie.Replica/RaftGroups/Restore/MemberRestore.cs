using System.Collections.Immutable;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Replica.Tables;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>Restores a Raft member that is missing rows or has lost its disk: fetches all of the group's rows, and finds out when the member may count toward
/// quorums again. Reads are refused until both are done. Guarded by the member's lock; network waits run outside the lock.</summary>
/// <remarks>A marker on disk says that rows are missing, from before the first row is removed until the last has arrived. The source member must have applied
/// every entry that this member's state machine received before the removal. Later entries are applied here as usual.</remarks>
internal sealed class MemberRestore : IAsyncDisposable
{
    /// <summary>The ticks to wait before retrying a failed fetch, or asking unresponsive members again.</summary>
    private const int PauseTicks = 10;

    /// <summary>After this many failed fetches in a row, the pause is ten times as long. The source may wait for an operator.</summary>
    private const int QuickRetriesMax = 60;

    private readonly MemberContext _member;
    private readonly GroupParts _parts;
    private readonly GroupStore _store;
    private readonly RaftCore _core;
    private readonly GroupStateMachine _state;
    private readonly Action _restored;
    private readonly CancellationTokenSource _stopping = new();
    private readonly GroupId _group;
    private PassiveReturn? _return;
    private bool _isPassiveKept;
    private bool _hasBeenVoter;
    private (LogPosition? Position, long Stamp)? _fetched;
    private NodeId _source;
    private LogPosition? _position;
    private Membership? _membership;
    private int _ticksToFetch;
    private int _ticksToAsk;
    private int _sources;
    private int _timeouts;
    private int _failures;
    private Task _fetching = Task.CompletedTask;
    private Task _asking = Task.CompletedTask;
    private Task _ending = Task.CompletedTask;

    /// <param name="needsRows">True if a fetch was in progress when the node stopped.</param>
    /// <param name="restored">Called under the lock when all rows have arrived.</param>
    public MemberRestore(MemberContext member, GroupStateMachine state, bool needsRows, Action restored)
    {
        _member = member;
        _parts = member.Parts;
        _store = member.Store;
        _core = member.Core;
        _state = state;
        _restored = restored;
        _group = member.Store.Group;
        member.NeedsRows = needsRows;
        _return = _core.IsPassive ? new PassiveReturn(_parts, () => member.Group) : null;
        SetState();
    }

    /// <summary>True while the log is being restarted, on disk and then in memory. No other log write may start meanwhile.</summary>
    public bool IsRestarting { get; private set; }

    /// <summary>What a majority of the members has lost, if no member remembers a leader. Such a group does not start by itself.</summary>
    public GroupLoss Loss { get; private set; }

    /// <summary>Schedules a fetch of all rows as of the snapshot's position or later, because the leader has compacted entries needed here.</summary>
    public void RequestFetch(RaftFetch fetch)
    {
        (_member.NeedsRows, _source, _position, _membership, _ticksToFetch) = (true, _member.NodeAt(fetch.From) ?? _parts.Self, fetch.Position, fetch.Membership, 0);
        SetState();
    }

    /// <summary>Schedules a fetch of all rows, because those here are wrong. The log stays, so the member still votes and counts.</summary>
    public void Refill()
    {
        if (!_member.NeedsRows)
        {
            GroupLog.Outvoted(_parts.Logger, _group);
            (_member.NeedsRows, _ticksToFetch) = (true, 0);
            SetState();
        }
    }

    /// <summary>Restarts the group from this member's log and rows, if a takeover has chosen them and they are still here.</summary>
    public void RestartGroupIfChosen()
    {
        if (_member.Group.Roster.Restart is not { } restart || restart.MemberId != _member.MemberId
            || restart.Incarnation != _parts.LastLoss || _member.NeedsRows)
        {
            return;
        }

        GroupLog.Restarted(_parts.Logger, _group);
        (_return, _isPassiveKept, Loss) = (null, _isPassiveKept || _core.IsPassive, GroupLoss.None);
        _core.ContinueAlone(restart.Term);
        SetState();
    }

    /// <summary>A member that joins is filling until its log makes it a voter, for which it must have caught up.</summary>
    public void LogChanged()
    {
        if (!_hasBeenVoter && _core.Log.Membership.IsVoter(_member.MemberId))
        {
            SetState();
        }
    }

    /// <param name="isLogIdle">True if no write of a term or vote is pending.</param>
    public void Tick(bool isLogIdle)
    {
        LogChanged();
        if (_fetched is { } fetched && _fetching.IsCompleted && (isLogIdle || fetched.Position is null))
        {
            _fetched = null;
            _fetching = EndFetchAsync(fetched.Position, fetched.Stamp);
        }
        else if (_member.NeedsRows && _fetched is null && _fetching.IsCompleted && --_ticksToFetch < 0)
        {
            Fetch();
        }

        if (_return is { } back)
        {
            Return(back, isLogIdle);
        }

        if (_isPassiveKept && isLogIdle && _ending.IsCompleted)
        {
            _ending = EndAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        await _fetching;
        await _asking;
        _stopping.Dispose();
    }

    private void Fetch()
    {
        var position = _position;
        if (SourceOf(position) is not { } source)
        {
            return;
        }

        var removal = RowsRemoval.ToFetch(_parts, _store);
        if (!_state.TryRemove(removal))
        {
            Failed(position);
            return;
        }

        GroupLog.Fetching(_parts.Logger, _group, source);
        var least = Math.Max(_core.Log.Applied, position?.Index ?? 0);
        _fetching = FetchAsync(new RowsFetch(_parts, _group, source, least, _timeouts), removal, position);
    }

    /// <summary>Picks the node to fetch from: the leader if that is another node, else the other members in turn.</summary>
    private NodeId? SourceOf(LogPosition? position)
    {
        if (position is not null)
        {
            return _source;
        }

        if (_member.Leader is { } leader && leader != _parts.Self)
        {
            return leader;
        }

        var roster = _member.Group.Roster;
        ImmutableArray<NodeId> others = [.. roster.In(roster.Present).Where(node => node != _parts.Self)];
        return others.IsEmpty ? null : others[_sources++ % others.Length];
    }

    private async Task FetchAsync(RowsFetch fetch, RowsRemoval removal, LogPosition? position)
    {
        // The caller holds a lock, and no message may be sent under one.
        await Task.Yield();
        var stamp = await fetch.RunAsync(removal, _stopping.Token);
        using (_member.Gate.Enter())
        {
            if (stamp is { } fetched && _position == position)
            {
                (_fetched, _timeouts) = ((position, fetched), 0);
            }
            else
            {
                _timeouts += fetch.HasTimedOut ? 1 : 0;
                Failed(position);
            }
        }
    }

    /// <summary>Finishes a fetch after all rows have arrived. Must be started under the lock.</summary>
    private async Task EndFetchAsync(LogPosition? position, long stamp)
    {
        var end = RestoreWrite.End(_store, position, _membership, position is { } restart && _core.Log.Has(restart), stamp);
        IsRestarting = position is not null;
        var isEnded = _parts.Writer.TryEnqueue(end) && await end.Done == WriteResult.Durable;
        using (_member.Gate.Enter())
        {
            IsRestarting = false;
            if (!isEnded || _position != position)
            {
                Failed(position);
                return;
            }

            (_member.NeedsRows, _position, _failures) = (false, null, 0);
            SetState();
            GroupLog.Fetched(_parts.Logger, _group);
            _state.Restored(position, stamp);
            _restored();
        }
    }

    /// <summary>Schedules a retry of a failed fetch. The rows are needed whether or not the leader offers its snapshot again.</summary>
    private void Failed(LogPosition? position)
    {
        if (_position == position)
        {
            _ticksToFetch = ++_failures > QuickRetriesMax ? 10 * PauseTicks : PauseTicks;
            if (position is not null)
            {
                _position = null;
                _core.FetchFailed();
            }
        }
    }

    private void Return(PassiveReturn back, bool isLogIdle)
    {
        if (!_asking.IsCompleted)
        {
            return;
        }

        if (back.LossOfMajority.GetValueOrDefault() is var loss && loss != Loss)
        {
            Loss = loss;
            SetState();
        }

        var hasAll = back.Committed is { } committed && _state.Applied >= committed && !_member.NeedsRows
            && !_parts.GroupTables.IsRecordedAsLost(_member.Group);
        if (back.LossOfMajority == GroupLoss.None || hasAll)
        {
            if (isLogIdle)
            {
                _core.EndPassive(back.HighestTerm);
                (_return, _isPassiveKept) = (null, true);
                SetState();
                GroupLog.Counts(_parts.Logger, _group);
            }
        }
        else if (back.Committed is null && --_ticksToAsk < 0)
        {
            _ticksToAsk = PauseTicks;
            _asking = AskAsync(back, _member.Leader, _core.Term);
        }
    }

    private async Task AskAsync(PassiveReturn back, NodeId? leader, long term)
    {
        // The caller holds a lock, and no message may be sent under one.
        await Task.Yield();
        try
        {
            await back.AskAsync(leader, term, _stopping.Token);
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    /// <summary>Durably ends the passive state, together with the term and vote that make it safe. Retried if the write fails.</summary>
    private async Task EndAsync()
    {
        var end = RestoreWrite.EndPassive(_store, new HardState(_core.Term, _core.Vote), _parts.LastLoss);
        if (_parts.Writer.TryEnqueue(end) && await end.Done == WriteResult.Durable)
        {
            using (_member.Gate.Enter())
            {
                _isPassiveKept = false;
            }
        }
    }

    private void SetState()
    {
        if (!_member.IsStopped)
        {
            _hasBeenVoter |= _core.Log.Membership.IsVoter(_member.MemberId);
            var state = Loss != GroupLoss.None ? RangeState.Lost
                : _member.NeedsRows || _return is not null ? RangeState.Recovering
                : _hasBeenVoter ? RangeState.Complete
                : RangeState.Filling;
            _parts.States.Set(_group, state);
        }
    }
}
