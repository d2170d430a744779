using System.Buffers;
using System.Buffers.Binary;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// Whether this replica remembers all that it has promised and accepted: not after it has lost its store, until it has asked the others (<see cref="AgreementRecall"/>). The end of its writes may be lost
/// meanwhile: promises and what is accepted are synced in every mode.
/// </summary>
public sealed class AgreementMemory
{
    private static readonly byte[] Key = "r"u8.ToArray();

    private readonly IStorageEngine _engine;
    private readonly IStorageWriter _writer;
    private volatile bool _isLost;

    /// <param name="lastLoss">The incarnation of this node since it lost writes; 0: it never has.</param>
    public AgreementMemory(IStorageEngine engine, IStorageWriter writer, long lastLoss)
    {
        (_engine, _writer) = (engine, writer);
        _isLost = lastLoss > 0 && lastLoss > Known();
    }

    public bool IsLost => _isLost;

    /// <summary>Nothing that was lost up to this incarnation is missing here.</summary>
    public async Task NoteWholeAsync(long incarnation)
    {
        if (_engine.Format >= StorageAreas.AgreementsSince)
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
        return _engine.Format >= StorageAreas.AgreementsSince && _engine.Get(StorageArea.Agreements, Key, value, cachedOnly: false) == GetResult.Found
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
