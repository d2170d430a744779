using Coterie.Cluster.Health;
using Coterie.Model.Wire;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Carries out the output of a member's <see cref="RaftCore"/>: writes the log, sends messages, and passes committed entries to the state
/// machine and waiting requests. Guarded by the member's lock.
/// </summary>
internal sealed class RaftDriver(
    MemberContext member, RaftMessageBatcher messages, GroupRequests requests, GroupStateMachine state, MemberRestore restore, TimestampProposer stamps, Action<LogWrite, WriteResult> written)
{
    private readonly LeaderPlacement _placement = new(member.Store.Group, member.MemberId);

    /// <summary>The log write that found the queue or the disk full. It is retried at each tick.</summary>
    /// <remarks>
    /// Invariant: a member has at most one unfinished log write: the core hands out the next only after this one is durable.
    /// </remarks>
    private LogWrite? _unsentLog;

    private bool _isLogIdle = true;

    /// <summary>True if the last attempt to write the log found the disk full. Stays set during the retry.</summary>
    private bool _isDiskFull;
    private int? _lastLeader;

    /// <summary>A bit for each member whose last message said that it is unfit to lead.</summary>
    private ulong _unfit;

    /// <summary>This log's share of <see cref="HeldLogs"/>.</summary>
    private long _heldBytes;

    public long LeaderChanges { get; private set; }

    /// <summary>True if no write of a term, vote or entry is pending.</summary>
    public bool IsLogIdle => _isLogIdle && _unsentLog is null;

    private bool IsSick => member.Parts.Liveness.SicknessOf(member.Parts.Self).DelaysRequests();

    /// <summary>Decodes and validates a Raft message from a node. Called outside the lock.</summary>
    /// <param name="stamp">The highest timestamp of the message's entries; 0 if there is none.</param>
    /// <returns>Null if the message has a split entry from an epoch that this node has not reached; the leader resends it later. So a member with a split in
    /// its log always knows the split-off ranges, and never proposes later writes for them.</returns>
    /// <exception cref="MalformedDataException">The message is not one that the sender may send to this member.</exception>
    public static RaftMessage? Read(MemberContext member, NodeId from, ReadOnlySpan<byte> body, out long stamp)
    {
        var reader = new ByteReader(body);
        var message = RaftMessageCodec.Read(ref reader, member.Group.Roster.Nodes.Length);
        reader.ExpectEnd("a message of Raft");
        if (member.NodeAt(message.From) != from || message.To != member.MemberId)
        {
            throw new MalformedDataException("a message of Raft in the name of another member");
        }

        stamp = 0;
        foreach (var entry in message.Entries)
        {
            if (entry.Kind == RaftEntryKind.Command)
            {
                GroupCommand.Validate(entry.Payload.Span);
                stamp = Math.Max(stamp, GroupCommand.StampOf(entry.Payload.Span));
                if (GroupCommand.DivisionOf(entry.Payload.Span) is { } epoch && epoch > member.Parts.GroupTables.Epoch)
                {
                    return null;
                }
            }
        }

        return message;
    }

    /// <summary>Passes a message to the core. An unfit member declines a handover, whose sender does not know that yet.</summary>
    public void Step(RaftMessage message)
    {
        _unfit = message.IsUnfit ? _unfit | (1UL << message.From) : _unfit & ~(1UL << message.From);
        if (message.Kind != RaftMessageKind.TimeoutNow || !member.IsUnfit)
        {
            member.Core.Step(message);
        }
    }

    public void Tick()
    {
        member.Core.AvoidsLeading = IsSick || member.IsUnfit || IsTiebreaker(member.MemberId);
        member.Core.Tick();
        if (_unsentLog is { } log)
        {
            Write(log);
        }
    }

    /// <summary>
    /// Compacts the log. A leader keeps the entries that a live member needs after its fetch, as far as memory allows. Otherwise a fetch
    /// that takes longer than the log lasts would be followed by another, without end.
    /// </summary>
    public void ShortenLog()
    {
        var (log, options, needed) = (member.Core.Log, member.Parts.Options, RestoredUpTo());
        var hasRoom = HoldLog(needed is null ? 0 : Math.Max(0, log.Bytes - options.LogBytesMax)) <= options.HeldLogBytesMax;
        if (!hasRoom)
        {
            // Give the share up at once, so that the other groups keep theirs.
            HoldLog(0);
        }

        var limit = hasRoom ? needed ?? log.LastIndex : log.LastIndex;
        LogShortening.IfLong(log, limit, state.SweepPermits.Permit(), member.Stamps.Greatest, member.Store, member.Parts);
    }

    /// <summary>Sets the bytes that the log keeps for other members, and returns those of all this node's logs.</summary>
    public long HoldLog(long bytes)
    {
        (var change, _heldBytes) = (bytes - _heldBytes, bytes);
        return member.Parts.HeldLogs.Change(change);
    }

    /// <summary>Hands leadership over if another member should lead.</summary>
    public void PlaceLeader()
    {
        if (member.Core.Role != RaftRole.Leader)
        {
            _placement.Reset();
            return;
        }

        var isUnable = _isDiskFull || _unsentLog is not null || member.IsClosed || state.IsStuck;
        var wanted = member.Group.Roster.Wanted;
        var staying = member.Core.Log.Membership.Voters.RemoveAll(memberId => (wanted >> memberId & 1) == 0);
        if (!staying.IsEmpty && _placement.Next(isUnable, IsSick || member.IsUnfit, staying, CouldLead, IsTiebreaker) is { } target)
        {
            member.Core.TransferLeadership(target);
        }
    }

    /// <summary>Handles the result of a log write. Returns false if the core has nothing new to process.</summary>
    public bool Written(LogWrite write, WriteResult result)
    {
        _isDiskFull = result == WriteResult.Full;
        if (_isDiskFull)
        {
            // The write failed. Retry it at the next tick.
            _unsentLog = write;
            return false;
        }

        if (result == WriteResult.Failed || member.IsStopped)
        {
            return false;
        }

        foreach (var message in write.SendAfterwards)
        {
            Send(message);
        }

        _isLogIdle = true;
        member.Core.Written();
        return true;
    }

    /// <summary>Processes the Raft core's output until there is none left.</summary>
    public void Run()
    {
        while (!member.IsStopped && !restore.IsRestarting)
        {
            var output = new RaftReady();
            if (!member.Core.TryGetReady(output))
            {
                break;
            }

            Do(output);
        }

        requests.Advance(state.Applied);
        if (member.Core.Leader is { } leader && leader != _lastLeader)
        {
            _lastLeader = leader;
            LeaderChanges++;
        }
    }

    /// <summary>The least <see cref="RaftCore.RestoredUpTo"/> of the live members.</summary>
    private long? RestoredUpTo()
    {
        long? least = null;
        for (var other = 0; other < member.Group.Roster.Nodes.Length; other++)
        {
            if (member.Core.RestoredUpTo(other) is { } index && member.NodeAt(other) is { } node && member.Parts.Liveness.IsAlive(node))
            {
                least = Math.Min(least ?? index, index);
            }
        }

        return least;
    }

    private bool IsTiebreaker(int other) => member.NodeAt(other) is { } node && member.Parts.IsTiebreaker(node);

    private bool CouldLead(int other) =>
        member.Core.IsCaughtUp(other) && (_unfit >> other & 1) == 0
        && member.NodeAt(other) is { } node && member.Parts.Liveness.IsAlive(node) && IsBetterOff(node);

    /// <summary>A sick leader goes by the member's own report, since a bad link between the two may be the leader's fault.</summary>
    private bool IsBetterOff(NodeId node) =>
        IsSick ? !member.Parts.Liveness.SicknessOf(node).DelaysRequests() : member.Parts.Liveness.IsHealthy(node);

    private void Do(RaftReady output)
    {
        foreach (var message in output.Send)
        {
            Send(message);
        }

        if (output.Write is { } write)
        {
            Write(new LogWrite(member.Store, write, output.SendAfterWrite, written));
        }

        if (output.Committed.Count > 0)
        {
            requests.Committed(output.Committed);
            state.Apply(output.Committed);
        }

        if (output.Fetch is { } fetch)
        {
            restore.RequestFetch(fetch);
        }

        requests.Confirmed(output.Reads, output.RefusedReads, state.Applied);
    }

    private void Send(RaftMessage message)
    {
        stamps.Sent(message);
        if (member.NodeAt(message.To) is { } node)
        {
            messages.Add(node, member.Store.Group, member.IsUnfit ? message with { IsUnfit = true } : message);
        }
    }

    private void Write(LogWrite write)
    {
        _isLogIdle = false;
        _unsentLog = member.Parts.Writer.TryEnqueue(write) ? null : write;
    }
}
