using Coterie.Cluster.Transport;
using Coterie.Model.Pooling;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Hints;

/// <summary>A pooled write to the hints area, from request to reply. Used by one request at a time.</summary>
internal sealed class HintWrite(Action<HintWrite> giveBack) : IPendingWrite
{
    private readonly PooledBuffer _key = new();
    private readonly PooledBuffer _value = new();
    private BatchOperation _operation;
    private Action<bool>? _then;
    private ReplyTo _reply;
    private bool _isSynced;

    public int Bytes => _key.Length + _value.Length;

    public bool IsNewLoad => true;

    /// <param name="value">The value of a put, or the end of a deleted range. Unused when one key is deleted.</param>
    /// <param name="then">Called before the reply, with whether the write is durable.</param>
    /// <param name="isSynced">True to sync before the reply in every sync mode.</param>
    public void Begin(
        BatchOperation operation, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReplyTo reply, Action<bool>? then = null, bool isSynced = false)
    {
        _isSynced = isSynced;
        _operation = operation;
        _key.Write(key);
        _value.Write(value);
        _reply = reply;
        _then = then;
    }

    public void AppendTo(StorageBatch batch)
    {
        if (_isSynced)
        {
            batch.RequireSync();
        }

        switch (_operation)
        {
            case BatchOperation.Put:
                batch.Put(StorageArea.Hints, _key.Span, _value.Span);
                break;
            case BatchOperation.Delete:
                batch.Delete(StorageArea.Hints, _key.Span);
                break;
            default:
                batch.DeleteRange(StorageArea.Hints, _key.Span, _value.Span);
                break;
        }
    }

    public void Completed(WriteResult result) => End(result == WriteResult.Durable ? ReplyStatus.Ok : ReplyStatus.Failed);

    /// <summary>Replies Overloaded, because the writer did not accept the write.</summary>
    public void Refused() => End(ReplyStatus.Overloaded);

    private void End(ReplyStatus status)
    {
        // Copy the fields first: once returned to the pool, the object may belong to another request.
        var (reply, then) = (_reply, _then);
        _key.Clear();
        _value.Clear();
        (_reply, _then) = (default, null);
        giveBack(this);
        then?.Invoke(status == ReplyStatus.Ok);
        reply.Send(status, []);
    }
}
