using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Replica;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.Hints;
using Coterie.Replica.Indexes;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Replica.Outliers;
using Coterie.Replica.Paxos;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.Reads;
using Coterie.Storage;
using Coterie.Storage.Cache;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Coordinator.Tests;

/// <summary>The real handlers of a replica over a memory engine, with a writer that commits at once.</summary>
internal sealed class TestReplica : IReplyChannel, IStorageWriter
{
    private readonly StorageBatch _batch = new();
    private readonly MutationHandler _mutations;
    private readonly ReadHandler _reads;
    private readonly HintHandler _hints;
    private readonly BatchHandler _batches;
    private readonly HorizonHandler _horizons;
    private (ReplyStatus Status, byte[] Body)? _reply;

    public TestReplica(IMetadataView metadata, NodeId self, TimeProvider time)
    {
        var tables = new LiveTables(new Late(metadata));
        var counters = new ReplicaCounters();
        Engine = new MemoryEngine(new MemoryDisk(), TimeProviderOfTests, () => TimeSpan.Zero, RowMerge.Merge);
        var horizons = new Horizons(
            self, Engine, this, new Late(metadata), new ReplicaMaps(new Late(metadata), "a"), new(TimeProviderOfTests),
            TimeProviderOfTests, new HorizonsOptions());
        var stamps = new ClockStamps(new LocalState(Engine, this));
        stamps.Learn(default);
        var outliers = new PartitionOutliers(new OutlierOptions(), tables, TimeProviderOfTests, NullLogger<PartitionOutliers>.Instance);
        Context = new ReplicaContext(tables, horizons.Index, outliers, counters, TimeProviderOfTests);
        Guards = new ReadGuards(
            new RangeStates(self, new ReplicaMaps(new Late(metadata), "a"), tables, horizons.Index, new MemberStates()),
            new IndexMaintainer(Engine, this, tables, new IndexWrites(Engine, tables), TimeProviderOfTests, new IndexOptions(), NullLogger<IndexMaintainer>.Instance),
            new PendingProposals(TimeProviderOfTests));
        _mutations = new MutationHandler(Context, this, stamps, NullLogger<MutationHandler>.Instance);
        _reads = new ReadHandler(Context, Guards, Engine, new RowCache(Engine, RowMerge.Merge, bytes: 0), new TombstoneCache(), NullLogger<ReadHandler>.Instance);
        _horizons = new HorizonHandler(horizons.Exchanges);
        _hints = new HintHandler(Engine, this, self, counters, NullLogger<HintHandler>.Instance);
        _batches = new BatchHandler(Engine, this, self, time, counters, NullLogger<BatchHandler>.Instance);
    }

    private static TimeProvider TimeProviderOfTests { get; } = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();

    public MemoryEngine Engine { get; }

    public ReplicaContext Context { get; }

    public ReadGuards Guards { get; }

    /// <summary>The result that the storage writer reports for further writes.</summary>
    public WriteResult WritesEnd { get; set; }

    public (ReplyStatus Status, byte[] Body) Handle(Verb verb, byte[] body, int from = 0)
    {
        lock (_batch)
        {
            _reply = null;
            var request = new Request(TestReplicas.Node(from), verb, body, long.MaxValue, new ReplyTo(this, 1));
            IRequestHandler handler = verb switch
            {
                Verb.Mutate or Verb.MutateStamped or Verb.Replay or Verb.ReadRepair => _mutations,
                Verb.Read or Verb.ReadMany => _reads,
                Verb.ReadRelease => _reads.Snapshots,
                Verb.HorizonLearn => _horizons,
                Verb.HintStore or Verb.HintRead or Verb.HintForget => _hints,
                _ => _batches,
            };
            handler.Handle(request);
            return _reply!.Value;
        }
    }

    void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body) => _reply = (status, body.ToArray());

    bool IStorageWriter.TryEnqueue(IPendingWrite write)
    {
        if (WritesEnd == WriteResult.Durable)
        {
            _batch.Clear();
            write.AppendTo(_batch);
            var commit = Engine.CommitAsync(_batch);
            Assert.True(commit.IsCompletedSuccessfully);
        }

        write.Completed(WritesEnd);
        return true;
    }

    /// <summary>Tolerates missing metadata, because the cluster creates its replicas before its metadata.</summary>
    private sealed class Late(IMetadataView metadata) : IMetadataView
    {
        public event Action<Model.Metadata.ClusterMetadata, Model.Metadata.ClusterMetadata>? Changed
        {
            add { }
            remove { }
        }

        public Model.Metadata.ClusterMetadata Current => metadata.Current ?? Model.Metadata.ClusterMetadata.Empty;
    }
}
