using System.Buffers;
using System.Collections.Immutable;
using System.Net;
using System.Text;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Coordinator.Tests;

/// <summary>A coordinator and real replicas on in-memory engines in one process. The test controls the messenger; nothing runs in the background.</summary>
internal sealed class TestCluster : IMetadataView, ILiveness, IMessenger
{
    public static readonly StorageId TableId = new(7);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private readonly TestReplica[] _replicas;
    private readonly Queue<Action> _held = [];

    public TestCluster(
        string datacenters = "aaa", ReadRepair readRepair = ReadRepair.Blocking, CoordinatorOptions? options = null, SpeculativeRetry? speculative = null, bool distinctRanges = false,
        HintOptions? hints = null)
    {
        var count = datacenters.Length;
        _replicas = [.. Enumerable.Range(0, count).Select(i => new TestReplica(this, TestReplicas.Node(i), Time))];
        var nodes = TokenAllocation.Even([.. datacenters.Select((letter, i) => Info(i, letter.ToString()))]);
        ReplicationStrategy strategy = distinctRanges ? new SimpleStrategy(Math.Min(count, 2)) : TestReplicas.Strategy(datacenters);
        Keyspace = new KeyspaceSchema("ks", strategy);
        ImmutableArray<ColumnSchema> columns = [new("k", ColumnKind.PartitionKey, NativeType.Text, 0, false, default)];
        Table = new TableSchema("ks", "t", Guid.Empty, TableId, columns, TableOptions.Default with
        {
            ReadRepair = readRepair,
            SpeculativeRetry = speculative ?? SpeculativeRetry.Default,
        });
        Keyspace = Keyspace with { Tables = Keyspace.Tables.Add("t", Table) };
        Current = ClusterMetadata.Empty with
        {
            FormatLevel = FormatLevel.Newest,
            Nodes = nodes.ToImmutableSortedDictionary(node => node.Id, node => node),
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("ks", Keyspace),
        };
        options ??= CoordinatorOptions.Default;
        Maps = new ReplicaMaps(this, "a");
        Context = new ClusterContext
        {
            Self = TestReplicas.Node(0),
            Messenger = this,
            Metadata = this,
            CatchUpAsync = static () => ValueTask.CompletedTask,
            Maps = Maps,
            Liveness = this,
            Time = Time,
            Receipts = new(Time),
            Ids = new TestIds(),
        };
        Hints = new HintStore(this, this, Time, TestReplicas.Node(0), hints ?? HintOptions.Default, HintCounters);
        Writes = new WriteCoordinator(Context, Hints, Counters, options);
        Reads = new ReadCoordinator(Context, Counters, options, NullLogger<ReadCoordinator>.Instance);
    }

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add { }
        remove { }
    }

    private event Action<NodeId, bool>? LivenessChanged;

    event Action<NodeId, bool>? ILiveness.Changed
    {
        add => LivenessChanged += value;
        remove => LivenessChanged -= value;
    }

    /// <summary>The fault injected into requests to each node, by node number.</summary>
    public Dictionary<int, Trouble> Troubles { get; } = [];

    /// <summary>Requests that were sent, as verb and node number.</summary>
    public List<(Verb Verb, int Node, bool Digest)> Sent { get; } = [];

    /// <summary>The requests that named the epoch by which they were routed. The others would carry the sender's latest epoch.</summary>
    public List<(Verb Verb, Epoch Placed)> Routed { get; } = [];

    /// <summary>The node number that handlers see as the sender.</summary>
    public int From { get; set; }

    /// <summary>Limits the injected faults to this verb; null for all verbs.</summary>
    public Verb? TroubledVerb { get; set; }

    /// <summary>The number of a node that leaves the cluster when its liveness is checked, to simulate a race with another thread.</summary>
    public int? LeavesWhenAskedFor { get; set; }

    public ClusterMetadata Current { get; private set; }

    public KeyspaceSchema Keyspace { get; }

    public TableSchema Table { get; }

    public ClusterContext Context { get; }

    public ReplicaMaps Maps { get; }

    public FakeTimeProvider Time { get; } = new();

    public CoordinatorCounters Counters { get; } = new();

    public HintCounters HintCounters { get; } = new();

    public HintStore Hints { get; }

    public WriteCoordinator Writes { get; }

    public ReadCoordinator Reads { get; }

    public static byte[] Key(string key) => Encoding.UTF8.GetBytes(key);

    public static byte[] Mutation(string key, params (byte[] Key, byte[] Row)[] entries) => Mutation(TimeSpan.Zero, key, entries);

    /// <param name="ago">How long before the start of the test the mutation was created.</param>
    public static byte[] Mutation(TimeSpan ago, string key, params (byte[] Key, byte[] Row)[] entries)
    {
        var destination = new ArrayBufferWriter<byte>();
        var created = new CreationTime((new FakeTimeProvider().GetUtcNow() - ago).ToUnixTimeMilliseconds());
        var writer = new MutationWriter(destination, TableId, Partitioner.TokenOf(Key(key)), created, Key(key));
        foreach (var (entryKey, row) in entries)
        {
            writer.Entry(entryKey, row);
        }

        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }

    public TestReplica Replica(int node) => _replicas[node];

    /// <summary>Clears the node's fault and notifies liveness listeners.</summary>
    public void Revive(int node)
    {
        Troubles.Remove(node);
        LivenessChanged?.Invoke(TestReplicas.Node(node), true);
    }

    public void AdvanceEpoch() => Current = Current with { Epoch = Current.Epoch.Next };

    /// <summary>Drops the table and its storage id.</summary>
    public void DropTable() => Current = Current with
    {
        Keyspaces = Current.Keyspaces.SetItem("ks", Current.Keyspaces["ks"] with { Tables = Current.Keyspaces["ks"].Tables.Clear() }),
    };

    /// <summary>Removes the node and lowers the replication factor by one, so that the other nodes still replicate everything.</summary>
    public void Leave(int node)
    {
        Troubles[node] = Trouble.Unreachable;
        Current = Current with
        {
            Epoch = Current.Epoch.Next,
            Ring = Current.Ring with { Epoch = Current.Epoch.Next },
            Nodes = Current.Nodes.Remove(TestReplicas.Node(node)),
            Keyspaces = Current.Keyspaces.SetItem("ks", Keyspace with { Replication = new SimpleStrategy(Current.Nodes.Count - 1) }),
        };
    }

    public HintReplayer CreateReplayer() => new(Context, Hints, NullLogger<HintReplayer>.Instance);

    /// <summary>Creates a new hint store on the same storage, as after a restart.</summary>
    public HintStore KeeperAfterRestart(HintOptions options, HintCounters counters) => new(this, this, Time, TestReplicas.Node(0), options, counters);

    public BatchCoordinator CreateBatches(IdSource ids) => new(Context with { Ids = ids }, Writes, Hints);

    public BatchReplayer CreateBatchReplayer(int node) =>
        new(Context with { Self = TestReplicas.Node(node) }, Hints, Timeout, held: static () => 0, NullLogger<BatchReplayer>.Instance);

    public WriteRequest Request(ConsistencyLevel level, string key, params (byte[] Key, byte[] Row)[] entries) =>
        new(Keyspace, Table, Partitioner.TokenOf(Key(key)), Mutation(key, entries), Requirement(level), Timeout, WantReport: false);

    /// <summary>Writes directly to one replica, bypassing the coordinator.</summary>
    public void Plant(int node, string key, params (byte[] Key, byte[] Row)[] entries)
    {
        var (status, _) = _replicas[node].Handle(Verb.Mutate, Mutation(key, entries));
        Assert.Equal(ReplyStatus.Ok, status);
    }

    /// <summary>Reads a partition directly from one replica.</summary>
    public PartitionRows? Look(int node, string key)
    {
        var destination = new ArrayBufferWriter<byte>();
        destination.Write([(byte)ReadRequestHead.Data]);
        Command(key).Encode(destination);
        var (status, body) = _replicas[node].Handle(Verb.Read, destination.WrittenSpan.ToArray());
        Assert.Equal(ReplyStatus.Ok, status);
        return ReadReply.Decode(body).Partitions.SingleOrDefault();
    }

    public ValueTask<WriteOutcome> WriteAsync(ConsistencyLevel level, string key, params (byte[] Key, byte[] Row)[] entries) =>
        Writes.WriteAsync(new WriteRequest(Keyspace, Table, Partitioner.TokenOf(Key(key)), Mutation(key, entries), Requirement(level), Timeout, WantReport: false));

    /// <summary>Writes a row at QUORUM, marked as having a server-assigned timestamp.</summary>
    public ValueTask<WriteOutcome> WriteStampedAsync(string key, byte[] row) => Writes.WriteAsync(
        new WriteRequest(Keyspace, Table, Partitioner.TokenOf(Key(key)), Mutation(key, (TestRows.RowKey(1), row)), Requirement(ConsistencyLevel.Quorum), Timeout, WantReport: false)
        {
            IsStampedByClock = true,
        });

    public ValueTask<WriteOutcome> WriteWithReportAsync(ConsistencyLevel level, string key, params (byte[] Key, byte[] Row)[] entries) =>
        Writes.WriteAsync(new WriteRequest(Keyspace, Table, Partitioner.TokenOf(Key(key)), Mutation(key, entries), Requirement(level), Timeout, WantReport: true));

    public ValueTask<ReadOutcome> ReadAsync(ConsistencyLevel level, string key, int limit = 1_000, bool wantReport = false, bool reversed = false) =>
        ReadAsync(level, Command(key, limit, reversed), wantReport);

    public ValueTask<ReadOutcome> ReadAsync(ConsistencyLevel level, ReadCommand command, bool wantReport = false) =>
        Reads.ReadAsync(new ReadRequest(Keyspace, Table, command, Requirement(level), Timeout, wantReport));

    public static ReadCommand Command(string key, int limit = 1_000, bool reversed = false) => new()
    {
        Table = TableId,
        NowSeconds = 1_000,
        PartitionKey = Key(key),
        Token = Partitioner.TokenOf(Key(key)),
        Slices = [RowSlice.All],
        WithStatic = true,
        Reversed = reversed,
        Limit = limit,
    };

    public static ReadCommand Range(int limit = 100_000, int partitionLimit = int.MaxValue) => new()
    {
        Table = TableId,
        NowSeconds = 1_000,
        Token = Token.Minimum,
        EndToken = new Token(long.MaxValue),
        Slices = [RowSlice.All],
        WithStatic = true,
        Limit = limit,
        PartitionLimit = partitionLimit,
    };

    public ReplicaRequirement Requirement(ConsistencyLevel level) => ReplicaCounts.For(level, Maps.For("ks")!.ReplicationFactors, "a") with
    {
        Share = level == ConsistencyLevel.All ? ReplicaShare.All : ReplicaShare.Count,
    };

    /// <summary>Delivers the delayed replies, and times out the requests that were dropped.</summary>
    public void Release()
    {
        while (_held.TryDequeue(out var action))
        {
            action();
        }
    }

    public bool IsAlive(NodeId node)
    {
        if (LeavesWhenAskedFor == NumberOf(node))
        {
            LeavesWhenAskedFor = null;
            Leave(NumberOf(node));
        }

        return Current.Nodes.ContainsKey(node) && Troubles.GetValueOrDefault(NumberOf(node)) != Trouble.Dead;
    }

    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        var node = NumberOf(target);
        var copy = body.ToArray();
        lock (Sent)
        {
            Sent.Add((verb, node, verb == Verb.Read && (copy[0] & (byte)ReadRequestHead.Digest) != 0));
        }

        var trouble = TroubledVerb is null || TroubledVerb == verb ? Troubles.GetValueOrDefault(node) : Trouble.None;
        switch (trouble)
        {
            case Trouble.None:
                var (status, reply) = _replicas[node].Handle(verb, copy, IsOfHints(verb) ? node : From);
                sink.OnReply(slot, status, reply);
                break;
            case Trouble.Slow:
                _held.Enqueue(() =>
                {
                    var (late, lateReply) = _replicas[node].Handle(verb, copy, IsOfHints(verb) ? node : From);
                    sink.OnReply(slot, late, lateReply);
                });
                break;
            case Trouble.Silent:
                _held.Enqueue(() => sink.OnReply(slot, ReplyStatus.Timeout, []));
                break;
            case Trouble.Dead:
                Assert.Fail("a dead node was asked");
                break;
            default:
                sink.OnReply(slot, StatusOf(trouble), []);
                break;
        }
    }

    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot, Epoch placed)
    {
        lock (Sent)
        {
            Routed.Add((verb, placed));
        }

        Send(target, verb, body, timeout, sink, slot);
    }

    public void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new NotSupportedException();

    private static ReplyStatus StatusOf(Trouble trouble) => trouble switch
    {
        Trouble.Failing => ReplyStatus.Failed,
        Trouble.Overloaded => ReplyStatus.Overloaded,
        Trouble.Stale => ReplyStatus.Stale,
        _ => ReplyStatus.Unreachable,
    };

    private static bool IsOfHints(Verb verb) => verb is Verb.HintStore or Verb.HintRead or Verb.HintForget;

    private static int NumberOf(NodeId node) => BitConverter.ToInt32(node.Value.ToByteArray()) - 1;

    private static NodeInfo Info(int number, string datacenter)
    {
        var address = new IPEndPoint(IPAddress.Loopback, 7_000 + number);
        return new NodeInfo(TestReplicas.Node(number), address, address, address, datacenter, "r1", []);
    }
}
