using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Stores rows that this replica is missing, from another replica or from a backup. A request is fully validated, stored as one write,
/// and answered when it is durable.
/// </summary>
public sealed class CopiedRowsHandler(
    IStorageWriter writer, LiveTables tables, HorizonIndex horizons, MerkleCounters counters, ILogger<CopiedRowsHandler> logger) : IRequestHandler
{
    private readonly MerkleCounters _counters = counters;
    private readonly CopyLeases _leases = new(horizons);

    /// <summary>Returns the <see cref="RowsStored.WantedBytes"/> of an answer.</summary>
    public Func<int> WantedBytes { get; init; } = static () => 0;

    public void Handle(in Request request)
    {
        CopiedRowsWrite write;
        try
        {
            var reader = new ByteReader(request.Body);
            var time = new CreationTime(reader.ReadInt64());
            var origin = request.Verb == Verb.RestoreRows
                ? RowOrigin.Write(time, request.Epoch)
                : RowOrigin.Exchange(time, request.Epoch, incarnation: reader.ReadInt64());
            var table = new StorageId(reader.ReadUInt32());
            if (!tables.Keeps(table))
            {
                request.Reply.Send(ReplyStatus.Stale, []);
                return;
            }

            write = Validated(request, table, origin, ref reader);
        }
        catch (MalformedDataException exception)
        {
            _counters.Malformed.Increment();
            ReplicaLog.Malformed(logger, "repair", request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
            return;
        }

        if (!writer.TryEnqueue(write))
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    /// <exception cref="MalformedDataException">An entry is invalid.</exception>
    private CopiedRowsWrite Validated(in Request request, StorageId table, in RowOrigin origin, ref ByteReader reader)
    {
        var partitionKey = new PooledBuffer();
        var entries = reader.Position;
        var count = 0;
        var oldest = long.MaxValue;
        while (EntryList.TryRead(ref reader, out var key, out var row))
        {
            partitionKey.Clear();
            var entryKeyAt = DataKey.Read(key, out var keyTable, out var token, partitionKey);
            if (keyTable != table || Partitioner.TokenOf(partitionKey.Span) != token)
            {
                throw new MalformedDataException("an entry of another table, or with a token that is not its key's");
            }

            Model.Mutations.MutationReader.ValidateEntryKey(key[entryKeyAt..]);
            RowMerge.ValidateStored(row);
            oldest = Math.Min(oldest, RowPurge.OldestPurgeable(row));
            count++;
        }

        partitionKey.Release();
        var body = new PooledBuffer();
        body.Write(request.Body[entries..]);
        return new CopiedRowsWrite(this, table, origin, request.From, body, count, oldest, request.Reply);
    }

    /// <summary>Whether any of the entries must not be written.</summary>
    private bool Refuses(StorageId table, in RowOrigin origin, ReadOnlySpan<byte> entries)
    {
        var (status, now) = (tables.StatusOf(table), horizons.Now);
        var reader = new ByteReader(entries);
        while (EntryList.TryRead(ref reader, out var key, out _))
        {
            if (WriteRule.Decide(origin, status, horizons.BoundsOf(table, DataKey.TokenOf(key)), now) != WriteVerdict.Allowed)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the entries are a page of a copy that another peer is already making.</summary>
    private bool IsSecondCopy(StorageId table, NodeId sender, ReadOnlySpan<byte> entries)
    {
        var reader = new ByteReader(entries);
        return entries.Length >= CopyLeases.PageBytesMin
            && EntryList.TryRead(ref reader, out var key, out _) && !_leases.TryTake(table, DataKey.TokenOf(key), sender);
    }

    /// <summary>
    /// Returns the answer to a stored page. It asks for small pages if the table has indexes, because index entries can be
    /// many times as large as their rows.
    /// </summary>
    private RowsStored AnswerFor(StorageId table) => new(tables.IndexesOf(table) is null ? WantedBytes() : 0);

    private sealed class CopiedRowsWrite(
        CopiedRowsHandler owner, StorageId table, RowOrigin origin, NodeId sender, PooledBuffer entries, int count, long oldest,
        ReplyTo reply) : IPendingWrite
    {
        private bool _isRefused;

        public int Bytes => entries.Length;

        public void AppendTo(StorageBatch batch)
        {
            _isRefused = owner.Refuses(table, origin, entries.Span)
                || (origin.Kind == OriginKind.Exchange && owner.IsSecondCopy(table, sender, entries.Span));
            if (_isRefused)
            {
                return;
            }

            batch.NoteCreated(oldest);
            var reader = new ByteReader(entries.Span);
            while (EntryList.TryRead(ref reader, out var key, out var row))
            {
                batch.MergeSettled(StorageArea.Data, key, row);
                MarkRanges(batch, key);
            }
        }

        /// <summary>If the entry is a range tombstone, sets the flag in the partition's header without which reads ignore range tombstones. The flag is local
        /// and is never compared or sent, so repair must set it, or deleted rows would reappear.</summary>
        private static void MarkRanges(StorageBatch batch, ReadOnlySpan<byte> key)
        {
            var entryKeyAt = DataKey.PartitionLengthOf(key);
            if (key[entryKeyAt] == (byte)EntryKind.RangeTombstone)
            {
                batch.MergeSettled(StorageArea.Data, [.. key[..entryKeyAt], .. EntryKey.Header], RowWriter.HeaderWithRanges);
            }
        }

        public void Completed(WriteResult result)
        {
            entries.Release();
            if (_isRefused)
            {
                owner._counters.RepairsRefused.Increment();
            }
            else if (result == WriteResult.Durable && origin.Kind == OriginKind.Exchange)
            {
                owner._counters.RowsRepaired.Add(count);
            }

            var isStored = result == WriteResult.Durable && !_isRefused;
            reply.Send(isStored ? ReplyStatus.Ok : ReplyStatus.Failed, isStored ? owner.AnswerFor(table).ToBytes() : []);
        }
    }
}
