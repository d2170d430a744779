using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests;

/// <summary>Tests which of several reads in one message a replica answers.</summary>
public sealed class ReadManyTests
{
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    [Fact]
    public void A_partition_with_a_pending_proposal_is_not_answered()
    {
        var (partition, key) = (new PooledBuffer(), ReplicaFixture.Key("b"));
        DataKey.WritePartition(ReplicaFixture.Table, Partitioner.TokenOf(key), key, partition);
        _replica.Guards.PendingProposals.Add(partition.Memory, default);
        Assert.Equal("ac", Answered("abc"));
    }

    [Fact]
    public void A_row_on_disk_is_not_answered()
    {
        Assert.Equal("ac", Answered("ac"));
        _replica.Disk.IsCold = static () => true;
        Assert.Equal("ac", Answered("abc"));
    }

    [Fact]
    public void Answers_end_at_the_row_that_does_not_fit()
    {
        _replica.Apply("b", (RowKey(1), Value(1, new string('x', ManyReads.ReplyBytesMax))));
        Assert.Equal("a", Answered("abc"));
    }

    [Fact]
    public void A_truncated_or_too_long_request_is_refused()
    {
        Assert.Equal(ReplyStatus.Failed, _replica.ReadRaw(Request("ab")[..^1], verb: Verb.ReadMany).Status);
        Assert.Equal(ReplyStatus.Failed, _replica.ReadRaw(Request(new string('a', ManyReads.CountMax + 1)), verb: Verb.ReadMany).Status);
        Assert.Equal(2, _replica.Counters.Malformed.Value);
    }

    /// <param name="keys">One partition key for each letter.</param>
    private static byte[] Request(string keys)
    {
        var body = new PooledBuffer();
        ManyReads.WriteRequest([.. keys.Select(static key => ReplicaFixture.Single($"{key}", Only(1)))], isBrief: true, body, new());
        return body.Span.ToArray();
    }

    private string Answered(string keys)
    {
        ReadOnlyMemory<byte> message = _replica.ReadRaw(Request(keys), verb: Verb.ReadMany).Body;
        return string.Concat(keys.Where(_ => !ManyReads.TakeReply(ref message).IsEmpty));
    }
}
