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

/// <summary>One process's store, writer and leaves. The disk outlives it. Its values are not rows, so no write is summed.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "A snapshot of the memory engine holds no resource.")]
internal sealed class TreeStore
{
    public const uint Table = 7;

    private LeafSnapshot? _snapshot;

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

    public static Leaf Clean(byte[] start, UInt128 hash, long count, long oldestPurgeable) =>
        new(start, new LeafRecord(LeafState.Clean, new LeafSum(hash, count, oldestPurgeable, 0)));

    /// <summary>Hashes the leaf from a new snapshot, split at the given keys, and returns the write that makes it clean.</summary>
    public async Task<LeafRewrite> ReadAsync(LeafView view, params int[] cuts)
    {
        _snapshot?.Dispose();
        var snapshot = _snapshot = new LeafSnapshot(Leaves, Engine, [view.Leaf]);
        Assert.True(Writer.TryEnqueue(snapshot));
        Assert.Equal(WriteResult.Durable, await snapshot.Done.WaitAsync(TimeSpan.FromSeconds(30)));
        var end = snapshot.Views is [var current] ? current.End : view.End;
        var leaves = new KeyRange(view.Start, end).CutAt([.. cuts.Select(Key)]).Select(range =>
        {
            var (hash, count) = HashOf(snapshot.Store!, range.Lower, range.Upper);
            return Clean(range.Lower, hash, count, long.MaxValue);
        });
        return new LeafRewrite(Leaves, snapshot, view.Leaf, [.. leaves]);
    }

    /// <returns>Whether the leaf got a hash.</returns>
    public async Task<bool> CleanAsync(LeafRewrite write)
    {
        Assert.True(Writer.TryEnqueue(write));
        var result = await write.Done.WaitAsync(TimeSpan.FromSeconds(30));
        _snapshot?.Dispose();
        return result == WriteResult.Durable && write.Hashed > 0;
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
            if (LeafRecord.Read(records[i].Record) is { State: LeafState.Clean, Sum: var leaf })
            {
                clean++;
                Assert.Equal((leaf.Hash, leaf.Count), HashOf(engine, records[i].Start, i + 1 < records.Count ? records[i + 1].Start : MerkleLeaves.EndOfTable(Table)));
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

    private static (UInt128 Hash, long Count) HashOf(IStorageReader engine, byte[] lower, byte[] upper)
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
