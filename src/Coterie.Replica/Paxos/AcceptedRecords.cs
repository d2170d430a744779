using System.Buffers.Binary;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// What this replica has accepted and does not know the end of, as it is stored: all that came with one batch of the writer in one record, which goes when all of it has come to its end. So most decrees cost
/// a part of a record, and a start finds what is in doubt at once.
/// </summary>
/// <remarks>Used by the writer loop alone, and by a start. Some of what is in a record may have come to its end: the partition's state says so.</remarks>
internal sealed class AcceptedRecords : IBatchFollower
{
    /// <summary>Of their keys.</summary>
    public static readonly byte[] Prefix = "d"u8.ToArray();

    private readonly PooledBuffer _record = new();

    /// <summary>How many partitions have in a record what is in doubt there.</summary>
    private readonly Dictionary<long, int> _uses = [];

    private readonly List<long> _ended = [];
    private bool _isWritten = true;

    /// <summary>The number of the last record; they begin with 1.</summary>
    public long Last { get; private set; }

    public int Bytes => _isWritten ? 0 : _record.Length;

    /// <summary>Becomes part of the record that comes with this batch.</summary>
    /// <param name="partition">As keys of its data begin.</param>
    public void Add(ReadOnlySpan<byte> partition, in AcceptorState accepted)
    {
        if (_isWritten)
        {
            _record.Clear();
            _isWritten = false;
            Last++;
        }

        _record.WriteBlock(partition);
        accepted.Accepted.Write(_record);
        _record.WriteBlock(accepted.Value.Span);
    }

    public void Follow(StorageBatch batch)
    {
        if (!_isWritten)
        {
            batch.Put(StorageArea.Agreements, KeyOf(Last), _record.Span);
            _isWritten = true;
        }

        // If the disk is full they stay, and a start finds that nothing in them is in doubt.
        foreach (var record in _ended)
        {
            batch.Delete(StorageArea.Agreements, KeyOf(record));
        }

        _ended.Clear();
    }

    /// <summary>What is in doubt in a partition is in another record than before.</summary>
    /// <param name="before">0: nothing was in doubt.</param>
    /// <param name="now">0: nothing is.</param>
    public void Move(long before, long now)
    {
        if (now != 0)
        {
            _uses[now] = _uses.GetValueOrDefault(now) + 1;
        }

        if (before != 0 && --_uses[before] == 0)
        {
            _uses.Remove(before);
            _ended.Add(before);
        }
    }

    /// <summary>All that is stored, in the order in which it was accepted.</summary>
    /// <exception cref="Model.MalformedDataException">What is stored is damaged.</exception>
    public IEnumerable<(long Record, byte[] Partition, Ballot Ballot, byte[] Decree)> Load(IStorageEngine engine)
    {
        using var cursor = engine.Scan(StorageArea.Agreements, Prefix, [.. Prefix, 0xFF], reverse: false);
        while (cursor.MoveNext())
        {
            Last = BinaryPrimitives.ReadInt64BigEndian(cursor.Key[Prefix.Length..]);
            Move(0, Last);
            foreach (var (partition, ballot, decree) in Read(cursor.Value))
            {
                yield return (Last, partition, ballot, decree);
            }

            Move(Last, 0);
        }
    }

    /// <exception cref="Model.MalformedDataException">It is damaged.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> PartitionsIn(ReadOnlySpan<byte> record) => Read(record).Select(static one => new ReadOnlyMemory<byte>(one.Partition));

    private static List<(byte[] Partition, Ballot Ballot, byte[] Decree)> Read(ReadOnlySpan<byte> record)
    {
        var reader = new ByteReader(record);
        var all = new List<(byte[] Partition, Ballot Ballot, byte[] Decree)>();
        while (reader.Remaining > 0)
        {
            all.Add((reader.ReadBlock(int.MaxValue, "key of a partition").ToArray(), Ballot.Read(ref reader), reader.ReadBlock(Decree.BytesMax, "accepted decree").ToArray()));
        }

        return all;
    }

    private static byte[] KeyOf(long record)
    {
        var key = new byte[Prefix.Length + sizeof(long)];
        Prefix.CopyTo(key, 0);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(Prefix.Length), record);
        return key;
    }
}
