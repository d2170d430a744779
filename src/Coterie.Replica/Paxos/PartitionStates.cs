using System.Buffers;
using System.IO.Hashing;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>
/// What this replica remembers of the agreement on partitions: in the store, and in memory while somebody works with it, since what is on its way to the disk counts already for the next step. Some stay
/// there for a while, since the steps of one agreement follow each other; and all in which something is in doubt, until it has come to its end.
/// </summary>
internal sealed class PartitionStates(IStorageEngine engine, Doubts doubts)
{
    /// <summary>Of partitions with which nobody works.</summary>
    private const long IdleBytesMax = 16 << 20;

    private static readonly byte[] Prefix = "s"u8.ToArray();

    private readonly TrackedLock _lock = new();
    private readonly Dictionary<UInt128, Partition> _loaded = [];
    private readonly Queue<(Partition Partition, int Uses, int Bytes)> _idle = new();
    private long _idleBytes;

    private readonly PooledBuffer _value = new();

    /// <summary>Of a stored key, before what keys of data begin with.</summary>
    public static int PrefixBytes => Prefix.Length;

    /// <summary>To work with on the writer loop; its content does not matter.</summary>
    public PooledBuffer KeyBuffer { get; } = new();

    public AcceptedRecords Accepted { get; } = new();

    public static byte[] KeyOf(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
    {
        var key = new ArrayBufferWriter<byte>(Prefix.Length + DataKey.TokenStartBytes + partitionKey.Length + sizeof(long));
        key.Write(Prefix);
        DataKey.WritePartition(table, token, partitionKey, key);
        return key.WrittenSpan.ToArray();
    }

    /// <param name="partition">As keys of its data begin.</param>
    public static byte[] KeyOf(ReadOnlySpan<byte> partition) => [.. Prefix, .. partition];

    /// <summary>Of a table that was dropped, or a range that others keep, but for what is in doubt (<see cref="DoubtRemoval"/>).</summary>
    public static void Remove(KeyRange range, StorageBatch batch) => batch.DeleteRange(StorageArea.Agreements, [.. Prefix, .. range.Lower], [.. Prefix, .. range.Upper]);

    /// <summary>Nothing was agreed on in the range.</summary>
    public static bool IsEmpty(IStorageEngine engine, KeyRange range)
    {
        using var states = engine.ScanOnce(StorageArea.Agreements, [.. Prefix, .. range.Lower], [.. Prefix, .. range.Upper]);
        return !states.MoveNext();
    }

    /// <summary>From now on until <see cref="Return"/> all who ask for it have the same one.</summary>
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
            if (--partition.Users > 0 || partition is { IsLoaded: true, State.HasDoubt: true })
            {
                return;
            }

            if (!partition.IsLoaded)
            {
                _loaded.Remove(partition.Name);
                return;
            }

            // One that is taken up again and left again is in the queue twice: what counts is the last time.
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

    /// <summary>False: the disk is needed, and may not be waited for.</summary>
    /// <exception cref="MalformedDataException">What is stored is damaged.</exception>
    public bool TryLoad(Partition partition, bool cachedOnly) => partition.TryLoad(() => Load(partition.Key, cachedOnly), cachedOnly);

    /// <summary>On the writer loop: the partition has another state.</summary>
    public void Put(Partition partition, PartitionState state, StorageBatch batch)
    {
        var before = partition.State;
        if (ReferenceEquals(state, before))
        {
            return;
        }

        // That something is decided is found out again, if it is lost together with its rows.
        if (state.HasDoubt || ReferenceEquals(state.Settled, before.Settled))
        {
            batch.RequireSync();
        }

        if (state.HasDoubt && state.Next.Accepted != before.Next.Accepted)
        {
            Accepted.Add(partition.Key.AsSpan(Prefix.Length), state.Next);
            doubts.Add(partition.Key.AsMemory(Prefix.Length), state.Next.Value);
        }

        // What was accepted says what was promised, too.
        if (!state.HasDoubt || state.Next.Promised != state.Next.Accepted || !ReferenceEquals(state.Settled, before.Settled))
        {
            _value.Clear();
            state.WithoutDoubt.Write(_value);
            batch.Put(StorageArea.Agreements, partition.Key, _value.Span);
        }

        partition.State = state;
    }

    /// <summary>On the writer loop: the partition's table was dropped, and what was in doubt there with it.</summary>
    public void Drop(Partition partition)
    {
        partition.State = PartitionState.Initial;
        Ended(partition, PartitionState.Initial, isDurable: true);
    }

    /// <summary>On the writer loop: what was <see cref="Put"/> is durable, or never came to the disk.</summary>
    public void Ended(Partition partition, PartitionState state, bool isDurable)
    {
        var record = partition.Record;
        partition.Ended(state, isDurable, Accepted.Last);
        if (partition.Record != record)
        {
            Accepted.Move(record, partition.Record);
        }

        if (!partition.State.HasDoubt)
        {
            doubts.Remove(partition.Key.AsMemory(Prefix.Length));
        }
        else if (!isDurable)
        {
            Note(partition);
        }
    }

    /// <summary>After a start, before anybody reads: finds what is in doubt.</summary>
    /// <exception cref="MalformedDataException">What is stored is damaged.</exception>
    public void FindDoubts()
    {
        if (engine.Format < StorageAreas.AgreementsSince)
        {
            return;
        }

        foreach (var (record, key, ballot, decree) in Accepted.Load(engine))
        {
            var name = KeyOf(key);
            var partition = Rent(name);
            TryLoad(partition, cachedOnly: false);
            if (Decree.Read(decree).After == partition.State.SettledStamp)
            {
                Accepted.Move(partition.Record, record);
                partition.Found(partition.State.WithDoubt(ballot, decree), record);
                Note(partition);
            }

            Return(partition);
        }
    }

    /// <summary>
    /// Partitions of which something is remembered here, in the order in which it is stored: first what was accepted and is in doubt, then the rest, so that what comes to its end meanwhile is not missed.
    /// </summary>
    /// <param name="after">Where to go on; empty: from the start.</param>
    /// <exception cref="MalformedDataException">What is stored is damaged.</exception>
    public PartitionNames NamesAfter(ReadOnlySpan<byte> after, Func<ReadOnlyMemory<byte>, bool> isWanted)
    {
        var found = new List<ReadOnlyMemory<byte>>();
        if (engine.Format < StorageAreas.AgreementsSince)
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

    private void Note(Partition partition) => doubts.Add(partition.Key.AsMemory(Prefix.Length), partition.State.Next.Value);

    /// <summary>Null: the disk is needed, and may not be waited for.</summary>
    private PartitionState? Load(byte[] key, bool cachedOnly)
    {
        var value = new ArrayBufferWriter<byte>();
        return engine.Get(StorageArea.Agreements, key, value, cachedOnly) switch
        {
            GetResult.NotCached => null,
            GetResult.Found => PartitionState.Read(value.WrittenSpan),
            _ => PartitionState.Initial,
        };
    }
}
