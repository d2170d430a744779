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
    private RowOrigin _origin;
    private ReplyStatus? _refusal;
    private ClockStamps? _stamps;
    private WriteTimestamp? _newerStamp;
    private PendingCeiling _stampCeiling;

    public int Bytes => _body.Length;

    public bool IsNewLoad => true;

    public bool OnlyMerges => true;

    /// <param name="stamps">The timestamp tracker, if a node's clock timestamped the mutation; otherwise null.</param>
    public void Begin(ReadOnlySpan<byte> body, ReplyTo reply, in RowOrigin origin, ClockStamps? stamps)
    {
        _stamps = stamps;
        _origin = origin;
        _body.Write(body);
        _reply = reply;
    }

    /// <summary>Undoes <see cref="Begin"/>, because the writer did not accept the mutation.</summary>
    public void Cancel() => Reset();

    public void AppendTo(StorageBatch batch)
    {
        var mutation = new MutationReader(_body.Span);

        // Check again, because the answer may have changed while the mutation was queued.
        _refusal = owner.Refusal(mutation, _origin);
        if (_refusal is null)
        {
            MutationBatch.Add(batch, mutation, owner.KeyBuffer, isRepair: _origin.Kind == OriginKind.ReadRepair);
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
        _refusal = null;
        _stamps = null;
        _stampCeiling = default;
        _newerStamp = null;
    }
}
