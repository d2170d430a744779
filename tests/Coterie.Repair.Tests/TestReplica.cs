using System.Buffers;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Rows;
using Coterie.Replica;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Trees;
using Coterie.Storage;
using Coterie.Storage.Memory;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Repair.Tests;

/// <summary>The parts of a node that an exchange uses: engine, writer, Merkle leaves and handlers. Only the disk is fake.</summary>
internal sealed class TestReplica : IAsyncDisposable
{
    private readonly MerkleHandler _trees;
    private readonly CopiedRowsHandler _repairs;
    private readonly StorageWriter _writer;
    private readonly FakeTimeProvider _time;
    private readonly LiveTables _tables;
    private readonly Horizons _horizons;
    private readonly MerkleLeavesOptions _options = new();

    public TestReplica(IMetadataView metadata, FakeTimeProvider time)
    {
        _time = time;
        Engine = new MemoryEngine(new MemoryDisk(), time, () => TimeSpan.Zero, RowMerge.Merge);
        Leaves = new MerkleLeaves(Engine, time, _options, NullLogger<MerkleLeaves>.Instance);
        Leaves.Load();
        _writer = new StorageWriter(Engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance, Leaves);
        _writer.Start();
        _tables = new LiveTables(metadata);
        Leaves.UpkeepOf = _tables.UpkeepOf;
        Hasher = new LeafHasher(Engine, _writer, Leaves, time, Counters, NullLogger<LeafHasher>.Instance);
        _trees = new MerkleHandler(
            Engine, Leaves, Hasher, _tables, time, new ClientsFirst(time, static () => 0), Counters, NullLogger<MerkleHandler>.Instance);
        _horizons = new Horizons(
            default, Engine, _writer, metadata, new ReplicaMaps(metadata, "dc1"), new(time), time,
            new HorizonsOptions { WritesWaitedFor = TimeSpan.FromSeconds(5) });
        _repairs = new CopiedRowsHandler(_writer, _tables, _horizons.Index, Counters, NullLogger<CopiedRowsHandler>.Instance);
    }

    public MemoryEngine Engine { get; }

    public MerkleLeaves Leaves { get; }

    public LeafHasher Hasher { get; }

    public MerkleCounters Counters { get; } = new();

    public async ValueTask DisposeAsync()
    {
        await Hasher.DisposeAsync();
        await _writer.StopAsync();
        await Engine.DisposeAsync();
    }

    public void Handle(in Request request)
    {
        if (request.Verb == Verb.TreeRepair)
        {
            _repairs.Handle(request);
        }
        else
        {
            _trees.Handle(request);
        }
    }

    public async Task WriteAsync(params IEnumerable<(byte[] Key, byte[] Row)> entries)
    {
        var write = new Write([.. entries]);
        Assert.True(_writer.TryEnqueue(write));
        Assert.Equal(WriteResult.Durable, await write.Result.Task.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    /// <summary>Advances the clock until no earlier write counts as recent.</summary>
    public void Settle()
    {
        Leaves.Tick();
        _time.Advance(_options.RecentWindow);
        Leaves.Tick();
        _time.Advance(_options.RecentWindow);
        Leaves.Tick();
    }

    /// <summary>Runs the Merkle tree builder until all leaves are clean.</summary>
    public async Task ReadLeavesAsync()
    {
        await using var keeper = new MerkleTreeBuilder(
            Engine, _writer, Leaves, Hasher, _tables, _horizons, _time, new ClientsFirst(_time, static () => 0), new TreeOptions(),
            Counters, NullLogger<MerkleTreeBuilder>.Instance);
        keeper.Start(_time, static error => Assert.Fail(error.ToString()));
        for (var turn = 0; Leaves.Survey.Tables().Any(table => Leaves.Survey.Describe(table).Dirty > 0); turn++)
        {
            Assert.True(turn < 1_000_000, "the leaves are not clean yet");
            _time.Advance(TimeSpan.FromMilliseconds(250));
            await Task.Yield();
        }
    }

    /// <summary>Removes a row without the leaves' knowledge, as a fault would.</summary>
    public ValueTask LoseAsync(byte[] key)
    {
        var batch = new StorageBatch();
        batch.Delete(StorageArea.Data, key);
        return Engine.CommitAsync(batch);
    }

    /// <summary>Asks for the key's summed leaf to be verified, as the slow pass does.</summary>
    public void AwaitCheck(byte[] key)
    {
        var leaf = Leaves.Survey.From(key, 1)[0];
        Leaves.Recount(leaf, leaf.Sum with { Hash = 0 }, awaitsCheck: true);
    }

    public byte[]? Row(byte[] key)
    {
        var value = new ArrayBufferWriter<byte>();
        return Engine.Get(StorageArea.Data, key, value, cachedOnly: false) == GetResult.Found ? value.WrittenSpan.ToArray() : null;
    }

    public IReadOnlyList<string> Rows()
    {
        var rows = new List<string>();
        using var cursor = Engine.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
        while (cursor.MoveNext())
        {
            rows.Add($"{Convert.ToHexString(cursor.Key)} {Convert.ToHexString(cursor.Value)}");
        }

        return rows;
    }

    private sealed class Write((byte[] Key, byte[] Row)[] entries) : IPendingWrite
    {
        public TaskCompletionSource<WriteResult> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Bytes => entries.Sum(static entry => entry.Key.Length + entry.Row.Length);

        public void AppendTo(StorageBatch batch)
        {
            foreach (var (key, row) in entries)
            {
                batch.Merge(StorageArea.Data, key, row);
            }
        }

        public void Completed(WriteResult result) => Result.SetResult(result);
    }
}
