using System.Buffers;
using System.IO.Hashing;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;
using Coterie.Model.Wire;
using Coterie.Storage;

namespace Coterie.Replica.Paxos.State;

/// <summary>
/// This replica's Paxos state per partition, stored on disk. A state is held in memory while in use, because the next step must see changes
/// that are not yet durable, and while it has a pending proposal. Idle states are cached for a while, because the steps of one Paxos round
/// come close together.
/// </summary>
internal sealed class PartitionStates(IStorageEngine engine, PendingProposals pendingProposals)
{
    /// <summary>The memory limit for cached partitions that are not in use.</summary>
    private const long IdleBytesMax = 16 << 20;

    private static readonly byte[] Prefix = "s"u8.ToArray();

    /// <summary>The two serial levels, as values of <see cref="Proposal.IsLocal"/>.</summary>
    private static readonly bool[] Levels = [false, true];

    private readonly TrackedLock _lock = new();

    /// <summary>Invariant: a partition has at most one object, which stays here while it is rented or has a pending proposal.</summary>
    private readonly Dictionary<UInt128, Partition> _loaded = [];

    private readonly Queue<(Partition Partition, int Uses, int Bytes)> _idle = new();
    private long _idleBytes;

    private readonly PooledBuffer _value = new();

    public static int PrefixBytes => Prefix.Length;

    /// <summary>A scratch buffer for the writer loop.</summary>
    public PooledBuffer KeyBuffer { get; } = new();

    public AcceptedRecords Accepted { get; } = new();

    public static byte[] KeyOf(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
    {
        var key = new ArrayBufferWriter<byte>(Prefix.Length + DataKey.TokenStartBytes + partitionKey.Length + sizeof(long));
        key.Write(Prefix);
        DataKey.WritePartition(table, token, partitionKey, key);
        return key.WrittenSpan.ToArray();
    }

    /// <param name="partition">The partition's data key prefix.</param>
    public static byte[] KeyOf(ReadOnlySpan<byte> partition) => [.. Prefix, .. partition];

    /// <summary>Deletes a dropped or moved range's Paxos state, except pending proposals (<c>PendingProposalRemoval</c>).</summary>
    public static void Remove(KeyRange range, StorageBatch batch) => batch.DeleteRange(StorageArea.Agreements, [.. Prefix, .. range.Lower], [.. Prefix, .. range.Upper]);

    public static bool IsEmpty(IStorageEngine engine, KeyRange range)
    {
        using var states = engine.ScanOnce(StorageArea.Agreements, [.. Prefix, .. range.Lower], [.. Prefix, .. range.Upper]);
        return !states.MoveNext();
    }

    /// <summary>Returns the partition's state object. All callers share that instance until <see cref="Return"/>.</summary>
    public Partition Rent(byte[] key)
    {
        var name = XxHash128.HashToUInt128(key);
        using (_lock.Enter())
        {
            if (!_loaded.TryGetValue(name, out var partition))
            {
                partition = new Partition(name, key);
                _loaded.Add(name, partition);
            }

            partition.Users++;
            partition.Uses++;
            return partition;
        }
    }

    public void Return(Partition partition)
    {
        using (_lock.Enter())
        {
            if (--partition.Users > 0 || partition is { IsLoaded: true, State.HasPending: true })
            {
                return;
            }

            if (!partition.IsLoaded || partition.IsObsolete)
            {
                _loaded.Remove(partition.Name);
                return;
            }

            // A partition that is rented and returned again is queued twice. Only its newest queue entry can evict it.
            _idle.Enqueue((partition, partition.Uses, partition.Bytes));
            _idleBytes += partition.Bytes;
            while (_idleBytes > IdleBytesMax && _idle.TryDequeue(out var oldest))
            {
                _idleBytes -= oldest.Bytes;
                if (oldest.Partition.Uses == oldest.Uses)
                {
                    _loaded.Remove(oldest.Partition.Name);
                }
            }
        }
    }

    /// <summary>Evicts a removed range's states from the cache, since the range may come back to this node.</summary>
    public void Evict(KeyRange range)
    {
        List<byte[]> keys;
        using (_lock.Enter())
        {
            keys = [.. _loaded.Values.Select(static partition => partition.Key).Where(key => range.Contains(key.AsSpan(Prefix.Length)))];
        }

        foreach (var partition in keys.Select(Rent))
        {
            partition.IsObsolete = true;
            Return(partition);
        }
    }

    /// <summary>Loads the partition's state. Returns false if that needs the disk but only cached data may be used.</summary>
    /// <exception cref="MalformedDataException">The stored state is corrupt.</exception>
    public bool TryLoad(Partition partition, bool cachedOnly) => partition.TryLoad(() => Load(partition.Key, cachedOnly), cachedOnly);

    /// <summary>Sets the partition's state and adds the change to the batch. Runs on the writer loop.</summary>
    public void Put(Partition partition, PartitionOrders state, StorageBatch batch)
    {
        var before = partition.State;
        if (ReferenceEquals(state, before))
        {
            return;
        }

        // A commit needs no sync: if a crash loses the commit and its rows, a later Paxos round rediscovers the commit.
        var hasSameCommits = state.HasSameCommits(before);
        if (state.HasPending || hasSameCommits || !state.HasSamePromises(before))
        {
            batch.RequireSync();
        }

        var isPromiseRecorded = false;
        foreach (var isLocal in Levels)
        {
            if (state.PendingOf(isLocal) is { } pending && pending.Accepted != before.PendingOf(isLocal)?.Accepted)
            {
                Accepted.Add(partition.Key.AsSpan(Prefix.Length), pending);
                pendingProposals.Add(partition.Key.AsMemory(Prefix.Length), pending.Value);
                isPromiseRecorded |= pending.Accepted == pending.Promised;
            }
        }

        // Skip the state write if the only change is an accepted proposal, since its record also implies the promise of its ballot.
        if (!isPromiseRecorded || !hasSameCommits || state.AreSeparate != before.AreSeparate)
        {
            _value.Clear();
            state.WithoutPending.Write(_value);
            batch.Put(StorageArea.Agreements, partition.Key, _value.Span);
        }

        partition.State = state;
    }

    /// <summary>Discards the state and the pending proposal of a dropped or moved partition. Runs on the writer loop.</summary>
    public void Drop(Partition partition)
    {
        partition.IsObsolete = true;
        partition.State = PartitionOrders.Initial;
        CompleteWrite(partition, PartitionOrders.Initial, isDurable: true);
    }

    /// <summary>Completes a <see cref="Put"/> that became durable or failed. Runs on the writer loop.</summary>
    public void CompleteWrite(Partition partition, PartitionOrders state, bool isDurable)
    {
        if (isDurable)
        {
            partition.Apply(state, Accepted);
        }
        else
        {
            partition.State = partition.Applied;
            Note(partition);
        }

        pendingProposals.RemoveEnded(partition.Key.AsMemory(Prefix.Length), partition.State);
    }

    /// <summary>Loads the pending proposals at startup, before any read is served.</summary>
    /// <exception cref="MalformedDataException">The stored state is corrupt.</exception>
    public void FindPendingProposals()
    {
        if (engine.Format < StorageAreas.PaxosSince)
        {
            return;
        }

        foreach (var (key, ballot, value) in Accepted.Load(engine))
        {
            var name = KeyOf(key);
            var partition = Rent(name);
            TryLoad(partition, cachedOnly: false);
            var proposal = Proposal.Read(value);
            var order = partition.State.Of(proposal.IsLocal);
            if (proposal.After == order.CommittedStamp)
            {
                // A shared proposal that was accepted before the orders were separated has another record for the other level.
                var accepted = partition.State.AreSeparate ? proposal.OnlyAt(proposal.IsLocal).ToBytes() : value;
                partition.State = partition.State.With(proposal.IsLocal, order.WithPending(ballot, accepted));
                Note(partition);
                CompleteWrite(partition, partition.State, isDurable: true);
            }

            Return(partition);
        }
    }

    /// <summary>Lists a page of the partitions that have Paxos state, in storage order. Pending proposals are listed first, so that a proposal that finishes
    /// during the listing is not missed.</summary>
    /// <param name="after">The key to continue after; empty for the first page.</param>
    /// <exception cref="MalformedDataException">The stored state is corrupt.</exception>
    public PartitionNames NamesAfter(ReadOnlySpan<byte> after, Func<ReadOnlyMemory<byte>, bool> isWanted)
    {
        var found = new List<ReadOnlyMemory<byte>>();
        if (engine.Format < StorageAreas.PaxosSince)
        {
            return new PartitionNames(found, default);
        }

        using var cursor = engine.ScanOnce(StorageArea.Agreements, after.IsEmpty ? AcceptedRecords.Prefix : [.. after, 0], [(byte)(Prefix[0] + 1)]);
        var bytes = 0;
        for (var scanned = 0; cursor.MoveNext(); scanned++)
        {
            var key = cursor.Key.ToArray();
            var partitions = key[0] == Prefix[0] ? [key.AsMemory(Prefix.Length)]
                : key[0] == AcceptedRecords.Prefix[0] ? AcceptedRecords.PartitionsIn(cursor.Value)
                : [];
            foreach (var partition in partitions.Where(isWanted))
            {
                found.Add(partition);
                bytes += partition.Length;
            }

            if (scanned == PartitionNames.ScannedMax || bytes >= PartitionNames.EnoughBytes)
            {
                return new PartitionNames(found, key);
            }
        }

        return new PartitionNames(found, default);
    }

    private void Note(Partition partition)
    {
        foreach (var isLocal in Levels)
        {
            if (partition.State.PendingOf(isLocal) is { } pending)
            {
                pendingProposals.Add(partition.Key.AsMemory(Prefix.Length), pending.Value);
            }
        }
    }

    /// <summary>Reads the stored state. Returns null if that needs the disk but only cached data may be used.</summary>
    private PartitionOrders? Load(byte[] key, bool cachedOnly)
    {
        var value = new ArrayBufferWriter<byte>();
        return engine.Get(StorageArea.Agreements, key, value, cachedOnly) switch
        {
            GetResult.NotCached => null,
            GetResult.Found => PartitionOrders.Read(value.WrittenSpan),
            _ => PartitionOrders.Initial,
        };
    }
}
