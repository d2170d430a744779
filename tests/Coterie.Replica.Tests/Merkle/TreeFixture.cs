using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Trees;
using Coterie.Storage;
using Coterie.Storage.Memory;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests.Merkle;

/// <summary>A replica's Merkle trees over the memory engine and the real writer. Tests call its handlers as a messenger would.</summary>
internal sealed class TreeFixture : IMetadataView, IAsyncDisposable
{
    /// <summary>Makes a leaf hot with its second write.</summary>
    public static readonly MerkleLeavesOptions SoonHot = new() { HotRepeats = 1 };

    public static readonly StorageId Table = new(7);
    private readonly StorageWriter _writer;
    private readonly LiveTables _tables;
    private readonly MerkleLeavesOptions _options;
    private readonly Horizons _horizons;
    private readonly MerkleHandler _trees;
    private readonly CopiedRowsHandler _repairs;

    public TreeFixture(MemoryDisk? disk = null, MerkleLeavesOptions? options = null, long rehashedMax = 100_000)
    {
        _options = options ?? SoonHot;
        Disk = disk ?? new MemoryDisk();
        Current = WithTable(Table);
        Engine = new MemoryEngine(Disk, Time, static () => TimeSpan.Zero, RowMerge.Merge);
        Leaves = new MerkleLeaves(Engine, Time, _options, NullLogger<MerkleLeaves>.Instance);
        Leaves.Load();
        _writer = new StorageWriter(Engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance, Leaves);
        _writer.Start();
        _tables = new LiveTables(this);
        Leaves.UpkeepOf = _tables.UpkeepOf;
        Pool = new Deletes.WatchedEngine(Engine);
        Hasher = new LeafHasher(Pool, _writer, Leaves, Time, Counters, NullLogger<LeafHasher>.Instance);
        _trees = new MerkleHandler(
            Engine, Leaves, Hasher, _tables, Time, new ClientsFirst(Time, () => Served()), Counters, NullLogger<MerkleHandler>.Instance)
        {
            RehashedMax = rehashedMax,
        };
        _horizons = new Horizons(default, Engine, _writer, this, new ReplicaMaps(this, "dc1"), new(Time), Time, new HorizonsOptions());
        _repairs = new CopiedRowsHandler(_writer, _tables, _horizons.Index, Counters, NullLogger<CopiedRowsHandler>.Instance);
    }

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add { }
        remove { }
    }

    public static TreeRequestHead Head { get; } = new(Table, Cut: 0, Salt: 42, WithRecent: false);

    public static KeyRange Whole { get; } = KeyRange.OfTokens(Table, Token.Minimum, new Token(long.MaxValue));

    /// <summary>Whether the table belongs to a leader-based keyspace.</summary>
    public bool IsLeaderBased
    {
        get;
        init
        {
            field = value;
            Current = WithTable(Table);
        }
    }

    public MemoryDisk Disk { get; }

    public ClusterMetadata Current { get; private set; }

    public FakeTimeProvider Time { get; } = new();

    public MemoryEngine Engine { get; }

    /// <summary>The engine as <see cref="Hasher"/> uses it.</summary>
    public Deletes.WatchedEngine Pool { get; }

    public MerkleLeaves Leaves { get; }

    public LeafHasher Hasher { get; }

    public StorageWriter Writer => _writer;

    public Horizons Horizons => _horizons;

    public MerkleCounters Counters { get; } = new();

    /// <summary>Returns the number of client requests served. The replica calls it before and after each step of repair work for a peer.</summary>
    public Func<long> Served { get; set; } = static () => 0;

    public static byte[] Key(int id, uint table = 7)
    {
        var partitionKey = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(partitionKey, id);
        return Key(partitionKey, Partitioner.TokenOf(partitionKey), table);
    }

    public static byte[] Key(byte[] partitionKey, Token token, uint table = 7)
    {
        var destination = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(new StorageId(table), token, partitionKey, destination);
        destination.Write([(byte)EntryKind.Row, 1]);
        return destination.WrittenSpan.ToArray();
    }

    public static byte[] Body(Action<ArrayBufferWriter<byte>> write)
    {
        var destination = new ArrayBufferWriter<byte>();
        write(destination);
        return destination.WrittenSpan.ToArray();
    }

    public static byte[] RangeBody(KeyRange range) => Body(writer =>
    {
        Head.Write(writer);
        range.Write(writer);
    });

    public static byte[] Repair(params (byte[] Key, byte[] Row)[] entries) => Body(writer =>
    {
        writer.WriteInt64(0);
        writer.WriteInt64(0);
        writer.WriteUInt32(Table.Value);
        foreach (var (key, row) in entries)
        {
            EntryList.Write(writer, key, row);
        }
    });

    /// <summary>Truncates the table, so the data under its old storage id is dead.</summary>
    public void Truncate() => Current = WithTable(new StorageId(8));

    public (ReplyStatus Status, byte[] Body) Ask(Verb verb, byte[] body, long deadline = long.MaxValue)
    {
        var replied = AskAsync(verb, body, deadline);
        Assert.True(replied.Wait(TimeSpan.FromSeconds(30)), "no reply");
        return replied.Result;
    }

    public Task<(ReplyStatus Status, byte[] Body)> AskAsync(Verb verb, byte[] body, long deadline = long.MaxValue)
    {
        var answer = new Answer();
        var request = new Request(new NodeId(new Guid(1, 2, 3, new byte[8])), verb, body, deadline, new ReplyTo(answer, 1));
        if (verb == Verb.TreeRepair)
        {
            _repairs.Handle(request);
        }
        else
        {
            _trees.Handle(request);
        }

        return answer.Replied;
    }

    public void SetFormatLevel(FormatLevel level) => Current = Current with { FormatLevel = level };

    public void ResetFloors(Epoch epoch) => Current = Current with { FloorReset = new(epoch, default) };

    public RangeHash Hash(KeyRange? range = null) => Hashes(Verb.TreeHash, range).Hashes[0];

    public RangeHashes Hashes(Verb verb, KeyRange? range = null)
    {
        var (status, body) = Ask(verb, new TreeHashRequest(Head, [range ?? Whole]).ToBytes());
        Assert.Equal(ReplyStatus.Ok, status);
        return RangeHashes.Read(body, 1);
    }

    /// <summary>Writes rows as a client would, so they count as recent.</summary>
    public void WriteNow(IEnumerable<int> ids)
    {
        foreach (var id in ids)
        {
            var write = new ClientWrite(Key(id), TestData.Value(1, $"v{id}"));
            Assert.True(_writer.TryEnqueue(write));
            Assert.True(write.Result.Wait(TimeSpan.FromSeconds(30)), "not written");
            Assert.Equal(WriteResult.Durable, write.Result.Result);
        }
    }

    public void Write(IEnumerable<int> ids, long timestamp = 1)
    {
        foreach (var some in ids.Chunk(1_000))
        {
            Assert.Equal(ReplyStatus.Ok, Ask(Verb.TreeRepair, Repair([.. some.Select(id => (Key(id), TestData.Value(timestamp, $"v{id}")))])).Status);
        }
    }

    public void Settle()
    {
        Leaves.Tick();
        Time.Advance(_options.RecentWindow);
        Leaves.Tick();
        Time.Advance(_options.RecentWindow);
        Leaves.Tick();
    }

    /// <summary>Runs the tree builder on fake time until the condition holds.</summary>
    public async Task KeepUntilAsync(Func<bool> isSo, TreeOptions? options = null)
    {
        await using var keeper = new MerkleTreeBuilder(
            Engine, _writer, Leaves, Hasher, _tables, _horizons, Time, new ClientsFirst(Time, static () => 0), options ?? new TreeOptions(),
            Counters, NullLogger<MerkleTreeBuilder>.Instance);
        keeper.Start(Time, static error => Assert.Fail(error.ToString()));
        for (var turn = 0; !isSo(); turn++)
        {
            Assert.True(turn < 1_000_000, "the keeper does not get there");
            Time.Advance(TimeSpan.FromMilliseconds(250));
            await Task.Yield();
        }
    }

    public int Rows(uint table)
    {
        var lower = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(lower, table);
        var rows = 0;
        using var cursor = Engine.Scan(StorageArea.Data, lower, MerkleLeaves.EndOfTable(table), reverse: false);
        while (cursor.MoveNext())
        {
            rows++;
        }

        return rows;
    }

    public async ValueTask DisposeAsync()
    {
        await Hasher.DisposeAsync();
        await _writer.StopAsync();
        await Engine.DisposeAsync();
    }

    private ClusterMetadata WithTable(StorageId storageId)
    {
        ImmutableArray<ColumnSchema> columns = [new("k", ColumnKind.PartitionKey, NativeType.Int, 0, false, default)];
        var keyspace = new KeyspaceSchema("ks", new SimpleStrategy(3)) { Consistency = IsLeaderBased ? KeyspaceConsistency.Global : KeyspaceConsistency.Eventual };
        var table = new TableSchema("ks", "t", Guid.Empty, storageId, columns, TableOptions.Default);
        return ClusterMetadata.Empty with
        {
            FormatLevel = FormatLevel.Newest,
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("ks", keyspace with { Tables = keyspace.Tables.Add("t", table) }),
        };
    }

    private sealed class Answer : IReplyChannel
    {
        private readonly TaskCompletionSource<(ReplyStatus, byte[])> _replied = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<(ReplyStatus Status, byte[] Body)> Replied => _replied.Task;

        public void Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body) => _replied.SetResult((status, body.ToArray()));
    }

    public sealed class ClientWrite(byte[] key, byte[] row) : IPendingWrite
    {
        private readonly TaskCompletionSource<WriteResult> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Bytes => key.Length + row.Length;

        public void AppendTo(StorageBatch batch) => batch.Merge(StorageArea.Data, key, row);

        public Task<WriteResult> Result => _result.Task;

        public void Completed(WriteResult result) => _result.SetResult(result);
    }
}
