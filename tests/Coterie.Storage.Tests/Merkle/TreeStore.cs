using System.Buffers;
using System.Buffers.Binary;
using Coterie.Contracts;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Storage.Memory;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests.Merkle;

/// <summary>One process's store, writer and leaves. The disk outlives it.</summary>
internal sealed class TreeStore
{
    public const uint Table = 7;

    public TreeStore(MemoryDisk disk, FakeTimeProvider? time = null, Func<TimeSpan>? latency = null)
    {
        Time = time ?? new FakeTimeProvider();
        Engine = new MemoryEngine(disk, Time, latency ?? (static () => TimeSpan.Zero), ByteSetJoin.Merge);
        Leaves = new MerkleLeaves(Engine, Time, new MerkleLeavesOptions(), NullLogger<MerkleLeaves>.Instance);
        Leaves.Load();
        Writer = new StorageWriter(Engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance, Leaves);
        Writer.Start();
    }

    public FakeTimeProvider Time { get; }

    public MemoryEngine Engine { get; }

    public MerkleLeaves Leaves { get; }

    public StorageWriter Writer { get; }

    public TableLeaves Described => Leaves.Survey.Describe(Table);

    public static byte[] Key(int number)
    {
        var key = new byte[12];
        BinaryPrimitives.WriteUInt32BigEndian(key, Table);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(4), number);
        return key;
    }

    /// <summary>The five smallest row numbers whose keys start a Merkle leaf.</summary>
    public static IReadOnlyList<int> Starts { get; } = [.. Enumerable.Range(0, int.MaxValue).Where(static number => EntryHash.StartsLeaf(EntryHash.OfKey(Key(number)))).Take(5)];

    /// <param name="isSettled">True for an old row that comes from another replica.</param>
    public async Task<WriteResult> WriteAsync(int number, byte value = 1, bool isSettled = false)
    {
        var write = new RowWrite(Key(number), value, isSettled);
        Assert.True(Writer.TryEnqueue(write));
        return await write.Result.WaitAsync(TimeSpan.FromSeconds(30));
    }

    public LeafView View(int number) => Views().Last(view => view.Start.AsSpan().SequenceCompareTo(Key(number)) <= 0);

    public List<LeafView> Views()
    {
        var views = new List<LeafView>();
        Leaves.Survey.TrySummarize(Lower(Table), MerkleLeaves.EndOfTable(Table), long.MaxValue, out _, views);
        return views;
    }

    /// <summary>Hashes the leaf, split at the given keys, and returns the write that marks it clean.</summary>
    public CleanWrite Read(in LeafView view, params int[] cuts)
    {
        var leaves = new KeyRange(view.Start, view.End).CutAt([.. cuts.Select(Key)]).Select(range =>
        {
            var (hash, count) = HashOf(Engine, range.Lower, range.Upper);
            return Leaf.Clean(range.Lower, hash, count, long.MaxValue);
        });
        return new CleanWrite(Leaves, view, [.. leaves]);
    }

    public async Task<bool> CleanAsync(CleanWrite write)
    {
        Assert.True(Writer.TryEnqueue(write));
        return await write.Done.WaitAsync(TimeSpan.FromSeconds(30)) == WriteResult.Durable && write.WasUnchanged;
    }

    public byte[]? Record(byte[] start)
    {
        var record = new ArrayBufferWriter<byte>();
        return Engine.Get(StorageArea.Trees, start, record, cachedOnly: false) == GetResult.Found ? record.WrittenSpan.ToArray() : null;
    }

    /// <summary>Asserts the disk invariant: a clean record has the hash of the entries from its start key to the next record's.</summary>
    /// <returns>The number of clean records.</returns>
    public static int AssertRecordsAreTrue(IStorageEngine engine)
    {
        var records = new List<(byte[] Start, byte[] Record)>();
        using (var cursor = engine.Scan(StorageArea.Trees, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false))
        {
            while (cursor.MoveNext())
            {
                records.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
            }
        }

        var clean = 0;
        for (var i = 0; i < records.Count; i++)
        {
            var leaf = Leaf.Decode(records[i].Start, records[i].Record);
            if (leaf.IsClean)
            {
                clean++;
                Assert.Equal((leaf.Hash, leaf.Count), HashOf(engine, leaf.Start, i + 1 < records.Count ? records[i + 1].Start : MerkleLeaves.EndOfTable(Table)));
            }
        }

        return clean;
    }

    private static byte[] Lower(uint table)
    {
        var lower = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(lower, table);
        return lower;
    }

    private static (UInt128 Hash, long Count) HashOf(IStorageEngine engine, byte[] lower, byte[] upper)
    {
        UInt128 hash = 0;
        var count = 0L;
        using var cursor = engine.Scan(StorageArea.Data, lower, upper, reverse: false);
        while (cursor.MoveNext())
        {
            hash += EntryHash.OfBytes(cursor.Key, cursor.Value);
            count++;
        }

        return (hash, count);
    }

    internal sealed class RowWrite(byte[] key, byte value, bool isSettled) : IPendingWrite
    {
        private readonly TaskCompletionSource<WriteResult> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<WriteResult> Result => _result.Task;

        public int Bytes => key.Length + 1;

        public void AppendTo(StorageBatch batch)
        {
            if (isSettled)
            {
                batch.MergeSettled(StorageArea.Data, key, [value]);
            }
            else
            {
                batch.Merge(StorageArea.Data, key, [value]);
            }
        }

        public void Completed(WriteResult result) => _result.SetResult(result);
    }
}

/// <summary>Replaces a leaf with rehashed leaves, unless the leaf has been written to since it was read.</summary>
internal sealed class CleanWrite(MerkleLeaves leaves, LeafView view, IReadOnlyList<Leaf> read)
    : OptimisticWrite(leaves, new LeafBasis([(view.Leaf, view.LastBatch)]))
{
    private readonly MerkleLeaves _leaves = leaves;

    public override int Bytes => 64;

    protected override void AppendUnchanged(StorageBatch batch)
    {
        foreach (var leaf in read)
        {
            leaf.PutRecord(batch);
        }

        _leaves.Replace(view.Leaf, read);
    }
}
