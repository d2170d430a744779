using System.Buffers;
using System.Text;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Local;

/// <summary>Small named values under one prefix of the node's own key space. Not on a hot path.</summary>
/// <param name="isUrgent">Whether its writes go before the queued ones: see <see cref="IPendingWrite.IsUrgent"/>.</param>
internal sealed class LocalArea(IStorageEngine engine, IStorageWriter writer, string prefix, bool isUrgent = false)
{
    public byte[]? Get(string key)
    {
        var destination = new ArrayBufferWriter<byte>();
        return engine.Get(StorageArea.Local, Key(key), destination, cachedOnly: false) == GetResult.Found ? destination.WrittenSpan.ToArray() : null;
    }

    /// <summary>All values under the prefix, with their keys, in order.</summary>
    public void Scan(Visit visit)
    {
        // Keys are UTF-8, which never contains the byte 0xFF.
        using var cursor = engine.Scan(StorageArea.Local, Key(""), [.. Key(""), 0xFF], reverse: false);
        while (cursor.MoveNext())
        {
            visit(Encoding.UTF8.GetString(cursor.Key[prefix.Length..]), cursor.Value);
        }
    }

    /// <exception cref="IOException">The write could not be made durable.</exception>
    public Task PutAsync(string key, ReadOnlyMemory<byte> value) => WriteAsync([(Key(key), value.ToArray())], []);

    /// <summary>Puts several values, atomically.</summary>
    /// <exception cref="IOException">The write could not be made durable.</exception>
    public Task PutAllAsync(params (string Key, byte[] Value)[] values) =>
        WriteAsync([.. values.Select(one => (Key(one.Key), one.Value))], []);

    /// <summary>Puts a value and deletes other keys, atomically.</summary>
    /// <exception cref="IOException">The write could not be made durable.</exception>
    public Task ReplaceAsync(string key, ReadOnlyMemory<byte> value, IReadOnlyList<string> deleted) =>
        WriteAsync([(Key(key), value.ToArray())], [.. deleted.Select(Key)]);

    /// <exception cref="IOException">The write could not be made durable.</exception>
    public Task DeleteAsync(string key) => WriteAsync([], [Key(key)]);

    private async Task WriteAsync((byte[] Key, byte[] Value)[] put, byte[][] deleted)
    {
        var write = new Change(put, deleted, isUrgent);
        if (!writer.TryEnqueue(write))
        {
            throw new IOException("The writer's queue is full, or it has stopped.");
        }

        if (await write.Done is not WriteResult.Durable and var result)
        {
            throw new IOException(result == WriteResult.Full ? "No space left on the disk." : "The store has failed.");
        }
    }

    public delegate void Visit(string key, ReadOnlySpan<byte> value);

    private byte[] Key(string key) => Encoding.UTF8.GetBytes(prefix + key);

    private sealed class Change((byte[] Key, byte[] Value)[] put, byte[][] deleted, bool isUrgent) : AwaitedWrite
    {
        public override int Bytes => put.Sum(static one => one.Key.Length + one.Value.Length) + deleted.Sum(static one => one.Length);

        public override bool MayUseReserve => true;

        public override bool IsUrgent => isUrgent;

        public override void AppendTo(StorageBatch batch)
        {
            foreach (var one in deleted)
            {
                batch.Delete(StorageArea.Local, one);
            }

            foreach (var (key, value) in put)
            {
                batch.Put(StorageArea.Local, key, value);
            }
        }
    }
}
