using System.Buffers;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>A sweeper on the memory engine, with the real writer and Merkle tree leaves. The horizon is at <see cref="Cut"/>.</summary>
public abstract class SweepFixture : IAsyncLifetime, IStorageWriter
{
    private protected static readonly CreationTime Cut = new DeletionRules(TimeSpan.FromDays(10), TimeSpan.FromMinutes(10)).CutOf(Now);
    private protected static readonly CreationTime Old = new(Cut.Milliseconds - 1);
    private protected readonly ReplicaFixture _replica = new() { IsBootstrapped = true };
    private protected readonly WatchedEngine _engine;
    private protected readonly MerkleLeaves _leaves;
    private protected readonly StorageWriter _writer;
    private protected readonly Sweeper _sweeper;
    private protected Action? _beforeSweep;

    /// <summary>Queues a write of the sweeper.</summary>
    private protected Func<IPendingWrite, bool> _enqueue;

    protected SweepFixture()
    {
        _engine = new WatchedEngine(_replica.Engine);
        _leaves = new MerkleLeaves(_replica.Engine, _replica.Time, new MerkleLeavesOptions(), NullLogger<MerkleLeaves>.Instance);
        _leaves.Load();
        _writer = new StorageWriter(_replica.Engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance, _leaves);
        _enqueue = _writer.TryEnqueue;
        _sweeper = new Sweeper(_engine, this, _leaves, _replica.Horizons);
    }

    private protected ReplicaGroup Group => _replica.Group;

    public async ValueTask InitializeAsync()
    {
        _writer.Start();
        var cuts = PairCuts.None(3).Raise(0, 1, Cut).Raise(0, 2, Cut).Raise(1, 2, Cut);
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, cuts, default);
    }

    public async ValueTask DisposeAsync()
    {
        await _writer.StopAsync();
        GC.SuppressFinalize(this);
    }

    public bool TryEnqueue(IPendingWrite write)
    {
        _beforeSweep?.Invoke();
        return _enqueue(write);
    }

    private protected static byte[] Prefix(string key)
    {
        var destination = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(Table, Partitioner.TokenOf(Key(key)), Key(key), destination);
        return destination.WrittenSpan.ToArray();
    }

    private protected async Task PutAsync(string key, params (byte[] Key, byte[] Row)[] entries)
    {
        foreach (var (entryKey, row) in entries)
        {
            var merge = new Merge([.. Prefix(key), .. entryKey], row);
            Assert.True(_writer.TryEnqueue(merge));
            await merge.Done;
        }
    }

    private protected async Task WriteAsync(IEnumerable<(byte[] Key, byte[] Row)> entries)
    {
        foreach (var some in entries.Chunk(2_000))
        {
            var writes = some.Select(static entry => new Merge(entry.Key, entry.Row)).ToList();
            Assert.All(writes, write => Assert.True(_writer.TryEnqueue(write)));
            await Task.WhenAll(writes.Select(static write => write.Done));
        }
    }

    /// <summary>Makes the table's leaves clean.</summary>
    private protected async Task HashAsync()
    {
        var table = KeyRange.Of(Table);
        await using var hasher = new LeafHasher(
            _replica.Engine, _writer, _leaves, _replica.Time, new MerkleCounters(), NullLogger<LeafHasher>.Instance);
        var rehashed = await hasher.RehashAsync(() => [.. _leaves.Survey.Overlapping(table.Lower, table.Upper)], long.MaxValue);
        Assert.NotEqual(0, rehashed.Hashed);
    }

    private protected LeafReading Read(in LeafView view) =>
        LeafReading.Of(_replica.Engine, view.Start, view.End, Now, long.MaxValue);

    private protected Task<bool> SweepLeavesAsync(KeyRange? range = null) =>
        new LeafSweep(_sweeper, _leaves, new MerkleCounters())
            .SweepAsync(_sweeper.RuleOf(Table, Group), range ?? KeyRange.Of(Table), CancellationToken.None);

    private protected static byte[] WideRowKey(int i) => [(byte)EntryKind.Row, (byte)(i >> 16), (byte)(i >> 8), (byte)i];

    private protected static byte[] WideRangeKey(int i)
    {
        var key = new ArrayBufferWriter<byte>();
        EntryKey.WriteRangeTombstone(WideRowKey(i), WideRowKey(i + 1), key);
        return key.WrittenSpan.ToArray();
    }

    private protected Task<SweepResult> SweepAllAsync()
    {
        var lower = new ArrayBufferWriter<byte>();
        DataKey.WriteTokenStart(Table, Token.Minimum, lower);
        return _sweeper.SweepAsync(Table, Group, lower.WrittenSpan.ToArray(), MerkleLeaves.EndOfTable(Table.Value), CancellationToken.None);
    }

    private protected byte[]? Row(string key, byte[] entryKey)
    {
        var row = new ArrayBufferWriter<byte>();
        return _replica.Engine.Get(StorageArea.Data, [.. Prefix(key), .. entryKey], row, cachedOnly: false) == GetResult.Found
            ? row.WrittenSpan.ToArray()
            : null;
    }

    private protected List<byte[]> Keys(string key)
    {
        var prefix = Prefix(key);
        var keys = new List<byte[]>();
        using var cursor = _replica.Engine.Scan(StorageArea.Data, prefix, [.. prefix, 0xFF], reverse: false);
        while (cursor.MoveNext())
        {
            keys.Add(cursor.Key[prefix.Length..].ToArray());
        }

        return keys;
    }

    private protected sealed class Merge(byte[] key, byte[] row) : IPendingWrite
    {
        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Done => _done.Task;

        public int Bytes => key.Length + row.Length;

        public void AppendTo(StorageBatch batch)
        {
            batch.NoteCreated(RowPurge.OldestPurgeable(row));
            batch.Merge(StorageArea.Data, key, row);
        }

        public void Completed(WriteResult result)
        {
            Assert.Equal(WriteResult.Durable, result);
            _done.SetResult();
        }
    }
}
