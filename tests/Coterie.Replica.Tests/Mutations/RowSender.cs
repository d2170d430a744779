using System.Buffers;
using System.Net;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Wire;
using Coterie.Replica.Merkle;
using Coterie.Replica.Mutations;
using Coterie.Replica.Paxos;
using Coterie.Replica.Paxos.State;
using Coterie.Replica.Reads;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Mutations;

/// <summary>The ways in which a row can reach a replica of a leaderless table.</summary>
internal enum Route
{
    Write,
    Replay,
    Backup,
    ReadRepair,
    Exchange,
    NewProposal,
    RepeatedProposal,
    AcceptedCommit,
    OtherCommit,
    Recall,
}

/// <summary>Sends one row to a new replica's real handlers. The row is created at <see cref="Now"/>, and read under no horizon.</summary>
internal sealed class RowSender : IMessenger, ILiveness, IDisposable
{
    private static readonly Token Token = Partitioner.TokenOf(Key("a"));
    private static readonly byte[] Row = Value(1, "x");
    private static readonly Proposal Proposal = new(0, 100, new Guid(100, 0, 0, new byte[8]), Mutation("a", (RowKey(1), Row)));

    private readonly Route _route;
    private readonly PendingProposals _pending;
    private readonly MutationHandler _mutations;
    private readonly CopiedRowsHandler _copies;
    private readonly PaxosHandler _paxos;
    private ulong _requests;

    public RowSender(Route route)
    {
        Assert.True(Replica.Engine.RaiseFormatAsync(FormatLevel.Newest).AsTask().IsCompletedSuccessfully);
        var context = Replica.Context;
        (_route, _pending) = (route, Replica.Guards.PendingProposals);
        _mutations = new(context, Replica, Replica.Stamps, NullLogger<MutationHandler>.Instance);
        _copies = new(Replica, context.Tables, context.Horizons, new MerkleCounters(), NullLogger<CopiedRowsHandler>.Instance);
        _paxos = new(new PaxosParts
        {
            Self = Self,
            Engine = Replica.Engine,
            Writer = Replica,
            Reads = new ReadHandler(context, Replica.Guards, Replica.Engine, Replica.Rows, Replica.Notes, NullLogger<ReadHandler>.Instance),
            Stamps = Replica.Stamps,
            PendingProposals = _pending,
            Messenger = this,
            Liveness = this,
            IsFar = static _ => false,
            Tables = context.Tables,
            Horizons = context.Horizons,
            Ranges = Replica.Ranges,
            Memory = new PaxosAmnesia(Replica.Engine, Replica, lastLoss: 0),
            Time = Replica.Time,
            Counters = Replica.Counters,
            Logger = NullLogger<PaxosHandler>.Instance,
        });
        Replica.Follower = _paxos.Accepted;
        if (route == Route.AcceptedCommit)
        {
            Ask(_paxos, Verb.PartitionAccept, Accept(round: 98));
            Assert.False(_pending.IsEmpty);
        }
    }

    event Action<NodeId, bool>? ILiveness.Changed
    {
        add { }
        remove { }
    }

    public ReplicaFixture Replica { get; } = new() { IsBootstrapped = true };

    public void Dispose() => _pending.Dispose();

    /// <summary>Sends the row as a node would that knows the replica's current epoch and incarnation.</summary>
    public void Send()
    {
        var mutation = Proposal.Mutation.ToArray();
        Action send = _route switch
        {
            Route.Write => () => Ask(_mutations, Verb.Mutate, mutation),
            Route.Replay => () => Ask(_mutations, Verb.Replay, mutation),
            Route.Backup => () => Ask(_copies, Verb.RestoreRows, Page(Now.Milliseconds)),
            Route.ReadRepair => () => Ask(_mutations, Verb.ReadRepair, [.. new byte[ReadReply.HorizonBytes], .. mutation]),
            Route.Exchange => () => Ask(_copies, Verb.TreeRepair, Page(0, Replica.Horizons.Index.IncarnationOf(Table, Token))),
            Route.NewProposal => () => Ask(_paxos, Verb.PartitionAccept, Accept(round: 98)),
            Route.RepeatedProposal => () => Ask(_paxos, Verb.PartitionAccept, Accept(round: 102)),
            Route.AcceptedCommit or Route.OtherCommit => () => Ask(_paxos, Verb.PartitionCommit, Proposal.ToBytes()),
            _ => Recall,
        };
        send();
    }

    /// <summary>"yes" if the row is stored or its proposal accepted. Otherwise the status of a failed reply, or else "no".</summary>
    public string Outcome()
    {
        var isProposal = _route is Route.NewProposal or Route.RepeatedProposal;
        var isTaken = isProposal
            ? !_pending.IsEmpty
            : Replica.Engine.Get(StorageArea.Data, DataKeyOfRow(), new ArrayBufferWriter<byte>(), cachedOnly: false) == GetResult.Found;
        if (_route == Route.Recall)
        {
            return isTaken ? "yes" : "no";
        }

        var status = Replica.LastReply!.Value;
        Assert.Equal(isTaken, status == ReplyStatus.Ok && (!isProposal || PartitionReply.Read(Replica.LastBody!).IsGranted));
        return isTaken ? "yes" : status == ReplyStatus.Ok ? "no" : status.ToString();
    }

    bool ILiveness.IsAlive(NodeId node) => true;

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new InvalidOperationException("no request is expected");

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new InvalidOperationException("no request is expected");

    /// <summary>A proposal counts as new if its number is above the ballot's round.</summary>
    private static byte[] Accept(long round) => new PartitionAccept(new Ballot(round, Second), null, Proposal).ToBytes();

    private static byte[] DataKeyOfRow()
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(Table, Token, Key("a"), key);
        return [.. key.WrittenSpan, .. RowKey(1)];
    }

    private static byte[] Page(params long[] head)
    {
        var body = new ArrayBufferWriter<byte>();
        Array.ForEach(head, number => body.WriteInt64(number));
        body.WriteUInt32(Table.Value);
        EntryList.Write(body, DataKeyOfRow(), Row);
        return body.WrittenSpan.ToArray();
    }

    private void Recall()
    {
        var partition = _paxos.States.Rent(PartitionStates.KeyOf(Table, Token, Key("a")));
        Assert.True(_paxos.States.TryLoad(partition, cachedOnly: false));
        var recalled = PartitionOrders.Initial.Commit(Proposal, isAcceptedByAll: false);
        Assert.True(((IStorageWriter)Replica).TryEnqueue(new RecallWrite(_paxos, partition, recalled)));
    }

    private void Ask(IRequestHandler handler, Verb verb, byte[] body) =>
        handler.Handle(new Request(Second, verb, body, long.MaxValue, new ReplyTo(Replica, ++_requests), Replica.Current.Epoch));
}
