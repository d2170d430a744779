using System.Buffers;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Tests.Golden;
using Coterie.Model.Wire;

namespace Coterie.Model.Tests.Messages;

/// <summary>Checks the exact bytes of the messages between coordinators and Raft group members.</summary>
public sealed class LeaderFormatTests
{
    private static readonly byte[] Rows = [1, 0, 0];

    private static readonly ReadCommand Read = new()
    {
        Table = new StorageId(7),
        NowSeconds = 1_000_000,
        PartitionKey = "key"u8.ToArray(),
        Token = new Token(42),
        Slices = [new RowSlice(new byte[] { 0x40, 1 }, new byte[] { 0x40, 1, 0 })],
        Limit = int.MaxValue,
    };

    private static byte[] Asked
    {
        get
        {
            var bytes = new byte[RetryableWrite.Bytes];
            new RetryableWrite(new Guid("01020304-0506-0708-090a-0b0c0d0e0f10"), TimeSpan.FromSeconds(2), IsRetry: true).Write(bytes);
            return bytes;
        }
    }

    [Fact]
    public void Formats_match_the_golden_file() => GoldenFile.Check("leaders.txt",
    [
        .. Enum.GetValues<LeaderVerdict>().Where(static verdict => verdict != LeaderVerdict.Unequal).Select(static verdict => $"reply-{verdict} {Hex(new LeaderReply(verdict).ToBytes())}"),
        $"reply-named {Hex(new LeaderReply(LeaderVerdict.NotLeader, new NodeId(new Guid(1, 2, 3, new byte[8]))).ToBytes())}",
        $"reply-rows {Hex(new LeaderReply(LeaderVerdict.Unequal, Rows: Rows).ToBytes())}",
        $"asked-write {Hex(Asked)}",
        $"progress {Hex(new GroupProgress(3, true, 100, 98).ToBytes())}",
        $"compare-and-set {Hex(Encoded())}",
        $"hash-of-nothing {CompareAndSet.HashOfNothing():X32}",
    ]);

    [Fact]
    public void The_state_round_trips()
    {
        foreach (var reply in (LeaderReply[])[new(LeaderVerdict.Done), new(LeaderVerdict.NotLeader, new NodeId(new Guid(1, 2, 3, new byte[8])))])
        {
            Assert.Equal(reply, LeaderReply.Read(reply.ToBytes()));
        }

        var unequal = LeaderReply.Read(new LeaderReply(LeaderVerdict.Unequal, Rows: Rows).ToBytes());
        Assert.Equal((LeaderVerdict.Unequal, null), (unequal.Verdict, unequal.Leader));
        Assert.Equal(Rows, unequal.Rows.ToArray());

        var reader = new ByteReader(Asked);
        Assert.Equal(Asked, Rewritten(RetryableWrite.Read(ref reader)));
        reader = new ByteReader((byte[])[.. Asked[..^1], 2]);
        Assert.True(RetryableWrite.Read(ref reader) is { IsOfRestore: true, IsRetry: false });
        Assert.Throws<MalformedDataException>(static () =>
        {
            var damaged = new ByteReader([.. Asked[..^1], 4]);
            RetryableWrite.Read(ref damaged);
        });

        Assert.Equal(new GroupProgress(3, false, 100, 98), GroupProgress.Read(new GroupProgress(3, false, 100, 98).ToBytes()));

        var request = CompareAndSet.Read(Encoded());
        Assert.Equal(UInt128.MaxValue, request.Expected);
        Assert.Equal(Read.Token, ReadCommand.Decode(request.Read).Token);
        Assert.Equal([9, 9], request.Mutation.ToArray());
    }

    [Fact]
    public void Truncated_messages_and_unknown_formats_are_refused()
    {
        var request = Encoded();
        for (var length = 0; length < request.Length - 2; length++)
        {
            var cut = request[..length];
            Assert.Throws<MalformedDataException>(() => _ = CompareAndSet.Read(cut));
        }

        Assert.Throws<MalformedDataException>(() => _ = CompareAndSet.Read([1, .. request.AsSpan(1)]));
        Assert.Throws<MalformedDataException>(() => _ = CompareAndSet.Read([3, .. request.AsSpan(1)]));
        Assert.Throws<MalformedDataException>(static () => LeaderReply.Read(new byte[] { 9 }));
        Assert.Throws<MalformedDataException>(static () => LeaderReply.Read(new byte[] { 1, 2, 3 }));
        Assert.Throws<MalformedDataException>(static () => LeaderReply.Read(default));
        Assert.Throws<MalformedDataException>(static () => GroupProgress.Read(new GroupProgress(3, true, 100, 98).ToBytes().AsSpan(1)));
    }

    private static byte[] Encoded()
    {
        var bytes = new ArrayBufferWriter<byte>();
        CompareAndSet.Write(bytes, Read, UInt128.MaxValue, [9, 9]);
        return bytes.WrittenSpan.ToArray();
    }

    private static string Hex(byte[] bytes) => Convert.ToHexString(bytes);

    private static byte[] Rewritten(RetryableWrite asked)
    {
        var bytes = new byte[RetryableWrite.Bytes];
        asked.Write(bytes);
        return bytes;
    }
}
