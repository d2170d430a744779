using Coterie.Model.Consistency;
using static Coterie.Testing.Tests.TestCluster;

namespace Coterie.Testing.Tests;

/// <summary>The clock that drives TTL expiry.</summary>
public sealed class ClockTests
{
    [Theory]
    [InlineData("eventual")]
    [InlineData("global")]
    public async Task Values_expire_for_reads_and_conditions_when_the_clock_is_moved(string consistency)
    {
        const string Holder = "SELECT holder FROM app.leases WHERE id = 1";
        await using var cluster = await PatientCluster.StartAsync();
        await cluster.ExecuteAsync($"CREATE KEYSPACE app WITH replication = {{'class': 'NetworkTopologyStrategy', 'datacenter1': 3}} AND consistency = '{consistency}'", Cancel);
        await cluster.ExecuteAsync("CREATE TABLE app.leases (id int PRIMARY KEY, holder text)", Cancel);
        await ClaimAsync("first");

        cluster.Clock.Advance(TimeSpan.FromMinutes(50));
        await ClaimAsync("second");
        Assert.Equal("first", await ReadAsync(cluster.Nodes[1], ConsistencyLevel.Quorum, Holder));

        cluster.Clock.Advance(TimeSpan.FromMinutes(11));
        Assert.Null(await ReadAsync(cluster.Nodes[1], ConsistencyLevel.Quorum, Holder));

        // A new TTL counts from the new time.
        await ClaimAsync("third");
        cluster.Clock.SetUtcNow(cluster.Clock.GetUtcNow().AddMinutes(50));
        Assert.Equal("third", await ReadAsync(cluster.Nodes[2], ConsistencyLevel.Quorum, Holder));
        cluster.Clock.Advance(TimeSpan.FromDays(400));
        Assert.Null(await ReadAsync(cluster.Nodes[2], ConsistencyLevel.Quorum, Holder));
        await cluster.WaitUntilReplicasAreEqualAsync(Cancel);

        Task ClaimAsync(string holder) => cluster.ExecuteAsync($"INSERT INTO app.leases (id, holder) VALUES (1, '{holder}') IF NOT EXISTS USING TTL 3600", Cancel);
    }

    [Fact]
    public async Task An_index_into_a_list_skips_the_elements_that_have_expired()
    {
        await using var cluster = await StartFilledAsync(new() { InMemory = true });
        await cluster.ExecuteAsync("CREATE TABLE shop.lists (id int PRIMARY KEY, l list<text>)", Cancel);
        await cluster.ExecuteAsync("UPDATE shop.lists USING TTL 600 SET l = l + ['old'] WHERE id = 1", Cancel);
        await cluster.ExecuteAsync("UPDATE shop.lists SET l = l + ['tea'] WHERE id = 1", Cancel);

        cluster.Clock.Advance(TimeSpan.FromHours(1));
        await cluster.ExecuteAsync("UPDATE shop.lists SET l[0] = 'coffee' WHERE id = 1", Cancel);

        Assert.Equal("[\"coffee\"]", await ReadAsync(cluster.Nodes[0], ConsistencyLevel.Quorum, "SELECT toJson(l) FROM shop.lists"));
    }

    [Fact]
    public async Task A_write_that_a_driver_stamps_beats_an_earlier_one_that_a_node_stamped_after_a_jump()
    {
        await using var cluster = await StartFilledAsync(new() { InMemory = true });
        cluster.Clock.Advance(TimeSpan.FromDays(1));
        await cluster.ExecuteAsync("UPDATE shop.cart SET v = 'milk' WHERE id = 1", Cancel);

        var stamp = DateTimeOffset.UtcNow.AddMinutes(1).ToUnixTimeMilliseconds() * 1000;
        await cluster.ExecuteAsync($"UPDATE shop.cart USING TIMESTAMP {stamp} SET v = 'coffee' WHERE id = 1", Cancel);

        Assert.Equal("coffee", await ReadAsync(cluster.Nodes[0], ConsistencyLevel.Quorum));
    }

    [Fact]
    public async Task The_clock_cannot_move_back_or_beyond_the_protocols_range()
    {
        await using var cluster = await CoterieCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true }, Cancel);
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Clock.Advance(TimeSpan.FromSeconds(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Clock.Advance(TimeSpan.MaxValue));
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Clock.SetUtcNow(DateTimeOffset.UnixEpoch));
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Clock.SetUtcNow(new DateTimeOffset(2040, 1, 1, 0, 0, 0, TimeSpan.Zero)));
    }
}
