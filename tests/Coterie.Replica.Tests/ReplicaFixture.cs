using System.Buffers;
using System.Collections.Immutable;
using System.Net;
using System.Text;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;
using Coterie.Model.Wire;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.Indexes;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Replica.Outliers;
using Coterie.Replica.Paxos;
using Coterie.Replica.Reads;
using Coterie.Storage;
using Coterie.Storage.Cache;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests;

/// <summary>One replica over the memory engine, with a writer that commits at once. Tests call its handlers as a messenger would.</summary>
internal sealed class ReplicaFixture : IMetadataView, IReplyChannel, IStorageWriter
{
    public static readonly StorageId Table = new(7);
    public static readonly NodeId Self = new(new Guid(1, 0, 0, new byte[8]));
    public static readonly NodeId Second = new(new Guid(2, 0, 0, new byte[8]));
    public static readonly NodeId Third = new(new Guid(3, 0, 0, new byte[8]));

    /// <summary>The moment at which the fake clock starts.</summary>
    public static readonly CreationTime Now = new(new FakeTimeProvider().GetUtcNow().ToUnixTimeMilliseconds());
    private static readonly NodeId Peer = new(new Guid(1, 2, 3, new byte[8]));
    private readonly StorageBatch _batch = new();
    private readonly MutationHandler _mutations;
    private readonly ReadHandler _reads;

    // Creates a handler with empty caches. The cached handler must give the same answers.
    private readonly Func<ReadHandler> _newReads;
    private readonly IWriteListener[] _listeners;
    private readonly HashSet<ulong> _answered = [];
    private (ReplyStatus Status, byte[] Body)? _reply;
    private ulong _requests;

    public ReplicaFixture(int rowCacheBytes = 256 << 10)
    {
        Current = WithTable(Table);
        Engine = new MemoryEngine(Disk, Time, () => TimeSpan.Zero, RowMerge.Merge);
        var tables = new LiveTables(this);
        Horizons = new Horizons(
            Self, Engine, this, this, new ReplicaMaps(this, "dc1"), new(Time), Time,
            new HorizonsOptions { WritesWaitedFor = TimeSpan.FromSeconds(5) });
        Stamps = new ClockStamps(new LocalState(Engine, this));
        Stamps.Learn(default);
        var outliers = new PartitionOutliers(new OutlierOptions(), tables, Time, NullLogger<PartitionOutliers>.Instance);
        Context = new ReplicaContext(tables, Horizons.Index, outliers, Counters, Time);
        Guards = new ReadGuards(
            RangesOf(Horizons),
            new IndexMaintainer(Engine, this, tables, new IndexWrites(Engine, tables), Time, new IndexOptions(), NullLogger<IndexMaintainer>.Instance),
            new PendingProposals(Time));
        _mutations = new MutationHandler(Context, this, Stamps, NullLogger<MutationHandler>.Instance);
        Rows = new RowCache(Engine, RowMerge.Merge, rowCacheBytes);
        _reads = new ReadHandler(Context, Guards, Engine, Rows, Notes, NullLogger<ReadHandler>.Instance);
        _listeners = [Rows, Notes, _reads.Writes];
        _newReads = () => new ReadHandler(
            Context with { Counters = new ReplicaCounters() }, Guards, Engine, new RowCache(Engine, RowMerge.Merge, bytes: 0), new TombstoneCache(), NullLogger<ReadHandler>.Instance);
    }

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add { }
        remove { }
    }

    public FakeTimeProvider Time { get; } = new();

    public MemoryDisk Disk { get; } = new();

    public MemoryEngine Engine { get; }

    public ReplicaContext Context { get; }

    public ReadGuards Guards { get; }

    public Horizons Horizons { get; }

    public RangeStates Ranges => Guards.Ranges;

    public ClockStamps Stamps { get; }

    public ReplicaCounters Counters { get; } = new();

    public RowCache Rows { get; }

    /// <summary>The partition notes recorded by reads.</summary>
    public TombstoneCache Notes { get; } = new();

    public ClusterMetadata Current { get; private set; }

    /// <summary>Whether the writer refuses new writes.</summary>
    public bool WriterIsFull { get; set; }

    public WriteResult WriterEndsWith { get; set; }

    /// <summary>Writes enqueued while <see cref="Hold"/> was set.</summary>
    public Queue<IPendingWrite> Held { get; } = [];

    public bool Hold { get; set; }

    /// <summary>If true, the table has three replicas and this node is the first. Otherwise this node is the only one.</summary>
    public bool IsBootstrapped
    {
        get;
        init
        {
            field = value;
            Current = WithTable(Table);
        }
    }

    /// <summary>A hook that adds derived operations, such as index entries, to each batch before the batch commits.</summary>
    public IBatchFollower? Follower { get; set; }

    public ReplicaGroup Group => new ReplicaMaps(this, "dc1").For("ks")!.Groups.Single();

    public CreationTime Horizon => Horizons.Index.HorizonOf(Table, new Token(5));

    /// <summary>Raises the deletion horizon by a repair exchange with both peers at the local time <paramref name="now"/>.</summary>
    public async Task RaiseHorizonAsync(CreationTime now)
    {
        foreach (var peer in new[] { Second, Third })
        {
            await Horizons.Exchanges.BeginAsync(Table, Group, peer, now, null, default);
            Assert.True(await Horizons.Exchanges.EndAsync(Table, Group, peer, now));
        }

        await Horizons.Exchanges.BeginAsync(Table, Group, Second, now, PairCuts.None(3).Raise(1, 2, new DeletionRules(TimeSpan.FromDays(10), TimeSpan.FromMinutes(10)).CutOf(now)), default);
    }

    public void ResetFloors(CreationTime floor) => Current = MetadataTransition.Apply(Current, new ResetFloors(floor)).Metadata;

    /// <summary>Whether the write rule refuses rows of this origin, by this replica's horizons or by the given ones.</summary>
    public bool Refuses(RowOrigin origin, Horizons? horizons = null)
    {
        var index = (horizons ?? Horizons).Index;
        return WriteRule.Decide(origin, Context.Tables.StatusOf(Table), index.BoundsOf(Table, new Token(5)), index.Now)
            != WriteVerdict.Allowed;
    }

    public void Change(Func<ClusterMetadata, ClusterMetadata> change) => Current = change(Current);

    public void SetSweep(ExpirySweep sweep) => SetOptions(options => options with { SweepExpired = sweep });

    public void SetOptions(Func<TableOptions, TableOptions> change)
    {
        var keyspace = Current.Keyspaces["ks"];
        var (name, table) = keyspace.Tables.Single();
        var altered = new TableSchema("ks", name, table.Id, Table, table.Columns, change(table.Options));
        keyspace = keyspace with { Tables = keyspace.Tables.SetItem(name, altered) };
        Current = Current with { Keyspaces = Current.Keyspaces.SetItem("ks", keyspace) };
    }

    public void Truncate() => Current = WithTable(new StorageId(8));

    /// <summary>Drops the table so that it can still be restored.</summary>
    public void Drop()
    {
        var keyspace = Current.Keyspaces.Values.First(static one => one.Tables.Values.Any(static table => table.StorageId == Table));
        var name = keyspace.Tables.Values.First(static table => table.StorageId == Table).Name;
        Current = MetadataTransition.Apply(Current, new DropTable(keyspace.Name, name, IfExists: false) { DroppedAt = DateTimeOffset.UnixEpoch }).Metadata;
    }

    /// <summary>The horizons that a restarted node loads from the same store.</summary>
    public Horizons Restarted() => new(Self, Engine, this, this, new ReplicaMaps(this, "dc1"), new(Time), Time, new HorizonsOptions());

    /// <summary>The states of the ranges by these horizons.</summary>
    public RangeStates RangesOf(Horizons horizons) => new(Self, new ReplicaMaps(this, "dc1"), new LiveTables(this), horizons.Index, new());

    public static byte[] Key(string key) => Encoding.UTF8.GetBytes(key);

    public ReplyStatus Apply(string key, params (byte[] Key, byte[] Row)[] entries) => Mutate(Mutation(key, entries)) ?? ReplyStatus.Timeout;

    public static byte[] Mutation(string key, params (byte[] Key, byte[] Row)[] entries) => Mutation(key, Now, entries);

    public static byte[] Mutation(string key, CreationTime created, params (byte[] Key, byte[] Row)[] entries)
    {
        var destination = new ArrayBufferWriter<byte>();
        var writer = new MutationWriter(destination, Table, Partitioner.TokenOf(Key(key)), created, Key(key));
        foreach (var (entryKey, row) in entries)
        {
            writer.Entry(entryKey, row);
        }

        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }

    /// <summary>Returns the reply status, or null if there is no reply yet.</summary>
    public ReplyStatus? Mutate(byte[] body, Verb verb = Verb.Mutate, Epoch placed = default)
    {
        _reply = null;
        _mutations.Handle(new Request(Peer, verb, body, long.MaxValue, new ReplyTo(this, ++_requests), placed));
        return _reply?.Status;
    }

    /// <summary>Sends a read repair prefixed with a horizon.</summary>
    public ReplyStatus? Repair(CreationTime horizon, byte[] mutation)
    {
        var body = new ArrayBufferWriter<byte>();
        ReadReply.Begin(horizon, body);
        body.Write(mutation);
        return RepairRaw(body.WrittenSpan);
    }

    public ReplyStatus? RepairRaw(ReadOnlySpan<byte> body)
    {
        _reply = null;
        _mutations.Handle(new Request(Peer, Verb.ReadRepair, body, long.MaxValue, new ReplyTo(this, ++_requests)));
        return _reply?.Status;
    }

    public (ReplyStatus Status, byte[] Body) ReadRaw(byte[] body, long? deadline = null, Verb verb = Verb.Read)
    {
        _reply = null;
        _reads.Handle(new Request(Peer, verb, body, deadline ?? long.MaxValue, new ReplyTo(this, ++_requests)));
        return _reply ?? throw new InvalidOperationException("no reply");
    }

    public void Release(Guid snapshot) => _reads.Snapshots.Handle(
        new Request(Peer, Verb.ReadRelease, snapshot.ToByteArray(bigEndian: true), long.MaxValue, new ReplyTo(this, ++_requests)));

    public ReadResponse Read(ReadCommand command)
    {
        var (status, body) = ReadRaw(Request(command, ReadRequestHead.Data));
        Assert.Equal(ReplyStatus.Ok, status);
        var digest = ReadRaw(Request(command, ReadRequestHead.Digest | ReadRequestHead.ByMeaning | ReadRequestHead.WithNewest));
        Assert.Equal(new ReadDigest(ReadDigest.HashOf(ReadReply.ResponseOf(body)), ReadReply.Decode(body).Newest()), ReadDigest.Decode(digest.Body));
        var meaning = ReadRaw(Request(command, ReadRequestHead.Digest | ReadRequestHead.ByMeaning));
        Assert.Equal(ReadDigest.HashOf(ReadReply.ResponseOf(body)), ReadDigest.Decode(meaning.Body).Hash);
        Assert.Equal(ReadUnremembered(command, ReadRequestHead.Data), body);
        AssertBrief(command, ReadReply.Decode(body), ReadDigest.Decode(meaning.Body).Hash);
        return ReadReply.Decode(body);
    }

    /// <summary>Reads through a handler with empty caches.</summary>
    public byte[] ReadUnremembered(ReadCommand command, ReadRequestHead head)
    {
        _reply = null;
        _newReads().Handle(new Request(Peer, Verb.Read, Request(command, head), long.MaxValue, new ReplyTo(this, ++_requests)));
        return _reply!.Value.Body;
    }

    /// <summary>Asserts that a brief reply, which omits dead rows, has the same live rows and the same digest as the full reply.</summary>
    private void AssertBrief(ReadCommand command, ReadResponse whole, UInt128 digest)
    {
        // Skip the check if the full reply stopped early because of dead rows: the brief reply would read further.
        if (whole.StoppedAfter is not null && whole.Partitions.Sum(partition => Math.Max(1, partition.Rows.Count(IsLive))) < command.Limit)
        {
            return;
        }

        var brief = ReadRaw(Request(command, ReadRequestHead.Brief)).Body;
        Assert.Equal(digest, ReadDigest.HashOf(ReadReply.ResponseOf(brief)));
        Assert.Equal(digest, ReadDigest.Decode(ReadRaw(Request(command, ReadRequestHead.Brief | ReadRequestHead.Digest | ReadRequestHead.ByMeaning)).Body).Hash);
        var response = ReadReply.Decode(brief);
        Assert.Equal(response.IsBrief, whole.Partitions.Any(partition => partition.Rows.Any(row => !IsLive(row))));
        Assert.Equal(
            whole.Partitions.SelectMany(partition => partition.Rows.Where(IsLive)).Select(static row => (Convert.ToHexString(row.EntryKey.Span), Convert.ToHexString(row.Row.Span))),
            response.Partitions.SelectMany(static partition => partition.Rows).Select(static row => (Convert.ToHexString(row.EntryKey.Span), Convert.ToHexString(row.Row.Span))));

        bool IsLive(RowEntry row) => RowMerge.IsLive(row.Row.Span, command.NowSeconds);
    }

    public static byte[] Request(ReadCommand command, ReadRequestHead head, Guid? snapshot = null)
    {
        var destination = new ArrayBufferWriter<byte>();
        destination.WriteByte((byte)head);
        command.Encode(destination, isBrief: (head & ReadRequestHead.Brief) != 0, snapshot);
        return destination.WrittenSpan.ToArray();
    }

    public static ReadCommand Single(string key, params RowSlice[] slices) => Some(key, null, slices);

    /// <summary>Builds a read of the given columns, or of all columns if null.</summary>
    public static ReadCommand Some(string key, ColumnId[]? columns, params RowSlice[] slices) => new()
    {
        Table = Table,
        NowSeconds = 1_000,
        PartitionKey = Key(key),
        Token = Partitioner.TokenOf(Key(key)),
        Slices = slices,
        WithStatic = true,
        Limit = 1_000,
        Columns = columns,
    };

    void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        Assert.True(_answered.Add(requestId), "answered twice");
        _reply = (status, body.ToArray());
    }

    bool IStorageWriter.TryEnqueue(IPendingWrite write)
    {
        if (WriterIsFull)
        {
            return false;
        }

        if (Hold)
        {
            Held.Enqueue(write);
        }
        else
        {
            Complete(write);
        }

        return true;
    }

    public void Complete(IPendingWrite write)
    {
        if (WriterEndsWith == WriteResult.Durable)
        {
            _batch.Clear();
            write.AppendTo(_batch);
            Follower?.Follow(_batch);
            Array.ForEach(_listeners, listener => listener.BeginWrite(_batch));
            var commit = Engine.CommitAsync(_batch);
            Assert.True(commit.IsCompletedSuccessfully);
            Array.ForEach(_listeners, listener => listener.EndWrite(_batch, isApplied: true));
        }

        write.Completed(WriterEndsWith);
    }

    public ReplyStatus? LastReply => _reply?.Status;

    public byte[]? LastBody => _reply?.Body;

    private ClusterMetadata WithTable(StorageId storageId)
    {
        ImmutableArray<ColumnSchema> columns = [new("k", ColumnKind.PartitionKey, NativeType.Text, 0, false, default)];
        var table = new TableSchema("ks", "t", Guid.Empty, storageId, columns, TableOptions.Default);
        var keyspace = new KeyspaceSchema("ks", new SimpleStrategy(3));
        return ClusterMetadata.Empty with
        {
            Nodes = ClusterMetadata.Empty.Nodes.AddRange(
                new[] { Self, Second, Third }.Take(IsBootstrapped ? 3 : 1).Select((id, i) => KeyValuePair.Create(id, NodeOf(id, i)))),
            NextStorageId = storageId.Value + 1,
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("ks", keyspace with { Tables = keyspace.Tables.Add("t", table) }),
        };
    }

    private static NodeInfo NodeOf(NodeId id, int number)
    {
        var address = new IPEndPoint(IPAddress.Loopback, 7_000 + number);
        return new NodeInfo(id, address, address, address, "dc1", "r1", [new Token(number * 1_000)]);
    }
}
