using Coterie.Model.Consistency;
using Coterie.Model.Time;

namespace Coterie.Cluster.Health;

/// <summary>
/// Decides whether this node is sick, by comparing it with its peers. A common cause, such as overload, makes none of the nodes
/// sick, because no other node would do their work better. Each other machine counts as one peer. Pure.
/// </summary>
/// <param name="slowAfter">The delay from which a disk is too slow to serve clients.</param>
internal sealed class Diagnosis(TimeSpan slowAfter)
{
    /// <summary>How many times slower than those of its peers a sick node's disk or process is.</summary>
    private const int SlowerBy = 4;

    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long this node's bad links are still blamed on another node after the peers' reports last explained them. The delay is needed
    /// because a faulty node's links fail and recover one by one.
    /// </summary>
    private static readonly TimeSpan Attribution = TimeSpan.FromSeconds(3);

    // The main symptoms. Each onset is long enough for the peers to notice the same symptom in themselves, and to report it.
    private readonly Symptom _wrongClock = new(onset: TimeSpan.FromMilliseconds(950));
    private readonly Symptom _slowDisk = new(onset: TimeSpan.FromMilliseconds(950));
    private readonly Symptom _badNetwork = new(onset: TimeSpan.FromMilliseconds(1_200));

    // A disk that takes over half of slowAfter. That adds up to seconds in a request that waits for the disk many times, so other nodes
    // should lead. A disk that is merely busy also takes that long at times, so this symptom never makes the node refuse clients. Its onset
    // must be longer than the two seconds between an idle node's syncs.
    private readonly Symptom _laggingDisk = new(onset: TimeSpan.FromMilliseconds(2_450));

    // Pauses of the process that are too short to stall a link, as under a CPU quota. They add up like the delays of a lagging disk, and
    // likewise never make the node refuse clients.
    private readonly Symptom _starvation = new(onset: TimeSpan.FromMilliseconds(3_950));

    // Timers that fire late. Long pauses of the process also stall its links, and this symptom shows that the network is not the cause.
    private readonly Symptom _lateTimers = new(onset: TimeSpan.FromMilliseconds(450));

    // No link to any peer is good. As a symptom, this outlasts the moments in which a lossy link looks good, so that they do not
    // interrupt the refusal of clients.
    private readonly Symptom _noGoodLink = new(onset: TimeSpan.Zero);

    private readonly RefusalConsent _consent = new();

    // The number of bad links that the peers' reports last explained, and when.
    private (int Links, TimeSpan At) _explained;
    private TimeSpan _timerDelay;

    public HealthReport Report { get; private set; }

    /// <summary>
    /// Whether this node refuses client requests. It does so if it cannot answer in time, while a healthy majority that includes a
    /// node in the same data centre can.
    /// </summary>
    public bool RefusesClients { get; private set; }

    /// <summary>
    /// Updates <see cref="Report"/> and <see cref="RefusesClients"/> from the latest measurements and the peers' reports.
    /// </summary>
    /// <param name="watchesAll">Whether all nodes watch the same members, so that their numbers of bad links can be compared.</param>
    public void Update(TimeSpan now, bool isClockWrong, DiskDelay disk, TimerSample timer, IReadOnlyList<PeerSigns> peers, bool watchesAll)
    {
        List<HealthReport> reports = [.. peers.Select(static peer => peer.Report).OfType<HealthReport>()];
        var fasterDisks = reports.Count(report => report.DiskDelay * SlowerBy < disk.Sustained);
        var isSlowerThanMost = fasterDisks > reports.Count / 2;
        var isDiskSlowNow = isSlowerThanMost && disk.Sustained > slowAfter;
        var hasSlowDisk = _slowDisk.Update(now, isDiskSlowNow);
        var hasLaggingDisk = _laggingDisk.Update(now, isSlowerThanMost && disk.Sustained > slowAfter / 2);

        // The moving average caps each sample, so that one long pause does not count as starvation.
        _timerDelay += (TimeSpan.FromTicks(Math.Clamp(timer.Delay.Ticks, 0, slowAfter.Ticks / 2)) - _timerDelay) / 4;
        var fasterProcesses = reports.Count(report => report.TimerDelay * SlowerBy < _timerDelay);
        var areTimersLate = !timer.IsBusy && _timerDelay > slowAfter / 10;
        var isStarved = _starvation.Update(now, areTimersLate && fasterProcesses > reports.Count / 2);
        var pausesExplainLinks = _lateTimers.Update(now, areTimersLate) && peers.All(static peer => peer.Link != LinkState.Cut);

        var badLinks = peers.Count(static peer => peer.Link != LinkState.Good);
        var hasBadLinks = _badNetwork.Update(now, HasWorstLinks(now, badLinks, peers) && (watchesAll || badLinks > peers.Count / 2));
        var hasNoGoodLink = _noGoodLink.Update(now, badLinks == peers.Count);

        var sickness = (_wrongClock.Update(now, isClockWrong) ? Sickness.WrongClock : Sickness.None)
            | (hasSlowDisk || hasLaggingDisk ? Sickness.SlowDisk : Sickness.None)
            | (hasBadLinks && !pausesExplainLinks ? Sickness.BadNetwork : Sickness.None)
            | (isStarved || (hasBadLinks && pausesExplainLinks) ? Sickness.Starved : Sickness.None);

        // Announce a possible refusal of clients at the first sign of a symptom, so that the peers have consented by the time the symptom
        // has lasted long enough to count.
        var mayRefuse = isDiskSlowNow || hasSlowDisk || hasNoGoodLink;
        var hasConsent = _consent.Update(now, mayRefuse, [.. peers.Where(static peer => peer.ServesClients)]);
        Report = new HealthReport(sickness, disk.Peak, badLinks, _timerDelay) { MayRefuse = mayRefuse };

        // Refuse clients only if they have an alternative: another node in this data centre that reaches a majority.
        var majority = ReplicaCounts.Majority(peers.Count + 1);
        var able = peers.Where(peer => peer.Report is { } report
            && !report.Sickness.HasFlag(Sickness.SlowDisk) && peers.Count + 1 - report.BadLinks >= majority);
        var isUnable = (hasSlowDisk && able.Count() >= majority) || (hasBadLinks && hasNoGoodLink);
        RefusesClients = isUnable && hasConsent && able.Any(static peer => peer is { IsLocal: true, ServesClients: true });
    }

    /// <summary>
    /// Whether this node has more bad links than some peer, and no peer has more. Comparing the numbers excludes a dead member, which costs
    /// every node one link. If a single link is bad, this is true at both of its ends, since neither can tell which is the cause.
    /// </summary>
    private bool HasWorstLinks(TimeSpan now, int badLinks, IReadOnlyList<PeerSigns> peers)
    {
        // A report that came over a bad link may be too old to count that link.
        List<int> others =
        [
            .. from peer in peers
            where peer.Report is not null
            select Math.Max(peer.Report!.Value.BadLinks, peer.Link == LinkState.Good ? 0 : 1),
        ];
        if (badLinks == 0 || others.Count == 0)
        {
            return false;
        }

        if (others.Max() > badLinks || others.Min() == badLinks)
        {
            _explained = (badLinks, now);
        }

        return badLinks > _explained.Links || now - _explained.At > Attribution;
    }

    /// <summary>
    /// A debounced condition. It counts once it has been present for the onset time, and stops counting once it has
    /// been absent for the recovery time.
    /// </summary>
    private sealed class Symptom(TimeSpan onset)
    {
        private bool _counts;
        private TimeSpan? _differsSince;

        public bool Update(TimeSpan now, bool isPresent)
        {
            _differsSince = isPresent == _counts ? null : _differsSince ?? now;
            if (now - _differsSince >= (isPresent ? onset : Recovery))
            {
                (_counts, _differsSince) = (isPresent, null);
            }

            return _counts;
        }
    }
}
