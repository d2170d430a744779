using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Applies repair entries from another replica that this one is missing. A request is fully validated, stored as one write, and answered
/// when it is durable.
/// </summary>
public sealed class MerkleRepairHandler(
    IStorageWriter writer, LiveTables tables, HorizonIndex horizons, MerkleCounters counters, ILogger<MerkleRepairHandler> logger) : IRequestHandler
{
    private readonly MerkleCounters _counters = counters;

    public void Handle(in Request request)
    {
        TreeRepairWrite write;
        try
        {
            var reader = new ByteReader(request.Body);
            var source = new RepairSource(new CreationTime(reader.ReadInt64()), reader.ReadInt64(), request.Epoch);
            var table = new StorageId(reader.ReadUInt32());
            if (!tables.Keeps(table))
            {
                request.Reply.Send(ReplyStatus.Stale, []);
                return;
            }

            if (Validated(request, table, source, ref reader) is not { } validated)
            {
                _counters.RepairsRefused.Increment();
                request.Reply.Send(ReplyStatus.Failed, []);
                return;
            }

            write = validated;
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

    /// <summary>Validates the entries and builds their write. Returns null if the source's horizon or incarnation is out of date for any entry.</summary>
    private TreeRepairWrite? Validated(in Request request, StorageId table, RepairSource source, ref ByteReader reader)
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

            if (Refuses(table, source, key))
            {
                return null;
            }

            Model.Mutations.MutationReader.ValidateEntryKey(key[entryKeyAt..]);
            RowMerge.ValidateStored(row);
            oldest = Math.Min(oldest, RowPurge.OldestPurgeable(row));
            count++;
        }

        partitionKey.Release();
        return new TreeRepairWrite(this, table, source, request.Body[entries..].ToArray(), count, oldest, request.Reply);
    }

    private bool Refuses(StorageId table, in RepairSource source, ReadOnlySpan<byte> key) =>
        horizons.WasResetSince(source.Epoch) || horizons.RefusesRepair(table, DataKey.TokenOf(key), source.Horizon, source.Incarnation);

    /// <param name="Horizon">The horizon under which the rows were read.</param>
    /// <param name="Incarnation">This node's incarnation, as known to the exchange.</param>
    private readonly record struct RepairSource(CreationTime Horizon, long Incarnation, Epoch Epoch);

    private sealed class TreeRepairWrite(
        MerkleRepairHandler owner, StorageId table, RepairSource source, byte[] entries, int count, long oldest, ReplyTo reply) : IPendingWrite
    {
        private bool _isRefused;

        public int Bytes => entries.Length;

        public void AppendTo(StorageBatch batch)
        {
            // Check again on the writer loop. If a sweep began while this write was queued, the write must precede the sweep or be refused.
            var reader = new ByteReader(entries);
            while (!_isRefused && EntryList.TryRead(ref reader, out var key, out _))
            {
                _isRefused = owner.Refuses(table, source, key);
            }

            if (_isRefused)
            {
                return;
            }

            batch.NoteCreated(oldest);
            reader = new ByteReader(entries);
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
            var partitionKey = new PooledBuffer();
            var entryKeyAt = DataKey.Read(key, out _, out _, partitionKey);
            partitionKey.Release();
            if (key[entryKeyAt] == (byte)EntryKind.RangeTombstone)
            {
                batch.MergeSettled(StorageArea.Data, [.. key[..entryKeyAt], .. EntryKey.Header], RowWriter.HeaderWithRanges);
            }
        }

        public void Completed(WriteResult result)
        {
            if (_isRefused)
            {
                owner._counters.RepairsRefused.Increment();
            }
            else if (result == WriteResult.Durable)
            {
                owner._counters.RowsRepaired.Add(count);
            }

            reply.Send(result == WriteResult.Durable && !_isRefused ? ReplyStatus.Ok : ReplyStatus.Failed, []);
        }
    }
}
