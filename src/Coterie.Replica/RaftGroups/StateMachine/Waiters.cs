using System.Collections.Concurrent;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>
/// The requests that wait on a Raft member: writes, keyed by their entry's position, and reads. Guarded by the member's lock, except
/// <see cref="Answer"/>, which sends the queued replies outside it.
/// </summary>
/// <remarks>
/// A write keeps waiting after its leader is deposed, because the next leader may still commit its entry. If another entry is committed at
/// that index, the client is told that nothing was applied.
/// </remarks>
internal sealed class Waiters(TimeProvider time)
{
    private readonly Dictionary<LogPosition, Waiting> _writes = [];
    private readonly Dictionary<long, Waiting> _reads = [];
    private readonly List<(long Index, Waiting Read)> _confirmed = [];
    private readonly ConcurrentQueue<(ReplyTo Reply, LeaderReply Answer)> _decided = [];
    private long _lastRead;
    private long _lowestTerm;

    public int Count => _writes.Count + _reads.Count + _confirmed.Count;

    /// <remarks>A retried write replaces the earlier waiter, whose sender has stopped waiting.</remarks>
    public void AddWrite(LogPosition position, long deadline, ReplyTo reply)
    {
        _lowestTerm = _writes.Count == 0 ? position.Term : Math.Min(_lowestTerm, position.Term);
        _writes[position] = new Waiting(reply, deadline, new LeaderReply(LeaderVerdict.Done));
    }

    /// <param name="answer">The reply to send when the read may begin.</param>
    /// <returns>The read's id for the Raft core.</returns>
    public long AddRead(long deadline, ReplyTo reply, LeaderReply answer)
    {
        _reads.Add(++_lastRead, new Waiting(reply, deadline, answer));
        return _lastRead;
    }

    public void RefuseLastRead(LeaderReply answer) => RefuseRead(_lastRead, answer);

    public void RefuseRead(long id, LeaderReply answer)
    {
        if (_reads.Remove(id, out var read))
        {
            Decide(read.Reply, answer);
        }
    }

    public void Decide(ReplyTo reply, LeaderReply answer) => _decided.Enqueue((reply, answer));

    /// <summary>Replies to a write when it commits; called in log order. The reply need not wait for the write to be applied, since read barriers do.</summary>
    public void Committed(LogPosition position)
    {
        if (_writes.Remove(position, out var write))
        {
            Decide(write);
        }

        if (_writes.Count > 0 && _lowestTerm < position.Term)
        {
            Displace(position);
        }
    }

    /// <summary>Replies to the confirmed reads whose index has been applied.</summary>
    public void Applied(long index)
    {
        for (var i = _confirmed.Count - 1; i >= 0; i--)
        {
            if (_confirmed[i].Index <= index)
            {
                Decide(_confirmed[i].Read);
                _confirmed.RemoveAt(i);
            }
        }
    }

    public void Confirmed(ConfirmedRead read, long applied)
    {
        if (!_reads.Remove(read.Id, out var waiting))
        {
            return;
        }

        if (read.Index <= applied)
        {
            Decide(waiting);
        }
        else
        {
            _confirmed.Add((read.Index, waiting));
        }
    }

    /// <summary>Drops requests whose deadline has passed, without a reply.</summary>
    public void DropExpired()
    {
        var now = time.GetTimestamp();
        Drop(_writes, now);
        Drop(_reads, now);
        _confirmed.RemoveAll(one => one.Read.Deadline < now);
    }

    /// <summary>Sends the queued replies. Call it outside the lock: a reply may trigger a request on the same thread.</summary>
    public void Answer()
    {
        while (_decided.TryDequeue(out var one))
        {
            one.Reply.Send(ReplyStatus.Ok, one.Answer.ToBytes());
        }
    }

    /// <summary>Fails the writes whose log index was committed with a different entry. That is rare, and happens only after a leader change.</summary>
    private void Displace(LogPosition position)
    {
        foreach (var displaced in _writes.Keys.Where(other => other.Index == position.Index).ToList())
        {
            _writes.Remove(displaced, out var lost);
            Decide(lost.Reply, new LeaderReply(LeaderVerdict.Displaced));
        }

        _lowestTerm = _writes.Count == 0 ? 0 : _writes.Keys.Min(static waiting => waiting.Term);
    }

    private void Decide(in Waiting one) => Decide(one.Reply, one.Answer);

    private static void Drop<T>(Dictionary<T, Waiting> waiting, long now)
        where T : notnull
    {
        foreach (var (key, one) in waiting)
        {
            if (one.Deadline < now)
            {
                waiting.Remove(key);
            }
        }
    }

    private readonly record struct Waiting(ReplyTo Reply, long Deadline, LeaderReply Answer);
}
