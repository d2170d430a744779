using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Wire;
using Coterie.Replica.Stores;

namespace Coterie.Replica.Tests.Stores;

public sealed class RememberedStoresTests
{
    private static readonly NodeId Member = new(new Guid("00000000-0000-0000-0000-0000000000ab"));

    private readonly RememberedStores _stores = new();

    public RememberedStoresTests() => _stores.TryRecord(Member, new PositionRequest(At(start: 1, count: 10), 0, default));

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(9, false)]
    public void A_start_replaces_only_the_one_that_was_checked(long checkedStart, bool isRecorded)
    {
        Assert.Equal(isRecorded, _stores.TryRecord(Member, new PositionRequest(At(2, 5), checkedStart, default)));
        Assert.Equal(isRecorded ? At(2, 5) : At(1, 10), _stores.Of(Member).Remembered);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void No_start_or_the_same_start_does_not_lower_the_count(long start)
    {
        Assert.False(_stores.TryRecord(Member, new PositionRequest(At(start, 5), 1, default)));
        Assert.Equal(At(1, 10), _stores.Of(Member).Remembered);
    }

    [Fact]
    public void The_store_that_stand_ins_replace_is_awaited_until_one_has_ended_its_role()
    {
        StorePosition first = At(2, 5) with { Created = 900 }, second = At(3, 5) with { Created = 901 };
        _stores.TryRecord(Member, new PositionRequest(first, 1, default) { IsStandIn = true });
        _stores.TryRecord(Member, PositionRequest.Read((new PositionRequest(second, 2, default) { IsStandIn = true }).ToBytes()));
        _stores.Hear(Member, new StoreProgress(3, 9));
        var restarted = RememberedStores.Read(_stores.ToBytes());
        Assert.Equal(At(1, 10), PositionAnswer.In(ReplyStatus.Ok, restarted.Of(Member).ToBytes())?.Awaited);

        Assert.True(restarted.TryRecord(Member, new PositionRequest(second, 0, default)));

        // A request from before that may still arrive.
        Assert.False(restarted.TryRecord(Member, new PositionRequest(second, 3, default) { IsStandIn = true }));
        Assert.Null(restarted.Of(Member).Awaited);
    }

    [Fact]
    public void A_witness_that_has_lost_its_memory_records_any_start() =>
        Assert.True(new RememberedStores().TryRecord(Member, new PositionRequest(At(2, 5), 1, default)));

    [Theory]
    [InlineData(1, 11, 11)]
    [InlineData(1, 9, 10)]
    [InlineData(2, 11, 10)]
    public void A_heartbeat_raises_only_the_count_of_the_recorded_start(long start, long count, long expected)
    {
        _stores.Hear(Member, new StoreProgress(start, count));
        Assert.Equal(At(1, expected), _stores.Of(Member).Remembered);
    }

    [Fact]
    public void A_witness_has_not_run_since_what_it_reads_from_its_disk()
    {
        Assert.Equal($"01{0xAB:X32}{7:X16}{1:X16}{10:X16}", Convert.ToHexString(_stores.ToBytes()));
        Assert.Equal(new PositionAnswer(At(1, 10), HasRunSince: false), RememberedStores.Read(_stores.ToBytes()).Of(Member));
    }

    [Fact]
    public void The_messages_are_as_documented()
    {
        var request = new PositionRequest(At(1, 10), 3, Member);
        Assert.Equal($"{7:X16}{1:X16}{10:X16}{3:X16}{0xAB:X32}", Convert.ToHexString(request.ToBytes()));
        Assert.Equal(request, PositionRequest.Read(request.ToBytes()));

        var answer = new PositionAnswer(At(1, 10), HasRunSince: true) { IsSound = true };
        Assert.Equal($"{7:X16}{1:X16}{10:X16}05", Convert.ToHexString(answer.ToBytes()));
        Assert.Equal(answer, PositionAnswer.In(ReplyStatus.Ok, answer.ToBytes()));
        Assert.Null(PositionAnswer.In(ReplyStatus.Ok, [1, 2]));
        Assert.Null(PositionAnswer.In(ReplyStatus.Failed, answer.ToBytes()));
        Assert.Equal(0, new PositionAnswer(At(1, 10), HasRunSince: false).ToBytes()[^1]);
    }

    private static StorePosition At(long start, long count) => new(7, new StoreProgress(start, count));
}
