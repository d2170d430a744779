using Coterie.Server.Cql.Execution;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

public sealed class LargeRequestsTests
{
    private const int Megabyte = 1024 * 1024;

    private readonly LargeRequests _large = new(bytesAtOnceMax: 10 * Megabyte);

    [Fact]
    public async Task Large_requests_are_admitted_in_arrival_order()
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
    public async Task A_request_larger_than_the_whole_budget_runs_alone()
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
    public async Task Small_requests_never_wait()
    {
        await _large.TakeAsync(100 * Megabyte);
        Assert.True((await _large.TakeAsync(Megabyte - 1)).IsNone);
        Assert.True((await _large.TakeAsync(0)).IsNone);
    }

    [Fact]
    public async Task A_large_request_with_a_large_result_does_not_deadlock()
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
