using System.Buffers;
using System.Collections.Frozen;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Wire;
using Coterie.Raft;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Restore;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;
using Coterie.Storage.Memory;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>The disk and wire formats of a Raft group. The expected bytes are transcribed from docs/formats.md.</summary>
public sealed class GroupFormatTests
{
    private const string Group = "0123456789ABCDEF";
    private readonly GroupStore _store = new(new GroupId(0x0123456789ABCDEF));

    [Fact]
    public void State_is_term_and_vote() => Expect(
        batch => _store.Append(batch, new RaftWrite(new HardState(258, 2), [])),
        Group + "00 = 0000000000000102 02");

    [Fact]
    public void No_vote_is_encoded_as_FF() => Expect(
        batch => _store.Append(batch, new RaftWrite(new HardState(258, HardState.Nobody), [])),
        Group + "00 = 0000000000000102 FF");

    [Fact]
    public void An_entry_is_term_kind_and_payload_under_its_index() => Expect(
        batch => _store.Append(batch, new RaftWrite(null, [Entry(5, 3, RaftEntryKind.Empty), Entry(6, 3, RaftEntryKind.Command, 0xAB, 0xCD)])),
        Group + "02 0000000000000005 = 0000000000000003 00",
        Group + "02 0000000000000006 = 0000000000000003 01 ABCD");

    [Fact]
    public void The_base_is_index_term_and_stamp() => Expect(
        batch => _store.Shorten(batch, new LogPosition(5, 3), Membership.Of(3), 70), Group + "01 = 0000000000000005 0000000000000003 0000000000000046");

    [Fact]
    public void A_changed_membership_is_stored_with_the_base()
    {
        _store.Load(new MemoryEngine(new MemoryDisk(), new FakeTimeProvider(), static () => TimeSpan.Zero, RowMerge.Merge), founders: 3, lastLoss: 0);
        Expect(
            batch => _store.Shorten(batch, new LogPosition(5, 3), Membership.Of(3).With(4, MemberRole.Learner).With(0, MemberRole.None), 70),
            Group + "01 = 0000000000000005 0000000000000003 0000000000000046",
            Group + "06 = 0000000000000006 0000000000000010");
    }

    [Fact]
    public void A_group_split_from_another_starts_after_a_synthetic_entry() => Expect(
        batch => _store.Begin(batch, 70, 5), Group + "03 = 0000000000000005", Group + "00 = 0000000000000001 FF", Group + "01 = 0000000000000001 0000000000000001 0000000000000046");

    [Fact]
    public void A_command_that_writes_nothing_is_a_stamp_and_perhaps_an_epoch()
    {
        var division = GroupCommand.Division(7, new Epoch(9));
        var stamp = GroupCommand.Stamp(7);
        Assert.Equal("0000000000000007020000000000000009", Convert.ToHexString(division));
        Assert.Equal("0000000000000007020000000000000000", Convert.ToHexString(stamp));
        Assert.Equal((new Epoch(9), null), (GroupCommand.DivisionOf(division), GroupCommand.DivisionOf(stamp)));
        Assert.All([division, stamp], static command =>
        {
            GroupCommand.Validate(command);
            Assert.False(GroupCommand.IsWrite(command));
            Assert.Equal((7, null), (GroupCommand.StampOf(command), GroupCommand.IdOf(command)));
        });
    }

    [Fact]
    public void An_assigned_member_id_is_stored_as_one_byte() => Expect(batch => _store.SetMemberId(batch, 4), Group + "07 = 04");

    [Fact]
    public void The_fetch_marker_has_an_empty_value() => Expect(_store.BeginFetch, Group + "04 =");

    [Fact]
    public void The_applied_mark_is_index_and_stamp() => Expect(
        batch => _store.MarkApplied(batch, 5, 70), Group + "05 = 0000000000000005 0000000000000046");

    [Fact]
    public void Leaving_passive_mode_stores_the_hard_state_and_incarnation() => Expect(
        batch => _store.EndPassive(batch, new HardState(3, 1), 9), Group + "00 = 0000000000000003 01", Group + "03 = 0000000000000009");

    [Fact]
    public void A_command_is_a_stamp_and_a_mutation_with_that_time()
    {
        var command = GroupCommand.Encode(ReplicaFixture.Mutation("key", (TestData.RowKey(1), TestData.Value(40, "v"))), 70, FrozenSet<ColumnId>.Empty);
        var mutation = ReplicaFixture.Mutation("key", (TestData.RowKey(1), TestData.Value(70, "v")));
        Assert.Equal("0000000000000046" + Convert.ToHexString(mutation), Convert.ToHexString(command));
        GroupCommand.Validate(command);
        Assert.Equal(70, GroupCommand.StampOf(command));
        Assert.Null(GroupCommand.IdOf(command));
    }

    [Fact]
    public void A_retryable_command_has_an_id_before_its_mutation()
    {
        var id = new Guid("01020304-0506-0708-090a-0b0c0d0e0f10");
        var mutation = ReplicaFixture.Mutation("key", (TestData.RowKey(1), TestData.Value(70, "v")));
        var command = GroupCommand.Encode(mutation, 70, FrozenSet<ColumnId>.Empty, id);
        Assert.Equal("000000000000004600" + "0102030405060708090A0B0C0D0E0F10" + Convert.ToHexString(mutation), Convert.ToHexString(command));
        GroupCommand.Validate(command);
        Assert.Equal(id, GroupCommand.IdOf(command));
        Assert.Equal(mutation, GroupCommand.MutationOf(command).ToArray());
        Assert.Throws<MalformedDataException>(() => GroupCommand.Validate(command.AsSpan(0, 20)));
    }

    [Fact]
    public void A_request_for_rows_is_group_index_and_key()
    {
        const string bytes = Group + "0000000000000007" + "02ABCD";
        var request = new RowsRequest(new GroupId(0x0123456789ABCDEF), 7, [0xAB, 0xCD]);
        Assert.Equal(bytes, Convert.ToHexString(request.ToBytes()));
        Assert.Equal(bytes, Convert.ToHexString(RowsRequest.Read(request.ToBytes()).ToBytes()));
    }

    [Fact]
    public void A_term_reply_is_term_and_commit_index()
    {
        Assert.Equal("0000000000000007" + "0000000000000009", Convert.ToHexString(new TermReply(7, 9).ToBytes()));
        Assert.Equal("0000000000000007" + "FFFFFFFFFFFFFFFF", Convert.ToHexString(new TermReply(7, TermReply.NotLeading).ToBytes()));
        Assert.Equal(new TermReply(7, 9), TermReply.Read(new TermReply(7, 9).ToBytes()));
    }

    [Theory]
    [InlineData(LeaderVerdict.Done, "00")]
    [InlineData(LeaderVerdict.NotLeader, "01")]
    [InlineData(LeaderVerdict.Busy, "02")]
    [InlineData(LeaderVerdict.Displaced, "03")]
    [InlineData(LeaderVerdict.Stale, "04")]
    public void Verdicts_have_their_numbers_and_the_leader_follows_if_it_is_known(LeaderVerdict verdict, string number)
    {
        Assert.Equal(number, Convert.ToHexString(new LeaderReply(verdict).ToBytes()));
        var reply = new LeaderReply(verdict, new NodeId(Guid.Parse("01234567-89AB-CDEF-0123-456789ABCDEF")));
        Assert.Equal(number + "0123456789ABCDEF0123456789ABCDEF", Convert.ToHexString(reply.ToBytes()));
        Assert.Equal(reply, LeaderReply.Read(reply.ToBytes()));
    }

    [Fact]
    public void A_frame_prefixes_each_message_with_its_group_and_length()
    {
        var sent = new List<string>();
        var messenger = new ScriptedMessenger((_, verb, body) =>
        {
            Assert.Equal(Verb.Raft, verb);
            sent.Add(Convert.ToHexString(body));
            return (ReplyStatus.Ok, []);
        });
        var batcher = new RaftMessageBatcher(messenger);
        var message = new RaftMessage { Kind = RaftMessageKind.Heartbeat, From = 0, To = 1, Term = 1 };
        batcher.Add(new NodeId(Guid.Empty), new GroupId(0x0123456789ABCDEF), message);
        batcher.Add(new NodeId(Guid.Empty), new GroupId(5), message with { To = 2 });
        batcher.Flush();
        var first = Bytes(message);
        var second = Bytes(message with { To = 2 });
        Assert.Equal([Group + "35" + first + "0000000000000005" + "35" + second], sent);
    }

    private static string Bytes(RaftMessage message)
    {
        var bytes = new ArrayBufferWriter<byte>();
        RaftMessageCodec.Write(message, bytes);
        Assert.Equal(0x35, bytes.WrittenCount);
        return Convert.ToHexString(bytes.WrittenSpan);
    }

    private static RaftEntry Entry(long index, long term, RaftEntryKind kind, params byte[] payload) => new(new LogPosition(index, term), kind, payload);

    private static void Expect(Action<StorageBatch> append, params string[] records)
    {
        var batch = new StorageBatch();
        append(batch);
        var written = new List<string>();
        foreach (var item in batch)
        {
            Assert.Equal(StorageArea.Raft, item.Area);
            if (item.Operation == BatchOperation.Put)
            {
                written.Add($"{Convert.ToHexString(item.Key)}={Convert.ToHexString(item.Value)}");
            }
        }

        Assert.Equal(records.Select(static record => record.Replace(" ", "", StringComparison.Ordinal)).Order(StringComparer.Ordinal), written.Order(StringComparer.Ordinal));
    }
}
