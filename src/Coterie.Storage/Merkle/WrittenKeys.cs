using System.Buffers.Binary;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;

namespace Coterie.Storage.Merkle;

/// <summary>A log of the keys that were written to tracked Merkle leaves between two snapshots of the store. Not thread-safe.</summary>
public sealed class WrittenKeys : IDisposable
{
    // The logged keys, each preceded by its length.
    private readonly PooledBuffer _keys = new();
    private IEngineSnapshot? _before;
    private IEngineSnapshot? _after;

    /// <summary>The store before the first of the writes. An empty log has none.</summary>
    public IStorageReader Before => _before ?? throw new InvalidOperationException("No key was logged.");

    /// <summary>The store when the log was closed.</summary>
    public IStorageReader After => _after ?? throw new InvalidOperationException("The log is still open.");

    /// <summary>The first batch that <see cref="Before"/> does not include.</summary>
    internal long FirstBatch { get; private set; } = long.MaxValue;

    /// <summary>The last batch that <see cref="After"/> includes.</summary>
    internal long LastBatch { get; private set; }

    internal bool IsUnused => _before is null;

    internal int Bytes => _keys.Length;

    public ReadOnlySpan<byte> KeyAt(int position) =>
        _keys.Span.Slice(position + sizeof(uint), BinaryPrimitives.ReadInt32BigEndian(_keys.Span[position..]));

    /// <summary>The positions of the distinct keys, in key order.</summary>
    public List<int> Sort()
    {
        var positions = new List<int>();
        for (var position = 0; position < _keys.Length; position += sizeof(uint) + KeyAt(position).Length)
        {
            positions.Add(position);
        }

        positions.Sort((one, other) => KeyAt(one).SequenceCompareTo(KeyAt(other)));
        return [.. positions.Where((position, i) => i == 0 || !KeyAt(position).SequenceEqual(KeyAt(positions[i - 1])))];
    }

    public void Dispose()
    {
        _before?.Dispose();
        _after?.Dispose();
        _keys.Release();
    }

    /// <summary>Logs a key of a batch whose commit has not begun.</summary>
    internal void Add(ReadOnlySpan<byte> key, IStorageEngine engine, long batch)
    {
        if (IsUnused)
        {
            (_before, FirstBatch) = (engine.OpenSnapshot(), batch);
        }

        _keys.WriteUInt32((uint)key.Length);
        _keys.Write(key);
    }

    internal void Truncate(int bytes) => _keys.Truncate(bytes);

    /// <summary>Closes the log after this batch has ended, and before the next begins.</summary>
    internal void Close(IStorageEngine engine, long batch) => (_after, LastBatch) = (engine.OpenSnapshot(), batch);
}
