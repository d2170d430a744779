using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Wire;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Does what a member's <see cref="RaftCore"/> wants done: writes its log, sends its messages, and hands what is committed to those whom it concerns. Guarded by
/// the member's lock.
/// </summary>
internal sealed class RaftDriver(
    MemberContext member, RaftMessageBatcher messages, GroupRequests requests, GroupStateMachine state, MemberRestore restore, StampKeeper stamps, Action<LogWrite, WriteResult> written)
{
    private readonly LeaderPlacement _placement = new(member.Store.Group, member.Seat);
    private LogWrite? _unsentLog;
    private bool _isLogIdle = true;

    /// <summary>The disk was full at the last attempt to write the log. Stays set while the write is retried.</summary>
    private bool _isDiskFull;
    private int? _lastLeader;

    /// <summary>How often this member has learnt of another leader than before.</summary>
    public long LeaderChanges { get; private set; }

    /// <summary>No term, vote or entry is on its way to the disk.</summary>
    public bool IsLogIdle => _isLogIdle && _unsentLog is null;

    /// <summary>Not under the lock: takes a message apart that came from a node.</summary>
    /// <param name="stamp">The greatest of its entries; 0: there is none.</param>
    /// <returns>Null: it divides the group by metadata that have not come here yet, and is taken when it comes again. So whoever has such an entry in the log proposes nothing behind it that is not the group's any more.</returns>
    /// <exception cref="MalformedDataException">The message is none that the sender may send to this member.</exception>
    public static RaftMessage? Read(MemberContext member, NodeId from, ReadOnlySpan<byte> body, out long stamp)
    {
        var reader = new ByteReader(body);
        var message = RaftMessageCodec.Read(ref reader, member.Group.Seats.Roster.Length);
        reader.ExpectEnd("a message of Raft");
        if (member.NodeAt(message.From) != from || message.To != member.Seat)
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

    public void Tick()
    {
        member.Core.Tick();
        if (_unsentLog is { } log)
        {
            Write(log);
        }
    }

    /// <summary>Cuts the log off in front if it is long.</summary>
    public void ShortenLog() => LogShortening.IfLong(member.Core.Log, state.SweepPermits.Permit(), member.Stamps.Greatest, member.Store, member.Parts);

    /// <summary>Hands leadership over if another member should lead.</summary>
    public void PlaceLeader()
    {
        if (member.Core.Role != RaftRole.Leader)
        {
            _placement.Rest();
            return;
        }

        var isUnable = _isDiskFull || _unsentLog is not null || member.IsClosed || state.IsStuck;
        var wanted = member.Group.Seats.Wanted;
        var staying = member.Core.Log.Membership.Voters.RemoveAll(seat => (wanted >> seat & 1) == 0);
        if (!staying.IsEmpty && _placement.Next(isUnable, staying, other => member.Core.IsCaughtUp(other) && member.NodeAt(other) is { } node && member.Parts.Liveness.IsAlive(node)) is { } target)
        {
            member.Core.TransferLeadership(target);
        }
    }

    /// <summary>False: nothing follows from it now.</summary>
    public bool Written(LogWrite write, WriteResult result)
    {
        _isDiskFull = result == WriteResult.Full;
        if (_isDiskFull)
        {
            // Not written: once more, at the next tick.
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

    /// <summary>Does what the core wants done, until it wants nothing more.</summary>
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
            restore.Want(fetch);
        }

        requests.Confirmed(output.Reads, output.RefusedReads, state.Applied);
    }

    private void Send(RaftMessage message)
    {
        stamps.Sent(message);
        if (member.NodeAt(message.To) is { } node)
        {
            messages.Add(node, member.Store.Group, message);
        }
    }

    private void Write(LogWrite write)
    {
        _isLogIdle = false;
        _unsentLog = member.Parts.Writer.TryEnqueue(write) ? null : write;
    }
}
