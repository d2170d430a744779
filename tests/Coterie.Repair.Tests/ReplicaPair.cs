using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Repair.Exchanges;
using Coterie.Repair.Inspections;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Repair.Tests;

/// <summary>Two replicas of one table, whose messages a test can intercept.</summary>
internal sealed class ReplicaPair : IMetadataView, IMessenger, IAsyncDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);
    private static readonly NodeId LocalId = new(new Guid(1, 0, 0, new byte[8]));
    private static readonly NodeId PeerId = new(new Guid(2, 0, 0, new byte[8]));
    private static readonly NodeId ThirdId = new(new Guid(3, 0, 0, new byte[8]));

    public ReplicaPair(bool hasThird = false)
    {
        ImmutableArray<ColumnSchema> columns = [new("k", ColumnKind.PartitionKey, NativeType.Int, 0, false, default)];
        var table = new TableSchema("ks", "t", Guid.Empty, TestRows.Table, columns, TableOptions.Default);
        var keyspace = new KeyspaceSchema("ks", new SimpleStrategy(2));
        Current = ClusterMetadata.Empty with
        {
            FormatLevel = FormatLevel.Newest,
            Keyspaces = ClusterMetadata.Empty.Keyspaces.Add("ks", keyspace with { Tables = keyspace.Tables.Add("t", table) }),
        };
        Local = new TestReplica(this, Time);
        Peer = new TestReplica(this, Time);
        Third = hasThird ? new TestReplica(this, Time) : null;
    }

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add { }
        remove { }
    }

    public ClusterMetadata Current { get; }

    public FakeTimeProvider Time { get; } = new();

    /// <summary>The replica that drives the exchange.</summary>
    public TestReplica Local { get; }

    public TestReplica Peer { get; }

    /// <summary>A further replica, which is not one of the pair.</summary>
    public TestReplica? Third { get; }

    public bool IsThirdDown { get; set; }

    public ExchangeFigures Figures { get; } = new();

    /// <summary>Replaces the peer's reply.</summary>
    public Func<Verb, byte[], byte[]>? Lie { get; set; }

    /// <summary>Called before each request is handled.</summary>
    public Action<NodeId, Verb>? Before { get; set; }

    /// <summary>Called with each request to the peer before it is answered.</summary>
    public Action<Verb, byte[]>? Asked { get; set; }

    /// <summary>Awaited whenever the exchange waits, before it continues.</summary>
    public Func<Task>? Waiting { get; set; }

    /// <summary>Called with the sender, verb and size of each reply.</summary>
    public Action<NodeId, Verb, int>? Answered { get; set; }

    /// <summary>The time that exchanges have waited in all.</summary>
    public TimeSpan Waited { get; private set; }

    /// <summary>Whether the peer is becoming a replica of the rows.</summary>
    public bool IsPeerJoining { get; set; }

    public int Requests { get; private set; }

    /// <summary>Bytes of the largest request or answer so far.</summary>
    public int LargestMessage { get; private set; }

    public bool IsPeer(NodeId node) => node == PeerId;

    public TestReplica ReplicaOf(NodeId node) => node == PeerId ? Peer : node == ThirdId ? Third! : Local;

    /// <param name="cut">A mutation creation time in milliseconds. Older tombstones are compared even in recently written rows.</param>
    /// <param name="withRecent">Whether one of the replicas is new or has lost writes.</param>
    /// <param name="withThird">Whether to compare with the third replica instead of the peer.</param>
    public Task CompareAsync(bool dryRun = false, long cut = 0, bool withRecent = false, bool withThird = false)
    {
        ImmutableArray<NodeId> nodes = Third is null ? [LocalId, PeerId] : [LocalId, PeerId, ThirdId];
        var group = new ReplicaGroup(nodes, [new TokenSpan(Token.Minimum, new Token(long.MaxValue))])
        {
            Joining = IsPeerJoining ? [PeerId] : [],
        };
        var topic = new ExchangeTopic(
            TestRows.Table, group, LocalId, withThird ? ThirdId : PeerId, cut, Horizon: 0, Incarnations: [0, 0, 0], withRecent, dryRun);
        var requests = new ReplicaRequests(this, LocalId, TimeSpan.FromSeconds(30), Figures, CancellationToken.None);
        var clock = new ExchangeClock(() => Waited, PassAsync);
        return new Exchange(topic, requests, Figures, salt: 42, static () => Task.CompletedTask, clock).RunAsync().WaitAsync(MaxWait);
    }

    public MerkleInspection Inspect() =>
        new(this, LocalId, TestRows.Table, [new TokenSpan(Token.Minimum, new Token(long.MaxValue))], LocalId, PeerId, salt: 42);

    public void Settle()
    {
        Local.Settle();
        Peer.Settle();
        Third?.Settle();
    }

    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        Requests++;
        LargestMessage = Math.Max(LargestMessage, body.Length);
        Before?.Invoke(target, verb);
        if (target == PeerId)
        {
            Asked?.Invoke(verb, body.ToArray());
        }

        if (target == ThirdId && IsThirdDown)
        {
            sink.OnReply(slot, ReplyStatus.Unreachable, []);
            return;
        }

        var channel = new Answer(this, target == PeerId, verb, sink, slot);
        ReplicaOf(target).Handle(new Request(LocalId, verb, body, long.MaxValue, new ReplyTo(channel, 1)));
    }

    public void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new NotSupportedException();

    private async Task PassAsync(TimeSpan span)
    {
        Waited += span;
        await (Waiting?.Invoke() ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        await Local.DisposeAsync();
        await Peer.DisposeAsync();
        await (Third?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private sealed class Answer(ReplicaPair pair, bool isOfPeer, Verb verb, IReplySink sink, int slot) : IReplyChannel
    {
        public void Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body)
        {
            var answer = body.ToArray();
            pair.LargestMessage = Math.Max(pair.LargestMessage, answer.Length);
            pair.Answered?.Invoke(isOfPeer ? PeerId : LocalId, verb, answer.Length);
            if (isOfPeer && status == ReplyStatus.Ok && pair.Lie is { } lie)
            {
                answer = lie(verb, answer);
            }

            sink.OnReply(slot, status, answer);
        }
    }
}
