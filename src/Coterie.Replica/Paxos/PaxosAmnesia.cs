using System.Buffers;
using System.Buffers.Binary;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// Tracks whether this replica has lost Paxos state: all of it with its store, or the later part if an old store was accepted. That lasts
/// until <see cref="PaxosRecovery"/> recovers it. Losing only the latest writes loses none, since promises and accepts are always synced.
/// </summary>
public sealed class PaxosAmnesia
{
    private static readonly byte[] Key = "r"u8.ToArray();

    private readonly IStorageEngine _engine;
    private readonly IStorageWriter _writer;
    private volatile bool _isLost;

    /// <param name="lastLoss">The incarnation that this node took when it last lost writes; 0 if it never has.</param>
    public PaxosAmnesia(IStorageEngine engine, IStorageWriter writer, long lastLoss)
    {
        (_engine, _writer) = (engine, writer);
        _isLost = lastLoss > 0 && lastLoss > Known();
    }

    public bool IsLost => _isLost;

    /// <summary>Durably records that all Paxos state lost up to this incarnation has been recovered.</summary>
    public async Task MarkRecoveredAsync(long incarnation)
    {
        if (_engine.Format >= StorageAreas.PaxosSince)
        {
            var note = new Note(incarnation);
            if (_writer.TryEnqueue(note) && await note.Done == WriteResult.Durable)
            {
                _isLost = false;
            }
        }
    }

    private long Known()
    {
        var value = new ArrayBufferWriter<byte>();
        return _engine.Format >= StorageAreas.PaxosSince && _engine.Get(StorageArea.Agreements, Key, value, cachedOnly: false) == GetResult.Found
            ? BinaryPrimitives.ReadInt64BigEndian(value.WrittenSpan)
            : 0;
    }

    private sealed class Note(long incarnation) : AwaitedWrite
    {
        public override int Bytes => Key.Length + sizeof(long);

        public override void AppendTo(StorageBatch batch)
        {
            Span<byte> value = stackalloc byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(value, incarnation);
            batch.Put(StorageArea.Agreements, Key, value);
        }
    }
}
