using Coterie.Cluster.Health;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Tests.Health;

public sealed class NodeHealthTests : ILogger
{
    private static readonly PeerSigns Dead = new(LinkState.Cut, null, IsLocal: true);

    private readonly List<string> _log = [];
    private readonly NodeHealth _health;
    private TimeSpan _now;
    private TimeSpan _disk;
    private TimeSpan _clockError;
    private TimeSpan _timerDelay;
    private bool _isBusy;

    public NodeHealthTests() => _health = new NodeHealth(TimeSpan.FromMilliseconds(200), () => new(_disk, _disk), this);

    private (Sickness Sickness, bool Refuses) Verdict => (_health.Sickness, _health.RefusalCause is not null);

    [Theory]
    [InlineData(3_000, 5, 5, true)]
    [InlineData(150, 1, 1, false)]
    [InlineData(3_000, 2_000, 3_000, false)]
    [InlineData(3_000, 5, 3_000, false)]
    public void A_disk_is_sick_if_it_is_slow_and_much_slower_than_most(int own, int second, int third, bool isSick)
    {
        _disk = TimeSpan.FromMilliseconds(own);
        Run(seconds: 2, Peer(disk: second), Peer(disk: third));
        Assert.Equal((isSick ? Sickness.SlowDisk : Sickness.None, isSick), Verdict);
    }

    [Theory]
    [InlineData(101, 5, true)]
    [InlineData(200, 5, true)]
    [InlineData(100, 5, false)]
    [InlineData(150, 40, false)]
    public void A_disk_that_stays_over_half_the_threshold_is_sick_but_refuses_no_client(int own, int others, bool isSick)
    {
        _disk = TimeSpan.FromMilliseconds(own);
        Run(seconds: 3, Peer(disk: others), Peer(disk: others));
        Assert.Equal((isSick ? Sickness.SlowDisk : Sickness.None, false), Verdict);
    }

    [Fact]
    public void A_busy_disk_that_is_often_over_half_the_threshold_is_never_sick()
    {
        for (var second = 0; second < 30; second++)
        {
            _disk = TimeSpan.FromMilliseconds(second % 3 == 0 ? 20 : 190);
            Run(seconds: 1, Peer(), Peer());
        }

        Assert.Empty(_log);
    }

    [Fact]
    public void A_short_symptom_does_not_count_and_a_short_relief_does_not_either()
    {
        foreach (var (disk, seconds, isSick) in new[] { (1, 1, false), (0, 1, false), (1, 1, false), (1, 1, true), (0, 1, true), (0, 2, false) })
        {
            _disk = TimeSpan.FromSeconds(disk);
            Run(seconds, Peer(), Peer());
            Assert.Equal(isSick, _health.Sickness == Sickness.SlowDisk);
        }
    }

    [Fact]
    public void A_sick_node_keeps_serving_if_its_clients_have_no_better_node()
    {
        _disk = TimeSpan.FromSeconds(3);
        Run(seconds: 2, Peer(badLinks: 1), Dead);
        Assert.Equal((Sickness.SlowDisk, false), Verdict);
        Run(seconds: 2, Peer() with { IsLocal = false }, Peer() with { IsLocal = false });
        Assert.Equal((Sickness.SlowDisk, false), Verdict);
    }

    [Fact]
    public void Bad_links_make_sick_only_the_node_that_has_the_most()
    {
        Run(seconds: 3, Peer(badLinks: 1), Dead);
        Assert.Equal((Sickness.None, false), Verdict);
        Run(seconds: 3, Dead, Dead);
        Assert.Equal((Sickness.None, false), Verdict);
        Run(seconds: 3, Stalling(badLinks: 2), Stalling(badLinks: 2));
        Assert.Equal((Sickness.None, false), Verdict);
        Run(seconds: 3, Peer(), Stalling(badLinks: 2));
        Assert.Equal((Sickness.None, false), Verdict);

        // The link stays attributed to the other node for three seconds.
        Run(seconds: 3, Peer(), Dead);
        Assert.Equal((Sickness.None, false), Verdict);
        Run(seconds: 3, Peer(), Dead);
        Assert.Equal((Sickness.BadNetwork, false), Verdict);
        Run(seconds: 3, Stalling(badLinks: 1), Stalling(badLinks: 1));
        Assert.Equal((Sickness.BadNetwork, true), Verdict);
        Run(seconds: 3, Stalling(badLinks: 1), Dead);
        Assert.Equal((Sickness.BadNetwork, true), Verdict);
    }

    [Fact]
    public void A_lossy_link_that_briefly_looks_good_does_not_end_the_refusal()
    {
        Run(seconds: 3, Stalling(badLinks: 1), Stalling(badLinks: 1));
        Run(seconds: 1, Peer(), Stalling(badLinks: 1));
        Assert.Equal((Sickness.BadNetwork, true), Verdict);
        Run(seconds: 2, Peer(), Stalling(badLinks: 1));
        Assert.Equal((Sickness.BadNetwork, false), Verdict);
    }

    [Fact]
    public void A_node_does_not_refuse_clients_on_reports_from_before_its_announcement()
    {
        var outdated = Stalling(badLinks: 1) with { ReportAge = TimeSpan.FromSeconds(4) };
        Run(seconds: 3, outdated, outdated);
        Assert.Equal((Sickness.BadNetwork, false), Verdict);
        Assert.True(_health.Report.MayRefuse);
    }

    [Fact]
    public void A_node_does_not_refuse_clients_if_a_peer_may_refuse_too()
    {
        var peer = Stalling(badLinks: 1);
        Run(seconds: 3, peer, peer with { Report = peer.Report!.Value with { MayRefuse = true } });
        Assert.Equal((Sickness.BadNetwork, false), Verdict);
    }

    [Fact]
    public void Joining_nodes_do_not_let_most_serving_nodes_refuse_clients()
    {
        var (slow, joining) = (Peer(disk: 3_000), Peer() with { ServesClients = false });
        _disk = TimeSpan.FromSeconds(3);
        Run(seconds: 3, Peer(), slow with { Report = slow.Report!.Value with { MayRefuse = true } }, joining, joining);
        Assert.Equal((Sickness.SlowDisk, false), Verdict);
    }

    [Theory]
    [InlineData(40, 1, true)]
    [InlineData(16, 1, false)]
    [InlineData(60, 20, false)]
    [InlineData(900, 100, false)]
    public void A_node_whose_timers_stay_much_later_than_most_is_sick_but_refuses_no_client(int own, int others, bool isSick)
    {
        _timerDelay = TimeSpan.FromMilliseconds(own);
        Run(seconds: 6, Peer(timers: others), Peer(timers: others));
        Assert.Equal((isSick ? Sickness.Starved : Sickness.None, false), Verdict);
    }

    /// <summary>
    /// If a busy node did not report the delay, an idle node that shares its CPU quota would count as the only starved one.
    /// </summary>
    [Fact]
    public void A_busy_node_is_not_sick_for_late_timers_but_reports_their_delay()
    {
        (_timerDelay, _isBusy) = (TimeSpan.FromMilliseconds(60), true);
        Run(seconds: 10, Peer(), Peer());
        Assert.Empty(_log);
        Assert.InRange(_health.Report.TimerDelay.TotalMilliseconds, 59, 60);
    }

    [Fact]
    public void Occasional_long_pauses_are_not_starvation()
    {
        for (var second = 0; second < 30; second++)
        {
            _timerDelay = TimeSpan.FromSeconds(second % 4 == 0 ? 5 : 0);
            Run(seconds: 1, Peer(), Peer());
        }

        Assert.Empty(_log);
    }

    [Fact]
    public void An_old_report_from_the_far_end_of_a_bad_link_does_not_make_this_node_sick()
    {
        Run(seconds: 10, Peer(badLinks: 1), Stalling(badLinks: 0));
        Assert.Equal((Sickness.None, false), Verdict);
    }

    [Fact]
    public void A_wrong_clock_is_logged_once_when_it_begins_and_once_when_it_ends()
    {
        _clockError = TimeSpan.FromSeconds(-3);
        Run(seconds: 2, Peer(), Peer());
        Assert.Equal((Sickness.WrongClock, false), Verdict);
        _clockError = TimeSpan.FromMilliseconds(20);
        Run(seconds: 3, Peer(), Peer());
        Assert.Collection(
            _log,
            static line => Assert.Contains("3.0 s behind", line, StringComparison.Ordinal),
            static line => Assert.Contains("no longer has a wrong clock", line, StringComparison.Ordinal));
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Add(formatter(state, exception));

    private static PeerSigns Peer(int disk = 1, int badLinks = 0, int timers = 1) => new(
        LinkState.Good,
        new HealthReport(Sickness.None, TimeSpan.FromMilliseconds(disk), badLinks, TimeSpan.FromMilliseconds(timers)),
        IsLocal: true);

    private static PeerSigns Stalling(int badLinks) => Peer(badLinks: badLinks) with { Link = LinkState.Stalling };

    private void Run(int seconds, params PeerSigns[] peers)
    {
        for (var beat = 0; beat < 2 * seconds; beat++)
        {
            _health.Update(_now += TimeSpan.FromMilliseconds(500), _clockError, new(_timerDelay, _isBusy), peers, watchesAll: true);
        }
    }
}
