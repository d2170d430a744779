using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Hints;

/// <summary>Reads logged batches on the I/O pool. Calls <c>missing</c> for each batch that is absent or unreadable, and logs read errors.</summary>
internal sealed class BatchReadWork(IStorageEngine engine, List<Guid> ids, ReplyTo reply, Action<Guid> missing, ILogger logger) : IStorageWork
{
    public void Run()
    {
        var found = new List<StoredHint>();
        var key = new byte[HintKey.BatchBytes];
        var value = new ArrayBufferWriter<byte>();
        try
        {
            var bytes = 0;
            foreach (var id in ids)
            {
                if (bytes >= Limits.BatchRecordBytesMax)
                {
                    // The remaining batches have already moved to the back of the queue, and are read when they are due again.
                    break;
                }

                HintKey.Batch(key, id);
                value.ResetWrittenCount();
                if (TryGet(key, value))
                {
                    found.Add(new StoredHint((ulong)found.Count, value.WrittenSpan.ToArray()));
                    bytes += value.WrittenCount;
                }
                else
                {
                    missing(id);
                }
            }
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool.
            ReplicaLog.HintsUnreadable(logger, exception);
            reply.Send(ReplyStatus.Failed, []);
            return;
        }

        reply.Send(ReplyStatus.Ok, new HintChunk(found, IsDamaged: false).ToBytes());
    }

    private bool TryGet(byte[] key, ArrayBufferWriter<byte> value)
    {
        try
        {
            return engine.Get(StorageArea.Hints, key, value, cachedOnly: false) == GetResult.Found;
        }
        catch (StorageCorruptException exception)
        {
            ReplicaLog.HintsUnreadable(logger, exception);
            return false;
        }
    }
}
