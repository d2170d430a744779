using System.Buffers;
using System.Net;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Merkle;
using Coterie.Replica.Paxos;
using Coterie.Replica.Paxos.State;
using Coterie.Replica.Ranges;
using Coterie.Replica.Reads;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Paxos;

/// <summary>A Paxos acceptor for one partition, with concurrent reads.</summary>
public sealed class PaxosHandlerTests : IReplyChannel, IMessenger, ILiveness, IDisposable
{
    private static readonly Ballot Fast = new(11, ReplicaFixture.Second);
    private static readonly ReadCommand Rows = ReplicaFixture.Single("a", RowSlice.All);

    private readonly ReplicaFixture _replica = new(rowCacheBytes: 0) { IsBootstrapped = true };
    private readonly Dictionary<ulong, (ReplyStatus Status, byte[] Body)> _replies = [];
    private PendingProposals _pendingProposals = null!;
    private PaxosParts _parts = null!;
    private PaxosHandler _paxos = null!;
    private ReadHandler _reads = null!;
    private ulong _requests;
    private bool _isAlone;

    public PaxosHandlerTests()
    {
        Assert.True(_replica.Engine.RaiseFormatAsync(FormatLevel.Newest).AsTask().IsCompletedSuccessfully);
        Start();
    }

    public void Dispose() => _pendingProposals.Dispose();

    [Fact]
    public void A_plain_read_waits_until_an_accepted_proposal_is_resolved()
    {
        var proposal = Proposal(1, "new");
        Assert.True(Accept(proposal).IsGranted);
        var read = Ask(Verb.Read, ReplicaFixture.Request(Rows, ReadRequestHead.Data));
        Assert.Null(Answer(read));

        Assert.Equal(ReplyStatus.Ok, Answer(Settle(proposal))!.Value.Status);
        Assert.Single(ReadReply.Decode(Answer(read)!.Value.Body).Partitions);
        Assert.True(_pendingProposals.IsEmpty);
    }

    [Fact]
    public void An_accepted_proposal_blocks_scans_but_not_reads_of_other_partitions()
    {
        var proposal = Proposal(1, "new");
        Accept(proposal);
        var token = Partitioner.TokenOf(ReplicaFixture.Key("a"));
        var all = new ReadCommand { Table = ReplicaFixture.Table, NowSeconds = 1_000, Token = new Token(long.MinValue), EndToken = token, Slices = [RowSlice.All], Limit = 10 };
        var scan = Ask(Verb.Read, ReplicaFixture.Request(all, ReadRequestHead.Data));
        Assert.Null(Answer(scan));
        Assert.NotNull(Answer(Ask(Verb.Read, ReplicaFixture.Request(ReplicaFixture.Single("b", RowSlice.All), ReadRequestHead.Data))));
        Settle(proposal);
        Assert.Single(ReadReply.Decode(Answer(scan)!.Value.Body).Partitions);
    }

    [Fact]
    public void An_accepted_proposal_is_still_pending_after_a_restart()
    {
        var proposal = Proposal(1, "new");
        Accept(proposal);
        _pendingProposals.Dispose();
        Start();
        var read = Ask(Verb.Read, ReplicaFixture.Request(Rows, ReadRequestHead.Data));
        Assert.Null(Answer(read));
        Settle(proposal);
        Assert.Single(ReadReply.Decode(Answer(read)!.Value.Body).Partitions);
    }

    [Fact]
    public void A_blocked_read_triggers_recovery_and_fails_if_the_proposal_stays_pending()
    {
        var awaited = 0;
        _pendingProposals.Awaited += () => awaited++;
        Accept(Proposal(1, "new"));
        var read = Ask(Verb.Read, ReplicaFixture.Request(Rows, ReadRequestHead.Data));
        _replica.Time.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Equal(1, awaited);
        Assert.Equal(TimeSpan.MaxValue, Assert.Single(_pendingProposals.Overdue(TimeSpan.FromSeconds(2), 10)).Age);

        _replica.Time.Advance(TimeSpan.FromSeconds(6));
        Assert.Equal(ReplyStatus.Failed, Answer(read)!.Value.Status);
    }

    [Fact]
    public void A_blocked_read_leaves_a_large_proposal_to_its_proposer_for_half_a_second_per_megabyte()
    {
        Accept(Proposal(1, new string('x', 2 << 20)));
        Ask(Verb.Read, ReplicaFixture.Request(Rows, ReadRequestHead.Data));
        _replica.Time.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Empty(_pendingProposals.Overdue(TimeSpan.FromSeconds(2), 10));

        _replica.Time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Single(_pendingProposals.Overdue(TimeSpan.FromSeconds(2), 10));
    }

    /// <summary>A read at ONE must succeed when all other replicas are down.</summary>
    [Fact]
    public void A_read_returns_local_data_when_the_proposal_cannot_be_resolved()
    {
        Accept(Proposal(1, "new"));
        _isAlone = true;
        var read = Ask(Verb.Read, ReplicaFixture.Request(Rows, ReadRequestHead.Data));
        _replica.Time.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Empty(ReadReply.Decode(Answer(read)!.Value.Body).Partitions);
    }

    [Fact]
    public void A_proposal_is_accepted_only_if_the_expected_rows_match()
    {
        Assert.False(Accept(Proposal(1, "new"), new ExpectedRows(5, Command())).IsGranted);
        var none = ReadDigest.Decode(_replica.ReadRaw(ReplicaFixture.Request(Rows, ReadRequestHead.Digest | ReadRequestHead.ByMeaning)).Body);
        _replica.Apply("a", (RowKey(1), Value(10, "meanwhile")));
        Assert.False(Accept(Proposal(1, "new"), new ExpectedRows(none.Hash, Command())).IsGranted);
        var some = ReadDigest.Decode(_replica.ReadRaw(ReplicaFixture.Request(Rows, ReadRequestHead.Digest | ReadRequestHead.ByMeaning)).Body);
        Assert.False(Accept(Proposal(1, "older than what is there", timestamp: 9), new ExpectedRows(some.Hash, Command())).IsGranted);
        Assert.True(Accept(Proposal(1, "new"), new ExpectedRows(some.Hash, Command())).IsGranted);
    }

    /// <summary>Otherwise the next proposal would be based on a committed proposal whose rows were never written.</summary>
    [Fact]
    public void A_commit_that_hit_a_full_disk_is_not_recorded_as_applied()
    {
        var proposal = Proposal(1, "new");
        Accept(proposal);
        _replica.Hold = true;
        var settle = Settle(proposal);
        var write = _replica.Held.Dequeue();
        write.AppendTo(new StorageBatch());
        write.Completed(WriteResult.Full);
        Assert.Equal(ReplyStatus.Failed, Answer(settle)!.Value.Status);

        _replica.Hold = false;
        Assert.False(Accept(Proposal(2, "next", after: 1)).IsGranted);
        Assert.False(_pendingProposals.IsEmpty);
        Assert.Equal(ReplyStatus.Ok, Answer(Settle(proposal))!.Value.Status);
        Assert.True(Accept(Proposal(2, "next", after: 1)).IsGranted);
    }

    [Fact]
    public void Nothing_is_left_of_a_table_that_was_dropped()
    {
        var settled = Proposal(1, "new");
        Accept(settled);
        Settle(settled);
        Accept(Proposal(2, "next", after: 1));
        Assert.NotEmpty(Remembered());
        _replica.Truncate();
        _replica.Complete(new TableRemoval(ReplicaFixture.Table.Value, _replica.Engine.Format));
        new PendingProposalsHandler(_paxos, _parts).Handle(new Request(ReplicaFixture.Self, Verb.PartitionReview, [], long.MaxValue, new ReplyTo(this, ++_requests)));
        Assert.Empty(Remembered());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_range_that_is_given_up_and_comes_back_starts_without_state(bool hasPending)
    {
        var settled = Proposal(1, "new");
        Accept(settled);
        Settle(settled);
        if (hasPending)
        {
            Accept(Proposal(2, "next", after: 1));
        }

        _replica.Complete(new RangeRemoval(KeyRange.Of(ReplicaFixture.Table), _paxos.Evict));
        var pending = _pendingProposals.Forget(static (_, _) => false).Select(static name => PartitionStates.KeyOf(name.Span));
        _replica.Complete(new PendingProposalRemoval(_paxos.States, [.. pending.Select(_paxos.States.Rent)]));

        var read = new ArrayBufferWriter<byte>();
        Rows.Encode(read);
        var prepare = new PartitionPrepare(new Ballot(100, ReplicaFixture.Second), null, read.WrittenMemory);
        var promise = PartitionReply.Read(Answer(Ask(Verb.PartitionPrepare, prepare.ToBytes()))!.Value.Body);
        Assert.Equal((true, 0L), (promise.IsGranted, promise.Orders.Global.CommittedStamp));
    }

    /// <summary>A cluster may be down for longer than the table keeps tombstones, and the write was already acknowledged to the client.</summary>
    [Fact]
    public async Task An_accepted_proposal_is_written_however_late_it_is_committed()
    {
        var proposal = Proposal(1, "new");
        Assert.True(Accept(proposal).IsGranted);
        _pendingProposals.Dispose();
        _replica.Time.Advance(TimeSpan.FromDays(11));
        Start();

        // Tombstones created after the proposal are not purged until the proposal is committed.
        _replica.Horizons.Exchanges.OldestPendingProposal = _pendingProposals.OldestOf;
        Assert.True(await IsTooSoonAsync());
        Assert.Equal(ReplyStatus.Ok, Answer(Settle(proposal))!.Value.Status);
        Assert.Single(ReadReply.Decode(Answer(Ask(Verb.Read, ReplicaFixture.Request(Rows, ReadRequestHead.Data)))!.Value.Body).Partitions);
        Assert.False(await IsTooSoonAsync());
    }

    [Fact]
    public void A_pending_proposal_of_each_serial_level_survives_a_restart()
    {
        var (local, global) = (Proposal(1, "local") with { IsLocal = true }, Proposal(2, "global"));
        Assert.True(Accept(local).IsGranted);
        Assert.True(PartitionReply.Read(AcceptAt(100, global).Body).IsGranted);
        _pendingProposals.Dispose();
        Start();

        var read = Ask(Verb.Read, ReplicaFixture.Request(Rows, ReadRequestHead.Data));
        Assert.Equal(ReplyStatus.Ok, Answer(Settle(global))!.Value.Status);
        Assert.Null(Answer(read));
        Assert.Equal(ReplyStatus.Ok, Answer(Settle(local))!.Value.Status);
        Assert.Equal(ReplyStatus.Ok, Answer(read)!.Value.Status);
    }

    [Fact]
    public void A_stuck_proposal_stays_in_the_backlog()
    {
        Assert.True(Accept(Proposal(1, "new")).IsGranted);
        var created = _pendingProposals.OldestOf(ReplicaFixture.Table)!.Value;
        _replica.Time.Advance(TimeSpan.FromMinutes(40));
        Assert.Null(_pendingProposals.OldestOf(ReplicaFixture.Table));
        Assert.Equal(created.Milliseconds, _pendingProposals.OldestCreated());
    }

    /// <summary>A proposal is new if its ballot is fast (odd), or was chosen before the proposal's number.</summary>
    [Theory]
    [InlineData(101)]
    [InlineData(98)]
    public async Task A_new_proposal_below_the_floor_is_refused(long round)
    {
        await RaiseFloorAsync();
        Assert.Equal(ReplyStatus.Stale, AcceptAt(round, Proposal(100, "new")).Status);
        Assert.True(_pendingProposals.IsEmpty);
    }

    [Fact]
    public async Task A_proposal_below_the_floor_that_may_have_been_chosen_is_accepted_and_written()
    {
        await RaiseFloorAsync();
        var proposal = Proposal(100, "new");
        Assert.True(PartitionReply.Read(AcceptAt(102, proposal).Body).IsGranted);
        Assert.Equal(ReplyStatus.Ok, Answer(Settle(proposal))!.Value.Status);
        Assert.Single(_replica.Read(Rows).Partitions);
    }

    [Fact]
    public async Task A_proposal_below_the_floor_can_be_displaced_by_one_that_writes_nothing()
    {
        await RaiseFloorAsync();
        var nothing = Proposal(100, "new").WithoutEntries();
        Assert.True(PartitionReply.Read(AcceptAt(98, nothing).Body).IsGranted);
        Assert.Equal(ReplyStatus.Ok, Answer(Settle(nothing))!.Value.Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_commit_below_the_horizon_is_recorded_but_not_acknowledged(bool wasAccepted)
    {
        _replica.Time.Advance(TimeSpan.FromDays(30));
        await _replica.RaiseHorizonAsync(new CreationTime(_replica.Time.GetUtcNow().ToUnixTimeMilliseconds()));
        var proposal = Proposal(100, "new");
        if (wasAccepted)
        {
            AcceptAt(102, proposal);
        }

        Assert.Equal(ReplyStatus.Stale, Answer(Ask(Verb.PartitionCommit, proposal.ToBytes()))!.Value.Status);
        Assert.Empty(_replica.Read(Rows).Partitions);
        Assert.True(PartitionReply.Read(AcceptAt(202, Proposal(200, "next", after: 100)).Body).IsGranted);
    }

    private (ReplyStatus Status, byte[] Body) AcceptAt(long round, Proposal proposal) =>
        Answer(Ask(Verb.PartitionAccept, new PartitionAccept(new Ballot(round, Fast.Proposer), null, proposal).ToBytes()))!.Value;

    private async Task RaiseFloorAsync()
    {
        _replica.Time.Advance(TimeSpan.FromDays(30));
        Assert.False(await IsTooSoonAsync());
    }

    private async Task<bool> IsTooSoonAsync()
    {
        var (group, state) = _replica.Horizons.Index.StatesOf(ReplicaFixture.Table)[0];
        await _replica.Horizons.Exchanges.BeginAsync(ReplicaFixture.Table, group, ReplicaFixture.Second, new CreationTime(_replica.Time.GetUtcNow().ToUnixTimeMilliseconds()), state.Deletes.Cuts, default);
        return _replica.Horizons.Exchanges.IsTooSoon(ReplicaFixture.Table, group, ReplicaFixture.Second);
    }

    event Action<NodeId, bool>? ILiveness.Changed
    {
        add { }
        remove { }
    }

    bool ILiveness.IsAlive(NodeId node) => !_isAlone || node == ReplicaFixture.Self;

    void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body) => _replies.Add(requestId, (status, body.ToArray()));

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new InvalidOperationException("nobody is asked");

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) => throw new InvalidOperationException("nobody is asked");

    private static Proposal Proposal(long stamp, string value, long after = 0, long timestamp = 20) =>
        new(after, stamp, new Guid((int)stamp, 0, 0, new byte[8]), ReplicaFixture.Mutation("a", (RowKey(1), Value(timestamp, value))));

    private static byte[] Command()
    {
        var command = new ArrayBufferWriter<byte>();
        Rows.Encode(command);
        return command.WrittenSpan.ToArray();
    }

    private List<string> Remembered()
    {
        var keys = new List<string>();
        using var cursor = _replica.Engine.Scan(StorageArea.Agreements, [0], [0xFF], reverse: false);
        while (cursor.MoveNext())
        {
            keys.Add(Convert.ToHexString(cursor.Key));
        }

        return keys;
    }

    private void Start()
    {
        var tables = new LiveTables(_replica);
        _pendingProposals = new PendingProposals(_replica.Time);
        _reads = new ReadHandler(
            _replica.Context, _replica.Guards with { PendingProposals = _pendingProposals }, _replica.Engine, _replica.Rows, _replica.Notes, NullLogger<ReadHandler>.Instance);
        _parts = new PaxosParts
        {
            Self = ReplicaFixture.Self,
            Engine = _replica.Engine,
            Writer = _replica,
            Reads = _reads,
            Stamps = _replica.Stamps,
            PendingProposals = _pendingProposals,
            Messenger = this,
            Liveness = this,
            IsFar = static _ => false,
            Tables = tables,
            Horizons = _replica.Horizons.Index,
            Ranges = _replica.Ranges,
            Memory = new PaxosAmnesia(_replica.Engine, _replica, lastLoss: 0),
            Time = _replica.Time,
            Counters = _replica.Counters,
            Logger = NullLogger<PaxosHandler>.Instance,
        };
        _paxos = new PaxosHandler(_parts);
        _replica.Follower = _paxos.Accepted;
    }

    private PartitionReply Accept(Proposal proposal, ExpectedRows? expected = null) =>
        PartitionReply.Read(Answer(Ask(Verb.PartitionAccept, new PartitionAccept(new Ballot(Fast.Round + (2 * (long)_requests), Fast.Proposer), expected, proposal).ToBytes()))!.Value.Body);

    private ulong Settle(Proposal proposal)
    {
        var partition = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(ReplicaFixture.Table, Rows.Token, ReplicaFixture.Key("a"), partition);
        return Ask(Verb.PartitionCommitAccepted, new AcceptedProposal(proposal.Id, partition.WrittenMemory).ToBytes());
    }

    private ulong Ask(Verb verb, byte[] body)
    {
        IRequestHandler handler = verb == Verb.Read ? _reads : _paxos;
        handler.Handle(new Request(ReplicaFixture.Second, verb, body, long.MaxValue, new ReplyTo(this, ++_requests)));
        return _requests;
    }

    private (ReplyStatus Status, byte[] Body)? Answer(ulong request) => _replies.TryGetValue(request, out var reply) ? reply : null;
}
