using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>A Raft leader's compare-and-sets in progress, and the writes queued behind them on the same partitions. A compare-and-set waits until the log is
/// applied, then reads, compares and proposes, so no write comes between its read and its log entry. The entry is a plain mutation, which members need not
/// check again. Compare-and-sets of different rows share one such turn. Guarded by the member's lock, except <see cref="Read"/>.</summary>
/// <param name="runLocked">Runs an action under the member's lock, then processes the resulting work.</param>
internal sealed class Comparisons(MemberContext member, Proposals proposals, Action<Action> runLocked)
{
    private readonly Dictionary<(StorageId Table, Token Token), Partition> _partitions = [];
    private readonly List<Partition> _awaitApplied = [];
    private readonly Queue<(Partition Partition, Held Held)> _toRead = [];
    private long _term;

    /// <summary>The number of requests that have been neither answered nor proposed.</summary>
    public int Count { get; private set; }

    /// <summary>The total size of the requests that have been neither answered nor proposed.</summary>
    public long Bytes { get; private set; }

    /// <summary>Queues a write behind a compare-and-set on its partition. Returns false if there is none.</summary>
    public bool TryHold(ReadOnlySpan<byte> mutation, OnceWrite? once, long deadline, ReplyTo reply)
    {
        if (_partitions.Count == 0)
        {
            return false;
        }

        var reader = new MutationReader(mutation);
        if (!_partitions.TryGetValue((reader.Table, reader.Token), out var partition))
        {
            return false;
        }

        var held = new Held(mutation.ToArray(), once, null, default, deadline, reply);
        partition.Waiting.Enqueue(held);
        Taken(held);
        return true;
    }

    /// <param name="request">The validated request.</param>
    /// <param name="term">The term in which this member leads.</param>
    public void Add(CompareAndSet.Parts request, OnceWrite? once, long term, long deadline, ReplyTo reply)
    {
        _term = term;
        var reader = new ReadCommandReader(request.Read);
        var key = (reader.Table, reader.Token);
        var held = new Held(request.Mutation.ToArray(), once, [(byte)ReadRequestHead.Data, .. request.Read], request.Expected, deadline, reply);
        Taken(held);
        if (_partitions.TryGetValue(key, out var partition))
        {
            partition.Waiting.Enqueue(held);
            return;
        }

        partition = new Partition(key);
        _partitions.Add(key, partition);
        Begin(partition, held);
    }

    /// <summary>Schedules the reads of compare-and-sets whose preceding log entries are applied. Refuses all requests if their leader term has ended.</summary>
    public void Advance(long? leadsInTerm, long applied)
    {
        if (_partitions.Count > 0 && leadsInTerm != _term)
        {
            RefuseAll();
            return;
        }

        for (var i = _awaitApplied.Count - 1; i >= 0; i--)
        {
            if (_awaitApplied[i] is var partition && partition.ReadableAt <= applied)
            {
                AddIndependent(partition);
                partition.Running.ForEach(held => _toRead.Enqueue((partition, held)));
                _awaitApplied.RemoveAt(i);
            }
        }
    }

    /// <summary>Starts the reads that are ready. Must be called outside the lock.</summary>
    public void Read()
    {
        while (true)
        {
            (Partition Partition, Held Held) next;
            using (member.Gate.Enter())
            {
                if (!_toRead.TryDequeue(out next))
                {
                    return;
                }
            }

            var (parts, (partition, held)) = (member.Parts, next);
            var timeout = parts.Time.GetElapsedTime(parts.Time.GetTimestamp(), held.Deadline);
            parts.Messenger.Send(parts.Self, Verb.Read, held.Read!, timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero, new Comparison(this, partition, held), slot: 0);
        }
    }

    /// <summary>Adds the rows that a request reads or writes. Returns false if one is taken already, or if the request involves more than single rows.</summary>
    /// <param name="taken">Hashes of entry keys. A collision only makes a request wait.</param>
    private bool TryTakeRows(Held held, HashSet<ulong> taken)
    {
        HashSet<ulong> rows = [];
        for (var read = new ReadCommandReader(held.Read.AsSpan(1)); read.NextSlice(out var start, out var end);)
        {
            if (!RowSlice.IsSingleRow(read.Bytes(start), read.Bytes(end)))
            {
                return false;
            }

            rows.Add(member.Parts.Options.RowHash(read.Bytes(start)));
        }

        for (var written = new MutationReader(held.Mutation); written.MoveNext();)
        {
            if (written.EntryKey[0] != (byte)EntryKind.Row)
            {
                return false;
            }

            rows.Add(member.Parts.Options.RowHash(written.EntryKey));
        }

        return rows.All(taken.Add);
    }

    /// <summary>Lets the next compare-and-sets join the turn, as long as none of them can change what another reads.</summary>
    private void AddIndependent(Partition partition)
    {
        if (partition.Waiting.Count == 0)
        {
            return;
        }

        HashSet<ulong> taken = [];
        if (TryTakeRows(partition.Running[0], taken))
        {
            var now = member.Parts.Time.GetTimestamp();
            while (partition.Waiting.TryPeek(out var next) && next.Read is not null && next.Deadline >= now && TryTakeRows(next, taken))
            {
                partition.Running.Add(partition.Waiting.Dequeue());
            }
        }
    }

    /// <summary>Receives the result of a read, on any thread.</summary>
    private void OnReadDone(Partition partition, Held held, ReplyStatus status, byte[] body) => runLocked(() => Compare(partition, held, status, body));

    /// <summary>Compares the rows that were read, and proposes the write if they match. The caller must hold the lock.</summary>
    private void Compare(Partition partition, Held held, ReplyStatus status, byte[] body)
    {
        if (!partition.Running.Remove(held))
        {
            // The request was refused meanwhile, because this member lost its leadership.
            return;
        }

        Ended(held);
        if (proposals.TryFind(held.Once, held.Deadline, held.Reply))
        {
            // This is a retry of a write that is already in the log. Skip the comparison, since that write may itself have changed the rows.
            Next(partition);
            return;
        }

        if (proposals.RefusalOf(held.Mutation) is { } refusal)
        {
            proposals.Decide(held.Reply, refusal);
        }
        else if (status != ReplyStatus.Ok || body.Length <= ReadReply.HorizonBytes)
        {
            proposals.Decide(held.Reply, status == ReplyStatus.Failed ? LeaderVerdict.Failed : LeaderVerdict.Busy);
        }
        else if (ReadDigest.HashOf(ReadReply.ResponseOf(body)) == held.Expected)
        {
            proposals.Write(held.Mutation, held.Once, held.Deadline, held.Reply);
        }
        else
        {
            proposals.Confirm(held.Deadline, held.Reply, new LeaderReply(LeaderVerdict.Unequal, Rows: body.AsMemory(ReadReply.HorizonBytes)));
        }

        Next(partition);
    }

    private void Next(Partition partition)
    {
        if (partition.Running.Count > 0)
        {
            return;
        }

        var now = member.Parts.Time.GetTimestamp();
        while (partition.Waiting.TryDequeue(out var held))
        {
            if (held.Deadline >= now && held.Read is not null)
            {
                Begin(partition, held);
                return;
            }

            Ended(held);
            if (held.Deadline < now)
            {
                // The deadline has passed, so skip the write.
                proposals.Decide(held.Reply, LeaderVerdict.Busy);
            }
            else
            {
                proposals.Write(held.Mutation, held.Once, held.Deadline, held.Reply);
            }
        }

        _partitions.Remove(partition.Key);
    }

    private void Begin(Partition partition, Held held)
    {
        partition.Running.Add(held);
        partition.ReadableAt = member.Core.Log.LastIndex;
        _awaitApplied.Add(partition);
    }

    private void RefuseAll()
    {
        foreach (var partition in _partitions.Values)
        {
            foreach (var held in partition.Waiting.Concat(partition.Running))
            {
                proposals.Decide(held.Reply, LeaderVerdict.NotLeader);
            }

            partition.Running.Clear();
        }

        _partitions.Clear();
        _awaitApplied.Clear();
        _toRead.Clear();
        (Count, Bytes) = (0, 0);
    }

    private void Taken(Held held)
    {
        Count++;
        Bytes += held.Bytes;
    }

    private void Ended(Held held)
    {
        Count--;
        Bytes -= held.Bytes;
    }

    private sealed class Partition((StorageId Table, Token Token) key)
    {
        public (StorageId Table, Token Token) Key => key;

        /// <summary>The compare-and-sets of the current turn that have not been compared yet.</summary>
        public List<Held> Running { get; } = [];

        public Queue<Held> Waiting { get; } = [];

        /// <summary>The log index that must be applied for a read to see all earlier proposals.</summary>
        public long ReadableAt { get; set; }
    }

    private sealed class Comparison(Comparisons owner, Partition partition, Held held) : IReplySink
    {
        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body) => owner.OnReadDone(partition, held, status, body.ToArray());
    }

    /// <param name="Read">The encoded read request; null for an unconditional write.</param>
    private sealed record Held(byte[] Mutation, OnceWrite? Once, byte[]? Read, UInt128 Expected, long Deadline, ReplyTo Reply)
    {
        public int Bytes => Mutation.Length + (Read?.Length ?? 0);
    }
}
