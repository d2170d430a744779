using Coterie.Cluster.Transport;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Mutations;

/// <summary>A pooled mutation, from its arrival to its acknowledgement. Used by one request at a time.</summary>
internal sealed class PendingMutation(MutationHandler owner) : IPendingWrite
{
    private readonly PooledBuffer _body = new();
    private ReplyTo _reply;
    private CreationTime? _repairedFrom;
    private ReplyStatus? _refusal;
    private ClockStamps? _stamps;
    private WriteTimestamp? _newerStamp;
    private PendingCeiling _stampCeiling;
    private Epoch _placed;

    public int Bytes => _body.Length;

    /// <param name="repairedFrom">For a read repair, whose rows carry their own creation times, the horizon of its source.</param>
    /// <param name="stamps">The timestamp tracker, if a node's clock timestamped the mutation; otherwise null.</param>
    public void Begin(ReadOnlySpan<byte> body, ReplyTo reply, CreationTime? repairedFrom, ClockStamps? stamps, Epoch placed)
    {
        _placed = placed;
        _stamps = stamps;
        _repairedFrom = repairedFrom;
        _body.Write(body);
        _reply = reply;
    }

    /// <summary>Undoes <see cref="Begin"/>, because the writer did not accept the mutation.</summary>
    public void Cancel() => Reset();

    public void AppendTo(StorageBatch batch)
    {
        var mutation = new MutationReader(_body.Span);

        // Check again on the writer loop. While the mutation was queued, a floor may have risen, or a sweep or an exchange for a range move
        // may have begun. The mutation must either be written before such an event or be refused.
        _refusal = owner.Refusal(mutation, _repairedFrom, _placed);
        if (_refusal is null)
        {
            MutationBatch.Add(batch, mutation, owner.KeyBuffer, isRepair: _repairedFrom is not null);
            _newerStamp = _stamps?.Take(_body.Span, batch, out _stampCeiling);
        }
    }

    public void Completed(WriteResult result)
    {
        // Copy the reply first: once back in the pool, the object may belong to another request.
        if (result == WriteResult.Durable)
        {
            _stampCeiling.MadeDurable();
        }

        var (reply, refusal, newerStamp) = (_reply, _refusal, _newerStamp);
        Reset();
        owner.Completed(this, reply, result, refusal, newerStamp);
    }

    private void Reset()
    {
        _body.Clear();
        _reply = default;
        _repairedFrom = null;
        _refusal = null;
        _stamps = null;
        _stampCeiling = default;
        _newerStamp = null;
    }
}
