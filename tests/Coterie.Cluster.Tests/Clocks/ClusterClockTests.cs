using System.Net;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Tests.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Time;

namespace Coterie.Cluster.Tests.Clocks;

/// <summary>
/// Tests how a node derives the cluster's time from its peers' clocks. All times are offsets from the true time, in seconds.
/// </summary>
public sealed class ClusterClockTests
{
    private const int Month = 30 * 86_400;

    private readonly Machine _machine = new();
    private readonly ClusterClock _clock;

    public ClusterClockTests() => _clock = new ClusterClock(_machine, TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(10));

    private double Time => (_clock.GetUtcNow() - _machine.True).TotalSeconds;

    [Theory]
    [InlineData(2, 1)]
    [InlineData(2, Month)]
    [InlineData(2, -Month)]
    [InlineData(1, Month)]
    [InlineData(3, -Month)]
    public void A_step_of_the_own_wall_clock_does_not_move_the_time_even_before_the_next_heartbeat(int peers, int step)
    {
        Join(new int[peers]);
        _machine.Error = step;
        Assert.Equal(0, Time);
        _clock.Update();
        Hear(new int[peers]);
        Assert.Equal((0, true, step), (Time, _clock.IsConfirmed, _clock.WallClockError.TotalSeconds));
    }

    [Theory]
    [InlineData(new[] { Month })]
    [InlineData(new[] { Month, 0 })]
    [InlineData(new[] { 0, -Month })]
    [InlineData(new[] { Month, Month, 0, 0 })]
    public void A_minority_of_wrong_peers_does_not_move_the_time(int[] wallClocks)
    {
        Join(new int[wallClocks.Length]);
        Hear(wallClocks);
        Assert.Equal((0, true, TimeSpan.Zero), (Time, _clock.IsConfirmed, _clock.WallClockError));
    }

    [Fact]
    public void A_wall_clock_that_creeps_away_while_the_node_is_cut_off_does_not_take_the_time_along()
    {
        Join(0, 0);
        for (var i = 0; i < 100; i++)
        {
            _machine.True += TimeSpan.FromSeconds(1);
            _machine.Error += 0.25;
            _clock.Update();
        }

        Assert.Equal((0, DateTimeOffset.UnixEpoch), (Time, _clock.GetConfirmedNow()));
    }

    [Theory]
    [InlineData(Month)]
    [InlineData(-Month)]
    public void The_time_follows_a_majority_of_wall_clocks_that_jump_together(int step)
    {
        Join(0, 0);
        _machine.Error = step;
        _clock.Update();
        Assert.Equal(step > 0, _clock.IsInDoubt);
        Hear(step);
        Assert.Equal((step, false), (Time, _clock.IsInDoubt));
    }

    [Fact]
    public void Doubt_ends_after_a_second_without_peers()
    {
        Join(0, 0);
        _machine.Error = Month;
        _clock.Update();
        _machine.True += TimeSpan.FromSeconds(1.1);
        _clock.Update();
        Assert.Equal((0, false), (Time, _clock.IsInDoubt));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, Month)]
    public void A_node_that_starts_with_a_wrong_clock_takes_the_time_of_one_peer_only_if_that_was_confirmed(bool wasConfirmed, int expected)
    {
        _machine.Error = Month;
        Follow(peers: 2);
        Record(0, time: 0, wallClock: 0, wasConfirmed);
        Assert.Equal((expected, wasConfirmed), (Time, _clock.IsConfirmed));
        Record(1, time: 0, wallClock: 0, wasConfirmed);
        Assert.Equal((0, true), (Time, _clock.IsConfirmed));
    }

    [Fact]
    public void Two_of_three_nodes_that_start_minutes_apart_wait_for_the_third_clock()
    {
        _machine.Error = 480;
        Follow(peers: 2);
        Record(0, time: 0, wallClock: 0, wasConfirmed: false);
        Assert.Equal((false, false), (_clock.IsConfirmed, _clock.WasConfirmed));
        Record(1, time: 0, wallClock: 0, wasConfirmed: false);
        Assert.Equal((0, true), (Time, _clock.IsConfirmed));
    }

    [Fact]
    public void A_single_node_follows_its_wall_clock()
    {
        Assert.False(_clock.IsConfirmed);
        Join();
        _machine.Error = Month;
        Assert.Equal((Month, true, false), (Time, _clock.IsConfirmed, _clock.IsInDoubt));
    }

    [Fact]
    public void Replies_that_were_long_under_way_do_not_set_the_time_back()
    {
        Join(0, 0);
        var (askedAt, then) = (_clock.GetTimestamp(), _machine.True.Microseconds());
        _machine.True += TimeSpan.FromSeconds(4);
        _clock.Record(TestNode.IdOf(2), new ClockReading(then, then, WasConfirmed: true), askedAt);
        _clock.Record(TestNode.IdOf(3), new ClockReading(then, then, WasConfirmed: true), askedAt);
        Assert.Equal((0, TimeSpan.Zero), (Time, _clock.WallClockError));
    }

    [Fact]
    public void Readings_of_strangers_and_readings_beyond_the_calendar_are_ignored()
    {
        Follow(peers: 1);
        Record(5, Month, Month, wasConfirmed: true);
        _clock.Record(TestNode.IdOf(2), new ClockReading(long.MaxValue, long.MaxValue, WasConfirmed: true), _clock.GetTimestamp());
        Assert.Equal((0, false), (Time, _clock.IsConfirmed));
    }

    [Theory]
    [InlineData(new int[0], 0)]
    [InlineData(new[] { 3, 3 }, -3)]
    [InlineData(new[] { -3, -3 }, 3)]
    [InlineData(new[] { 0, 3 }, 0)]
    [InlineData(new[] { 0, -300 }, 0)]
    [InlineData(new[] { 3 }, -1.5)]
    [InlineData(new[] { 1, 2, 3, 300 }, -2)]
    public void The_error_of_the_wall_clock_is_measured_from_the_median(int[] others, double expected)
    {
        Join(others);
        Assert.Equal((expected, true), (_clock.WallClockError.TotalSeconds, _clock.IsConfirmed));
    }

    /// <param name="peers">A letter for each peer's data centre. This node is in a.</param>
    /// <param name="answers">For each peer: = if it has this node's time, x if it is a month off, and - if it is silent.</param>
    [Theory]
    [InlineData("aabbb", "==---", true)]
    [InlineData("aabbb", "=----", false)]
    [InlineData("aabbb", "=x---", false)]
    [InlineData("aabbb", "==xx-", false)]
    [InlineData("abbb", "=---", false)]
    [InlineData("bbb", "---", false)]
    [InlineData("aaaaaa", "==----", false)]
    [InlineData("aabbbccc", "=-==----", true)]
    [InlineData("aabbbccc", "===-----", false)]
    public void Without_a_majority_the_time_needs_three_nodes_and_most_of_each_data_centre_that_answers(
        string peers, string answers, bool expected)
    {
        _clock.Follow("a", [.. peers.Index().Select(peer => Peer(peer.Index) with { Datacenter = $"{peer.Item}" })]);
        foreach (var (peer, answer) in answers.Index().Where(peer => peer.Item != '-'))
        {
            Record(peer, answer == '=' ? 0 : Month, answer == '=' ? 0 : Month, wasConfirmed: false);
        }

        Assert.Equal((false, expected), (_clock.IsConfirmed, _clock.IsConfirmedInReach));
        _machine.True += TimeSpan.FromSeconds(6);
        _clock.Update();
        Assert.False(_clock.IsConfirmedInReach);
    }

    [Fact]
    public void The_nodes_of_one_machine_cannot_move_the_time()
    {
        _clock.Follow("a", [Peer(0), .. Enumerable.Range(1, 6).Select(peer => Peer(peer) with { Machine = Peer(1).Id })]);
        Hear(0, 0, 0, 0, 0, 0, 0);
        Hear(0, Month, Month, Month, Month, Month, Month);
        Assert.Equal((0, true), (Time, _clock.IsConfirmed));
    }

    private static NodeInfo Peer(int index)
    {
        var address = new IPEndPoint(IPAddress.Loopback, index);
        return new NodeInfo(TestNode.IdOf(index + 2), address, address, address, "a", "rack1", []);
    }

    private void Follow(int peers) => _clock.Follow("a", [.. Enumerable.Range(0, peers).Select(Peer)]);

    /// <summary>Adds peers, and records a reading from each. Each peer's time is still its own wall clock, and is unconfirmed.</summary>
    private void Join(params int[] wallClocks)
    {
        Follow(wallClocks.Length);
        foreach (var (peer, wallClock) in wallClocks.Index())
        {
            Record(peer, wallClock, wallClock, wasConfirmed: false);
        }
    }

    /// <summary>Records a reading from each peer, in which it has the given wall clock but reports the true time as confirmed.</summary>
    private void Hear(params int[] wallClocks)
    {
        foreach (var (peer, wallClock) in wallClocks.Index())
        {
            Record(peer, time: 0, wallClock, wasConfirmed: true);
        }
    }

    private void Record(int peer, int time, int wallClock, bool wasConfirmed) => _clock.Record(
        TestNode.IdOf(peer + 2),
        new ClockReading(_machine.True.AddSeconds(time).Microseconds(), _machine.True.AddSeconds(wallClock).Microseconds(), wasConfirmed),
        _clock.GetTimestamp());

    private sealed class Machine : TimeProvider
    {
        public DateTimeOffset True { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public double Error { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => True.AddSeconds(Error);

        public override long GetTimestamp() => True.Ticks;
    }
}
