using System.Buffers.Binary;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos.State;

/// <summary>Stores this replica's pending (accepted, uncommitted) Paxos proposals. All proposals of one writer batch share a record, which is deleted when none
/// of them is pending. This reduces the number of records, and lets startup find pending proposals quickly.</summary>
/// <remarks>Used only by the writer loop and at startup. A record may hold finished proposals: the partition's state shows which are still pending.</remarks>
internal sealed class AcceptedRecords : IBatchFollower
{
    public static readonly byte[] Prefix = "d"u8.ToArray();

    private readonly PooledBuffer _record = new();

    /// <summary>For each record, the number of partitions whose pending proposal it stores.</summary>
    private readonly Dictionary<long, int> _uses = [];

    private readonly List<long> _ended = [];
    private bool _isWritten = true;

    /// <summary>The number of the last record. Numbers start at 1.</summary>
    public long Last { get; private set; }

    public int Bytes => _isWritten ? 0 : _record.Length;

    /// <summary>Adds an accepted proposal to the current batch's record.</summary>
    /// <param name="partition">The partition's data key prefix.</param>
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

        // If the disk is full, these deletions are lost. That is harmless: the next startup checks each record, and finds its proposal ended.
        foreach (var record in _ended)
        {
            batch.Delete(StorageArea.Agreements, KeyOf(record));
        }

        _ended.Clear();
    }

    /// <summary>Moves a partition's pending proposal from one record to another. Unused records are deleted later.</summary>
    /// <param name="before">The previous record; 0 if no proposal was pending.</param>
    /// <param name="now">The new record; 0 if no proposal is pending.</param>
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

    /// <summary>Returns all stored proposals, in the order in which they were accepted. <see cref="Last"/> follows them.</summary>
    /// <exception cref="Model.MalformedDataException">A stored record is corrupt.</exception>
    public IEnumerable<(byte[] Partition, Ballot Ballot, byte[] Proposal)> Load(IStorageEngine engine)
    {
        using var cursor = engine.Scan(StorageArea.Agreements, Prefix, [.. Prefix, 0xFF], reverse: false);
        while (cursor.MoveNext())
        {
            Last = BinaryPrimitives.ReadInt64BigEndian(cursor.Key[Prefix.Length..]);
            Move(0, Last);
            foreach (var accepted in Read(cursor.Value))
            {
                yield return accepted;
            }

            Move(Last, 0);
        }
    }

    /// <exception cref="Model.MalformedDataException">The record is corrupt.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> PartitionsIn(ReadOnlySpan<byte> record) => Read(record).Select(static one => new ReadOnlyMemory<byte>(one.Partition));

    private static List<(byte[] Partition, Ballot Ballot, byte[] Proposal)> Read(ReadOnlySpan<byte> record)
    {
        var reader = new ByteReader(record);
        var all = new List<(byte[] Partition, Ballot Ballot, byte[] Proposal)>();
        while (reader.Remaining > 0)
        {
            all.Add((reader.ReadBlock(int.MaxValue, "key of a partition").ToArray(), Ballot.Read(ref reader), reader.ReadBlock(Proposal.BytesMax, "accepted decree").ToArray()));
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
