using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;
using Coterie.Model.Wire;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Hints;

/// <summary>The batch log: stores logged batches of this and other nodes until they are deleted, and replies once a batch is durable. It also hands old batches
/// to this node's coordinator for replay, since their own coordinator must have been interrupted.</summary>
/// <remarks>A batch's age is measured on this node's clock, from its arrival or the node's start, so no two clocks are compared. Invariant: every batch whose
/// age is tracked is on disk or being written.</remarks>
public sealed class BatchHandler : IRequestHandler
{
    private readonly IStorageEngine _engine;
    private readonly IStorageWriter _writer;
    private readonly NodeId _self;
    private readonly TimeProvider _time;
    private readonly ReplicaCounters _counters;
    private readonly ILogger _logger;
    private readonly TrackedLock _lock = new();
    private readonly BoundedPool<HintWrite> _pool;

    // In order of arrival, so that the batches that are due come first.
    private readonly OrderedDictionary<Guid, (long Since, int Bytes, long Created)> _held = [];
    private long _bytes;
    private int _storing;

    public BatchHandler(
        IStorageEngine engine, IStorageWriter writer, NodeId self, TimeProvider time, ReplicaCounters counters, ILogger<BatchHandler> logger)
    {
        _engine = engine;
        _writer = writer;
        _self = self;
        _time = time;
        _counters = counters;
        _logger = logger;
        _pool = new BoundedPool<HintWrite>(Limits.ReplicaPooledMax, () => new HintWrite(_pool!.Return));
        LoadHeld();
    }

    /// <summary>No batch is accepted while this gate is closed.</summary>
    public DepartureGate Gate { get; init; } = new();

    /// <summary>Whether a batch has been accepted and is not on disk yet.</summary>
    public bool IsStoring
    {
        get
        {
            using (_lock.Enter())
            {
                return _storing > 0;
            }
        }
    }

    public int Held
    {
        get
        {
            using (_lock.Enter())
            {
                return _held.Count;
            }
        }
    }

    /// <summary>The creation time of the oldest mutation in any batch, in Unix milliseconds; the maximum value if there is none.</summary>
    public long OldestCreated()
    {
        using (_lock.Enter())
        {
            return _held.Count == 0 ? long.MaxValue : _held.Values.Min(static batch => batch.Created);
        }
    }

    public void Handle(in Request request)
    {
        try
        {
            switch (request.Verb)
            {
                case Verb.BatchStore:
                    Store(request);
                    break;
                case Verb.BatchForget:
                    Forget(request);
                    break;
                default:
                    Read(request);
                    break;
            }
        }
        catch (MalformedDataException exception)
        {
            _counters.Malformed.Increment();
            ReplicaLog.Malformed(_logger, request.Verb.ToString(), request.From, exception.Message);
            request.Reply.Send(ReplyStatus.Failed, []);
        }
    }

    /// <summary>Loads the stored batches. Unreadable ones stay on disk: they cannot be replayed, but do not prevent startup.</summary>
    private void LoadHeld()
    {
        try
        {
            using var cursor = _engine.Scan(StorageArea.Hints, HintKey.BatchesLower, HintKey.BatchesUpper, reverse: false);
            while (cursor.MoveNext())
            {
                if (HintKey.TryReadBatch(cursor.Key, out var id))
                {
                    // Its age counts as unlimited until it is replayed, which saves decoding it here.
                    Hold(id, cursor.Value.Length, created: 0);
                }
            }
        }
        catch (StorageCorruptException exception)
        {
            _counters.Corrupt.Increment();
            ReplicaLog.HintsUnreadable(_logger, exception);
        }
    }

    private void Store(in Request request)
    {
        var (id, _, mutations) = BatchRecord.Read(request.Body.ToArray());
        var created = mutations.Min(static mutation => new MutationReader(mutation.Span).Created.Milliseconds);
        if (!TryHold(id, request.Body.Length, created))
        {
            _counters.Overloaded.Increment();
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        var bytes = request.Body.Length;
        Write(BatchOperation.Put, id, request.Body, request.Reply, durable =>
        {
            if (!durable)
            {
                Release(id);
            }
            else
            {
                HoldAgain(id, bytes, created);
            }

            Interlocked.Decrement(ref _storing);
        });
    }

    /// <summary>Tracks a batch again once it is durable. During a slow write, a replay may have found no batch on disk and stopped tracking it.</summary>
    private void HoldAgain(Guid id, int bytes, long created)
    {
        using (_lock.Enter())
        {
            if (!_held.ContainsKey(id))
            {
                Hold(id, bytes, created);
            }
        }
    }

    /// <summary>Deletes a batch. An unknown one is no error: it may have been deleted already, or never stored.</summary>
    private void Forget(in Request request)
    {
        if (request.Body.Length != 16)
        {
            throw new MalformedDataException($"the id of a batch in {request.Body.Length} bytes");
        }

        var id = new Guid(request.Body, bigEndian: true);
        Write(BatchOperation.Delete, id, [], request.Reply, durable =>
        {
            if (durable)
            {
                Release(id);
            }
        });
    }

    /// <summary>Replies with a limited number of batches of at least the requested age, as a hint chunk numbered from 0.</summary>
    private void Read(in Request request)
    {
        if (request.From != _self)
        {
            throw new MalformedDataException("batches are read by this node alone");
        }

        var age = TimeSpan.FromMilliseconds(new Model.Wire.ByteReader(request.Body).ReadUInt32());
        var due = DueAfter(age);
        if (due.Count == 0)
        {
            request.Reply.Send(ReplyStatus.Ok, new HintChunk([], IsDamaged: false).ToBytes());
        }
        else if (!_engine.TrySchedule(new BatchReadWork(_engine, due, request.Reply, Release, _logger)))
        {
            _counters.Overloaded.Increment();
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    private List<Guid> DueAfter(TimeSpan age)
    {
        var due = new List<Guid>();
        using (_lock.Enter())
        {
            foreach (var (id, (since, _, _)) in _held)
            {
                if (due.Count == Limits.BatchesReplayedMax || _time.GetElapsedTime(since) < age)
                {
                    break;
                }

                due.Add(id);
            }

            // Move the due batches to the back of the queue, so that a batch that cannot be replayed yet does not block others.
            foreach (var id in due)
            {
                _held.Remove(id, out var entry);
                _held.Add(id, entry with { Since = _time.GetTimestamp() });
            }
        }

        return due;
    }

    private bool TryHold(Guid id, int bytes, long created)
    {
        using (_lock.Enter())
        {
            var isNew = !_held.ContainsKey(id);
            if (Gate.IsClosed || (isNew && (_held.Count >= Limits.BatchesHeldMax || _bytes + bytes > Limits.BatchesHeldBytesMax)))
            {
                return false;
            }

            if (isNew)
            {
                Hold(id, bytes, created);
            }

            Interlocked.Increment(ref _storing);
            return true;
        }
    }

    private void Hold(Guid id, int bytes, long created)
    {
        _held[id] = (_time.GetTimestamp(), bytes, created);
        _bytes += bytes;
    }

    private void Release(Guid id)
    {
        using (_lock.Enter())
        {
            if (_held.Remove(id, out var entry))
            {
                _bytes -= entry.Bytes;
            }
        }
    }

    private void Write(BatchOperation operation, Guid id, ReadOnlySpan<byte> value, ReplyTo reply, Action<bool> then)
    {
        Span<byte> key = stackalloc byte[HintKey.BatchBytes];
        HintKey.Batch(key, id);
        var write = _pool.Rent();

        // Always sync a stored batch, since it guarantees that the whole batch is applied, and repair cannot restore it. Losing a deletion is safe.
        write.Begin(operation, key, value, reply, then, isSynced: operation == BatchOperation.Put);
        if (!_writer.TryEnqueue(write))
        {
            _counters.Overloaded.Increment();
            write.Refused();
        }
    }
}
