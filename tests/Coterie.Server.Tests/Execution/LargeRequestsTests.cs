using Coterie.Server.Cql.Execution;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

public sealed class LargeRequestsTests
{
    private const int Megabyte = 1024 * 1024;

    private readonly LargeRequests _large = new(bytesAtOnceMax: 10 * Megabyte);

    [Fact]
    public async Task They_take_turns_in_the_order_in_which_they_came()
    {
        var first = await _large.TakeAsync(6 * Megabyte);
        var second = await _large.TakeAsync(4 * Megabyte);
        var third = _large.TakeAsync(5 * Megabyte).AsTask();
        var fourth = _large.TakeAsync(Megabyte).AsTask();
        second.Dispose();
        Assert.False(third.IsCompleted);
        Assert.False(fourth.IsCompleted, "it has room, but came later");
        first.Dispose();
        (await third).Dispose();
        (await fourth).Dispose();
    }

    [Fact]
    public async Task One_that_is_larger_than_all_that_may_be_under_way_is_alone()
    {
        var small = await _large.TakeAsync(Megabyte);
        var huge = _large.TakeAsync(100 * Megabyte).AsTask();
        Assert.False(huge.IsCompleted);
        small.Dispose();
        var turn = await huge;
        var next = _large.TakeAsync(Megabyte).AsTask();
        Assert.False(next.IsCompleted);
        turn.Dispose();
        (await next).Dispose();
    }

    [Fact]
    public async Task What_is_small_never_waits()
    {
        await _large.TakeAsync(100 * Megabyte);
        Assert.True((await _large.TakeAsync(Megabyte - 1)).IsNone);
        Assert.True((await _large.TakeAsync(0)).IsNone);
    }

    [Fact]
    public async Task One_that_is_large_itself_and_brings_much_does_not_wait_for_itself()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.QueryAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        await client.QueryAsync("CREATE TABLE k.t (id int PRIMARY KEY, v blob)");
        var value = new byte[9 * Megabyte];
        (await client.QueryAsync("INSERT INTO k.t (id, v) VALUES (1, ?)", value)).ExpectVoid();
        for (var i = 0; i < 2; i++)
        {
            var rows = (await client.QueryAsync("SELECT v FROM k.t WHERE id = 1 AND v = ? ALLOW FILTERING", value)).Rows();
            Assert.Equal(value.Length, Assert.Single(rows.Rows)[0]!.Length);
        }
    }
}
