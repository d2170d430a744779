using System.Buffers;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>A member of the test's Raft group, with its own metadata, a memory engine and a writer that commits at once.</summary>
internal sealed class TestMember : IMetadataView, IStorageWriter, IReplyChannel, ILiveness
{
    private readonly TestGroup _owner;
    private readonly StorageBatch _batch = new();
    private readonly Dictionary<ulong, LeaderReply> _replies = [];
    private GroupMember? _member;
    private ulong _requests;

    public TestMember(TestGroup owner, NodeId self, MemoryDisk disk, ClusterMetadata metadata)
    {
        (_owner, Self, Disk, Current) = (owner, self, disk, metadata);
        Engine = new MemoryEngine(disk, Time, static () => TimeSpan.Zero, RowMerge.Merge);
    }

    event Action<ClusterMetadata, ClusterMetadata>? IMetadataView.Changed
    {
        add { }
        remove { }
    }

    event Action<NodeId, bool>? ILiveness.Changed
    {
        add { }
        remove { }
    }

    public NodeId Self { get; }

    public MemoryDisk Disk { get; }

    public MemoryEngine Engine { get; }

    public FakeTimeProvider Time { get; } = new();

    public ClusterMetadata Current { get; set; }

    /// <summary>The incarnation in which the node last lost its disk, or 0 if it never did.</summary>
    public long LastLoss { get; init; }

    /// <summary>Whether the disk rejects all writes.</summary>
    public bool IsFull { get; set; }

    /// <summary>Whether the disk rejects log writes only.</summary>
    public bool RefusesLog { get; set; }

    /// <summary>Whether the disk rejects only the write that applies a split.</summary>
    public bool RefusesSplit { get; set; }

    /// <summary>Whether the writer's queue rejects all writes.</summary>
    public bool IsOverloaded { get; set; }

    public GroupStatus Status => Member.Status;

    /// <summary>The number of row keys stored locally.</summary>
    public int Rows
    {
        get
        {
            using var cursor = Engine.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
            var rows = 0;
            while (cursor.MoveNext())
            {
                rows++;
            }

            return rows;
        }
    }

    public GroupMember Member => _member ??=
        new GroupMember(Parts(), new RaftMessageBatcher(new TestMessenger(_owner, Self)), _owner.Group, static () => { }, static () => { });

    /// <summary>Returns the same node after a restart, with its disk but none of its in-memory state.</summary>
    public TestMember Restarted()
    {
        Disk.Crash(new Random(1));
        return new TestMember(_owner, Self, Disk, Current) { LastLoss = LastLoss };
    }

    /// <returns>The request id to pass to <see cref="AnswerTo"/>.</returns>
    public ulong Write(byte[] mutation, OnceWrite? once = null)
    {
        Member.Write(mutation, once, long.MaxValue, new ReplyTo(this, ++_requests));
        return _requests;
    }

    public ulong CompareAndSet(UInt128 expected, byte[] mutation, OnceWrite? once = null, RowSlice? reads = null)
    {
        var reader = new MutationReader(mutation);
        var read = new ReadCommand
        {
            Table = reader.Table,
            NowSeconds = 1,
            PartitionKey = reader.PartitionKey.ToArray(),
            Token = reader.Token,
            Slices = [reads ?? RowSlice.All],
            Limit = 1,
        };
        var body = new ArrayBufferWriter<byte>();
        Model.Messages.CompareAndSet.Write(body, read, expected, mutation);
        Member.CompareAndSet(Model.Messages.CompareAndSet.Read(body.WrittenSpan), once, long.MaxValue, new ReplyTo(this, ++_requests));
        return _requests;
    }

    /// <summary>Counts a local read and returns a result whose digest depends only on the number of keys.</summary>
    public byte[] ReadOwn()
    {
        Reads++;
        return [.. new byte[ReadReply.HorizonBytes], .. ResponseOf(Rows)];
    }

    public int Reads { get; private set; }

    /// <summary>The digest that a compare-and-set expects for this number of keys.</summary>
    public static UInt128 HashOf(int rows) => ReadDigest.HashOf(ResponseOf(rows));

    /// <summary>A read response without rows, whose hash of omitted rows is the number of keys.</summary>
    public static byte[] ResponseOf(int rows)
    {
        var response = new ArrayBufferWriter<byte>();
        new ReadResponseWriter(response).Finish(leftOut: (UInt128)rows);
        return response.WrittenSpan.ToArray();
    }

    public LeaderReply? ReplyTo(ulong request) => _replies.TryGetValue(request, out var reply) ? reply : null;

    public ulong Barrier()
    {
        Member.Barrier(long.MaxValue, new ReplyTo(this, ++_requests));
        return _requests;
    }

    public LeaderVerdict? AnswerTo(ulong request) => _replies.TryGetValue(request, out var reply) ? reply.Verdict : null;

    bool ILiveness.IsAlive(NodeId node) => true;

    void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        Assert.Equal(ReplyStatus.Ok, status);
        _replies.Add(requestId, LeaderReply.Read(body.ToArray()));
    }

    bool IStorageWriter.TryEnqueue(IPendingWrite write)
    {
        if (IsOverloaded)
        {
            return false;
        }

        _owner.Do(() =>
        {
            _batch.Clear();
            write.AppendTo(_batch);
            if (IsFull || (RefusesLog && write is LogWrite) || (RefusesSplit && write is EntriesWrite { IsDivision: true }))
            {
                write.Completed(WriteResult.Full);
                return;
            }

            var commit = Engine.CommitAsync(_batch);
            Assert.True(commit.IsCompletedSuccessfully);
            write.Completed(WriteResult.Durable);
        });
        return true;
    }

    /// <param name="messenger">Replaces the messenger that connects the group's members.</param>
    public GroupParts Parts(IMessenger? messenger = null)
    {
        var maps = new ReplicaMaps(this, "dc1");
        var tables = new GroupTables(this, maps);
        messenger ??= new TestMessenger(_owner, Self);
        return new GroupParts
        {
            Self = Self,
            Engine = Engine,
            Writer = this,
            Tables = new LiveTables(this),
            Messenger = messenger,
            Liveness = this,
            GroupTables = tables,
            States = new MemberStates(),
            LostMemberships = new LostMemberships(Self, LastLoss, Engine, this),
            Logger = NullLogger.Instance,
            Time = Time,
            Random = new Random(Self.Value.GetHashCode()),
            Options = new GroupOptions(),
        };
    }
}
