using System.Collections.Immutable;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Processes.Fixtures;
using Coterie.Replica;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Trees;
using Coterie.Storage.Merkle;
using Coterie.Storage.Rocks;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Bench;

/// <summary>A standalone store in a temporary directory: RocksDB, one table's Merkle leaves, and a writer.</summary>
internal sealed class BenchStore : IAsyncDisposable
{
    private const int InFlight = 256;

    private readonly TemporaryDirectory _directory = new();
    private readonly OneTable _table = new();

    /// <param name="path">The directory of an existing store; null for a new one.</param>
    /// <param name="change">Changes the engine's default options.</param>
    public BenchStore(string? path = null, Func<RocksOptions, RocksOptions>? change = null)
    {
        var options = new RocksOptions { Path = path ?? _directory["store"] };
        Engine = RocksEngine.Open(change?.Invoke(options) ?? options, RowMerge.Merge, NullLogger<RocksEngine>.Instance);
        Leaves = new MerkleLeaves(Engine, TimeProvider.System, new MerkleLeavesOptions(), NullLogger<MerkleLeaves>.Instance);
        Leaves.UpkeepOf = new LiveTables(_table).UpkeepOf;
        Writer = new StorageWriter(Engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance, Leaves);
        Writer.Start();
    }

    public static StorageId Table { get; } = new(1);

    public RocksEngine Engine { get; }

    public MerkleLeaves Leaves { get; }

    public StorageWriter Writer { get; }

    /// <summary>Writes rows concurrently, each to a separate partition.</summary>
    /// <param name="writer">This store's writer, or another writer on the same engine.</param>
    /// <param name="expiry">Null if the rows do not expire.</param>
    public static async Task WriteAsync(StorageWriter writer, int rows, Random random, DateTimeOffset? expiry = null)
    {
        using var free = new SemaphoreSlim(InFlight);
        for (var i = 0; i < rows; i++)
        {
            await free.WaitAsync();
            if (!writer.TryEnqueue(new BenchRow(random, expiry, free)))
            {
                throw new InvalidOperationException("The writer refused a row.");
            }
        }

        for (var i = 0; i < InFlight; i++)
        {
            await free.WaitAsync();
        }
    }

    /// <summary>Waits until this process has written nothing for a second.</summary>
    public static async Task CompactedAsync()
    {
        for (var before = -1L; ProcessFigures.BytesWritten(Environment.ProcessId) is var now && now != before; before = now)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Completes when the table is split into Merkle tree leaves and all are hashed, as on a long-running node.</summary>
    public async Task CutAsync()
    {
        await using var keeper = StartKeeper(
            new TreeOptions { RowsPerSecond = 100_000_000, Interval = TimeSpan.FromMilliseconds(2) }, new MerkleCounters());
        while (Leaves.Survey.Describe(1) is not { Dirty: 0, Leaves: > 1 })
        {
            await Task.Delay(200);
        }
    }

    private Upkeep StartKeeper(TreeOptions options, MerkleCounters counters)
    {
        var tables = new LiveTables(_table);
        var hasher = new LeafHasher(Engine, Writer, Leaves, TimeProvider.System, counters, NullLogger<LeafHasher>.Instance);
        var keeper = new MerkleTreeBuilder(
            Engine, Writer, Leaves, hasher, tables, NewHorizons(), TimeProvider.System,
            new ClientsFirst(TimeProvider.System, static () => 0), options, counters, NullLogger<MerkleTreeBuilder>.Instance);
        keeper.Start(TimeProvider.System, Console.Error.WriteLine);
        return new Upkeep(hasher, keeper);
    }

    public Horizons NewHorizons() => new(
        default, Engine, Writer, _table, new ReplicaMaps(_table, "dc1"), new(TimeProvider.System), TimeProvider.System,
        new HorizonsOptions());

    public async ValueTask DisposeAsync()
    {
        await Writer.StopAsync();
        await Engine.DisposeAsync();
        _directory.Dispose();
    }

    private sealed class Upkeep(LeafHasher hasher, MerkleTreeBuilder builder) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await builder.DisposeAsync();
            await hasher.DisposeAsync();
        }
    }

    private sealed class OneTable : IMetadataView
    {
        public event Action<ClusterMetadata, ClusterMetadata>? Changed
        {
            add { }
            remove { }
        }

        public ClusterMetadata Current { get; } = ClusterMetadata.Empty with
        {
            FormatLevel = FormatLevel.Newest,
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("k", new KeyspaceSchema("k", new SimpleStrategy(1)) with
            {
                Tables = ImmutableSortedDictionary.Create<string, TableSchema>(StringComparer.Ordinal)
                    .Add("t", new TableSchema("k", "t", Guid.Empty, Table, [], TableOptions.Default)),
            }),
        };
    }
}
