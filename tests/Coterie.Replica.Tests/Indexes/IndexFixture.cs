using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;
using Coterie.Replica.Indexes;
using Coterie.Replica.Reads;
using Coterie.Replica.Reads.Isolation;
using Coterie.Storage;
using Coterie.Storage.Cache;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests.Indexes;

/// <summary>An indexed table on the memory engine, with a writer that commits at once. Reads run with and without indexes.</summary>
internal sealed class IndexFixture : IMetadataView, IStorageWriter
{
    public static readonly ColumnId State = new(1);
    public static readonly ColumnId Tags = new(2);
    public static readonly ColumnId Counts = new(3);
    public static readonly ColumnId Price = new(4);

    /// <summary>The current time by the store's clock, in Unix seconds.</summary>
    public static readonly long Now = new FakeTimeProvider().GetUtcNow().ToUnixTimeSeconds();

    private static readonly StorageId Table = new(7);
    private static readonly ColumnSchema Clustering = new("c", ColumnKind.Clustering, NativeType.Int, 0, false, default);

    private readonly StorageBatch _batch = new();
    private readonly IndexWrites _writes;
    private readonly IWriteListener[] _listeners;
    private readonly ReplicaRead _byIndex;
    private readonly ReplicaRead _byLooking;

    /// <param name="rowsPerSecond">The rate at which indexes are built.</param>
    public IndexFixture(MemoryDisk? disk = null, bool hasIndexes = true, int rowsPerSecond = 1_000_000)
    {
        Disk = disk ?? new MemoryDisk();
        Current = WithTable(hasIndexes);
        Engine = new MemoryEngine(Disk, Time, static () => TimeSpan.Zero, RowMerge.Merge);
        var raise = Engine.RaiseFormatAsync(FormatLevel.Newest);
        Assert.True(raise.IsCompletedSuccessfully);
        Tables = new LiveTables(this);
        _writes = new IndexWrites(Engine, Tables);
        var (rows, notes) = (new RowCache(Engine, RowMerge.Merge, 1 << 20), new TombstoneCache());
        _listeners = [rows, notes];
        Keeper = new IndexMaintainer(
            Engine, this, Tables, _writes, Time, new IndexOptions { RowsPerSecond = rowsPerSecond, SweptEntriesMin = 1 }, NullLogger<IndexMaintainer>.Instance);
        _byIndex = new ReplicaRead(new ReadSource(Engine, rows, notes), Tables, Keeper);
        _byLooking = new ReplicaRead(new ReadSource(Engine, rows, notes), Tables, indexes: null);
    }

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add { }
        remove { }
    }

    public MemoryDisk Disk { get; }

    public FakeTimeProvider Time { get; } = new();

    public MemoryEngine Engine { get; }

    public ClusterMetadata Current { get; private set; }

    public IndexMaintainer Keeper { get; }

    public LiveTables Tables { get; }

    /// <summary>Called before each write that is not a row write.</summary>
    public Action BeforeKeeperWrites { get; set; } = static () => { };

    public IReadOnlyList<StorageId> Indexes => [.. Current.Keyspaces["ks"].Tables["t"].Indexes.Values.Select(static index => index.StorageId)];

    public void CreateIndexes() => Current = WithTable(hasIndexes: true);

    public void DropColumns(params string[] names)
    {
        var (keyspace, table) = (Current.Keyspaces["ks"], Current.Keyspaces["ks"].Tables["t"]);
        var dropped = table.Dropped.AddRange(names.Select(name => KeyValuePair.Create(name,
            new DroppedColumn(name, ColumnKind.Regular, table.Column(name)!.Type, table.Column(name)!.Id, Time.GetUtcNow()))));
        table = table.WithColumns([.. table.Columns.Where(column => !names.Contains(column.Name))], dropped);
        Current = Current with { Keyspaces = Current.Keyspaces.SetItem("ks", keyspace with { Tables = keyspace.Tables.SetItem("t", table) }) };
    }

    public void DropIndexes() => Current = WithTable(hasIndexes: false);

    public async Task KeepAsync()
    {
        while (await Keeper.StepAsync())
        {
        }
    }

    public void Write(string partition, int clustering, long timestamp, RowContent content)
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        content(ref writer, new WriteTimestamp(timestamp));
        writer.Finish();
        ((IStorageWriter)this).TryEnqueue(new RowWrite(KeyOf(partition, clustering), row.WrittenSpan.ToArray()));
    }

    public void WriteState(string partition, int clustering, long timestamp, string state) => Write(
        partition, clustering, timestamp, (ref RowWriter writer, WriteTimestamp at) =>
            writer.SimpleColumn(State, new Cell { Kind = CellKind.Plain, Timestamp = at, Value = Encoding.UTF8.GetBytes(state) }));

    /// <summary>Pages through the matching rows using the indexes, and asserts that a full scan finds the same rows.</summary>
    public List<string> Find(int limit, params RowFilter[] tests)
    {
        var found = Read(_byIndex, limit, tests);
        Assert.Equal(Read(_byLooking, limit, tests), found);
        return found;
    }

    public int EntriesOf(StorageId index)
    {
        var count = 0;
        var range = KeyRange.Of(index);
        using var cursor = Engine.Scan(StorageArea.Indexes, range.Lower, range.Upper, reverse: false);
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }

    bool IStorageWriter.TryEnqueue(IPendingWrite write)
    {
        if (write is not RowWrite)
        {
            BeforeKeeperWrites();
        }

        _batch.Clear();
        write.AppendTo(_batch);
        _writes.Follow(_batch);
        Array.ForEach(_listeners, listener => listener.BeginWrite(_batch));
        var commit = Engine.CommitAsync(_batch);
        Assert.True(commit.IsCompletedSuccessfully);
        Array.ForEach(_listeners, listener => listener.EndWrite(_batch, isApplied: true));
        write.Completed(WriteResult.Durable);
        return true;
    }

    private static List<string> Read(ReplicaRead read, int limit, RowFilter[] tests)
    {
        var found = new List<string>();
        ResumePoint? after = null;
        do
        {
            var command = new ReadCommand
            {
                Table = Table,
                NowSeconds = Now,
                Token = Token.Minimum,
                EndToken = new Token(long.MaxValue),
                ResumeAfter = after,
                Slices = [new RowSlice(new[] { (byte)EntryKind.Row }, new[] { (byte)(EntryKind.Row + 1) })],
                Limit = limit,
                Filters = tests,
            };
            var encoded = new ArrayBufferWriter<byte>();
            command.Encode(encoded);
            var reader = new ReadCommandReader(encoded.WrittenSpan);
            Assert.True(read.TryRun(reader, default, isBrief: false, cachedOnly: false));
            var response = ReadResponse.Decode(read.Response);
            found.AddRange(response.Partitions.SelectMany(static partition => partition.Rows.Select(row =>
                $"{Encoding.UTF8.GetString(partition.PartitionKey.Span)} "
                + $"{BinaryPrimitives.ReadInt32BigEndian(row.EntryKey.Span[^4..]) ^ int.MinValue} {Convert.ToHexString(row.Row.Span)}")));
            after = response.StoppedAfter is { } stop ? new ResumePoint(stop.Token, stop.PartitionKey.ToArray(), stop.EntryKey.ToArray()) : null;
            read.Clear();
        }
        while (after is not null);
        return found;
    }

    private static byte[] KeyOf(string partition, int clustering)
    {
        var key = new ArrayBufferWriter<byte>();
        var partitionKey = Encoding.UTF8.GetBytes(partition);
        DataKey.WritePartition(Table, Partitioner.TokenOf(partitionKey), partitionKey, key);
        EntryKey.BeginRow(key);
        var value = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(value, clustering);
        EntryKey.WriteClustering(Clustering, value, key);
        return key.WrittenSpan.ToArray();
    }

    private static ClusterMetadata WithTable(bool hasIndexes)
    {
        ImmutableArray<ColumnSchema> columns =
        [
            new("p", ColumnKind.PartitionKey, NativeType.Text, 0, false, default),
            Clustering,
            new("state", ColumnKind.Regular, NativeType.Text, -1, false, State),
            new("tags", ColumnKind.Regular, new SetType(NativeType.Text, frozen: false), -1, false, Tags),
            new("counts", ColumnKind.Regular, new MapType(NativeType.Text, NativeType.Int, frozen: false), -1, false, Counts),
            new("price", ColumnKind.Regular, NativeType.Decimal, -1, false, Price),
        ];
        var indexes = ImmutableSortedDictionary.Create<string, IndexSchema>(StringComparer.Ordinal);
        (string Column, IndexTarget Target)[] indexed =
        [
            ("p", IndexTarget.Values), ("c", IndexTarget.Values), ("state", IndexTarget.Values),
                ("tags", IndexTarget.Values), ("counts", IndexTarget.Keys), ("counts", IndexTarget.Entries), ("price", IndexTarget.Values),
        ];
        foreach (var (column, target) in indexed.Take(hasIndexes ? indexed.Length : 0))
        {
            var name = $"{column}_{target}";
            indexes = indexes.Add(name, new IndexSchema(name, column, target, new StorageId((uint)(20 + indexes.Count)), null, ImmutableSortedDictionary<string, string>.Empty));
        }

        var table = new TableSchema("ks", "t", Guid.Empty, Table, columns, TableOptions.Default, indexes: indexes);
        var keyspace = new KeyspaceSchema("ks", new SimpleStrategy(3));
        return ClusterMetadata.Empty with
        {
            FormatLevel = FormatLevel.Newest,
            NextStorageId = 40,
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("ks", keyspace with { Tables = keyspace.Tables.Add("t", table) }),
        };
    }

    public delegate void RowContent(ref RowWriter writer, WriteTimestamp timestamp);

    private sealed class RowWrite(byte[] key, byte[] row) : IPendingWrite
    {
        public int Bytes => key.Length + row.Length;

        public void AppendTo(StorageBatch batch) => batch.Merge(StorageArea.Data, key, row);

        public void Completed(WriteResult result)
        {
        }
    }
}
