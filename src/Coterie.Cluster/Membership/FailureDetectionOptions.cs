using Coterie.Model.Time;

namespace Coterie.Cluster.Membership;

/// <summary>Settings of failure detection.</summary>
public sealed record FailureDetectionOptions
{
    /// <summary>The interval between heartbeats to one peer, aligned with other timers (<see cref="CommonBeat"/>).</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>A heartbeat is abandoned after this time. The timeout itself does not affect suspicion.</summary>
    public TimeSpan HeartbeatTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How often each peer's suspicion level (phi) is evaluated.</summary>
    public TimeSpan CheckInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Suspicion above which a peer is convicted. 8: one false conviction in 10^8 intervals, if intervals were normally distributed.</summary>
    public double PhiThreshold { get; init; } = 8;

    /// <summary>
    /// The lower bound on the deviation of heartbeat intervals. With the defaults, about 2.6 s of silence convicts a peer, and 1.5 s (a GC
    /// pause, a busy machine) does not, however regular its heartbeats were.
    /// </summary>
    public TimeSpan DeviationMin { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>Caps the recorded intervals, so that one long outage does not make the detector lenient for hours afterwards.</summary>
    public TimeSpan RememberedIntervalMax { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The delay from which a disk or a link counts as slow; by default, a tenth of the write timeout.</summary>
    public TimeSpan? SlowAfter { get; init; }

    /// <summary>A node follows its own wall clock while that is this close to the majority's time.</summary>
    public TimeSpan ClockTolerance { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Heartbeats answered in a row before a convicted peer counts as alive again.</summary>
    public int AnswersToRevive { get; init; } = 2;

    /// <summary>After this long without a reply, connections to the peer are closed and reopened, since they may be half open.</summary>
    public TimeSpan AbortAfter { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A pause of this node (stopped or starved) that is longer than this does not count against its peers.</summary>
    public TimeSpan OwnPauseMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// In a large cluster, this node probes a member directly if gossip reports no reply from it for this long. Gossip reaches all of a
    /// thousand members in about four seconds.
    /// </summary>
    public TimeSpan HearsayMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>When others report a member as silent, how long it is assumed to have been silent already. It then has a second to reply.</summary>
    public TimeSpan SilenceShared { get; init; } = TimeSpan.FromMilliseconds(1_600);

    /// <summary>The minimum time for which a live but suspected member is probed directly.</summary>
    public TimeSpan AskFor { get; init; } = TimeSpan.FromSeconds(5);
}
