using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Cluster.Clocks;

/// <summary>
/// A node's only source of time, which no single wall clock can move. The agreed time advances with the monotonic clock, and jumps only
/// if a majority of the wall clocks is ahead of it, or a majority behind. See docs/decisions/0035-sick-nodes.md.
/// </summary>
/// <param name="machine">The machine's own clocks and timers.</param>
/// <param name="tolerance">While the machine's wall clock is this close to the agreed time it is used instead, being more precise.</param>
/// <param name="skewMax">How close another node's time must be to confirm this one's; null for no limit.</param>
public sealed class ClusterClock(TimeProvider machine, TimeSpan tolerance, TimeSpan? skewMax) : TimeProvider
{
    private const long None = long.MinValue;
    private const long SampleAgeMax = 5 * TimeSpan.MicrosecondsPerSecond;

    /// <summary>
    /// The fewest machines that confirm the time without being a majority. Two could not outvote a wrong clock.
    /// </summary>
    private const int ConfirmingMin = 3;

    /// <summary>The largest plausible clock reading: one year before the end of the calendar. Larger readings are ignored.</summary>
    private static readonly long ReadingMax = DateTimeOffset.MaxValue.AddYears(-1).Microseconds();

    private readonly long _start = machine.GetTimestamp();
    private readonly long _tolerance = tolerance.Ticks / TimeSpan.TicksPerMicrosecond;
    private readonly long _skewMax = (skewMax ?? TimeSpan.MaxValue).Ticks / TimeSpan.TicksPerMicrosecond;
    private readonly TrackedLock _lock = new();

    // The latest reading from each other machine. The nodes on a machine share one clock, so each machine has one vote.
    private readonly Dictionary<NodeId, ClockSample> _samples = [];

    // The other machines whose clocks count, with their data centres; null until this node is a member.
    private Dictionary<NodeId, string>? _peers;
    private Dictionary<NodeId, NodeId> _machineOf = [];
    private string _datacenter = "";

    // The agreed time minus the monotonic clock. It is None before the first confirmation and in a cluster of one machine, and the
    // wall clock is then used instead.
    private long _agreed = None;

    // _wall is the wall clock's offset at the last update. _steppedAt is the monotonic time at which the wall clock jumped ahead, or None
    // if there is no jump that the peers have yet to confirm or refute.
    private long _wall;
    private long _steppedAt = None;
    private volatile bool _isConfirmed;
    private volatile bool _isConfirmedInReach;

    /// <summary>Whether a majority of the members has lately had the same time as this node.</summary>
    public bool IsConfirmed => _isConfirmed;

    /// <summary>
    /// Whether the reachable nodes confirm this node's time. That is so if <see cref="IsConfirmed"/> is true, or if at least
    /// three machines have this time and they are a majority in each data centre that answers. So it can also be true in a region
    /// that is cut off from the others.
    /// </summary>
    public bool IsConfirmedInReach => _isConfirmedInReach;

    /// <summary>Whether other machines have confirmed this node's time since it started. Until then it follows its wall clock.</summary>
    public bool WasConfirmed => Volatile.Read(ref _agreed) != None;

    /// <summary>How far the machine's wall clock is ahead of the median of the members' times; negative if it is behind.</summary>
    public TimeSpan WallClockError { get; private set; }

    /// <summary>
    /// Whether the wall clock has just jumped ahead, and it is not known yet whether the new time is correct. Such a jump is correct after
    /// the machine was suspended, because the monotonic clock stands still during a suspension.
    /// </summary>
    public bool IsInDoubt => WasConfirmed && (Volatile.Read(ref _steppedAt) != None || HasLeapt(machine.Microseconds() - Monotonic));

    public override long TimestampFrequency => machine.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => machine.LocalTimeZone;

    internal static TimeSpan DoubtMax => TimeSpan.FromSeconds(1);

    private long Monotonic => machine.GetElapsedTime(_start).Ticks / TimeSpan.TicksPerMicrosecond;

    public override DateTimeOffset GetUtcNow()
    {
        var wall = machine.GetUtcNow();
        var offset = Volatile.Read(ref _agreed);
        if (offset == None)
        {
            return wall;
        }

        var agreed = Monotonic + offset;
        return Math.Abs(wall.Microseconds() - agreed) <= _tolerance ? wall : DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(agreed);
    }

    public override long GetTimestamp() => machine.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        machine.CreateTimer(callback, state, dueTime, period);

    internal ClockReading Read() => new(this.Microseconds(), machine.Microseconds(), WasConfirmed);

    /// <summary>Sets this node's data centre, and the members on other machines whose clocks count.</summary>
    internal void Follow(string datacenter, IReadOnlyList<NodeInfo> peers)
    {
        using (_lock.Enter())
        {
            _datacenter = datacenter;
            _machineOf = peers.ToDictionary(static peer => peer.Id, static peer => peer.Machine);
            _peers = peers.DistinctBy(static peer => peer.Machine).ToDictionary(
                static peer => peer.Machine, static peer => peer.Datacenter);
        }

        Update();
    }

    /// <summary>Takes a peer's reading from the reply to a heartbeat or handshake.</summary>
    /// <param name="askedAt">A timestamp from before the request was sent.</param>
    internal void Record(NodeId peer, in ClockReading reading, long askedAt)
    {
        if (reading.Time < 0 || reading.Time > ReadingMax || reading.WallClock < -ReadingMax || reading.WallClock > ReadingMax)
        {
            return;
        }

        using (_lock.Enter())
        {
            var (asked, now) = (machine.GetElapsedTime(_start, askedAt).Ticks / TimeSpan.TicksPerMicrosecond, Monotonic);
            if (_machineOf.TryGetValue(peer, out var itsMachine))
            {
                _samples[itsMachine] = new ClockSample(reading, Math.Min(asked, now), now);
            }
        }

        Update();
    }

    /// <summary>Compares the agreed time with the machine's wall clock and the recent samples.</summary>
    internal void Update()
    {
        using (_lock.Enter())
        {
            var own = SampleOwn();
            if (_peers is not { Count: > 0 })
            {
                Volatile.Write(ref _agreed, None);
                (_isConfirmed, _isConfirmedInReach, WallClockError) = (_peers is not null, _peers is not null, TimeSpan.Zero);
                return;
            }

            if (WasConfirmed && HasLeapt(own.WallOffsetMin))
            {
                // Discard the samples from before the jump, because they cannot show whether the new time is correct.
                _samples.Clear();
                Volatile.Write(ref _steppedAt, own.AnsweredAt);
            }

            Volatile.Write(ref _wall, own.WallOffsetMax);
            foreach (var (peer, sample) in _samples)
            {
                if (own.AnsweredAt - sample.AnsweredAt > SampleAgeMax || !_peers.ContainsKey(peer))
                {
                    _samples.Remove(peer);
                }
            }

            Agree(own, ReplicaCounts.Majority(_peers.Count + 1));
            WallClockError = ErrorOf(SampleOwn());
        }
    }

    private bool HasLeapt(long wallOffset) => wallOffset - Volatile.Read(ref _wall) > _tolerance;

    private ClockSample SampleOwn()
    {
        var before = Monotonic;
        return new ClockSample(Read(), before, Monotonic);
    }

    private void Agree(ClockSample own, int majority)
    {
        var continued = WasConfirmed ? _agreed : ConfirmedByPeers(own.WallOffsetMin);
        var offset = continued ?? own.WallOffsetMin;
        var isDecided = false;
        if (_samples.Count + 1 >= majority)
        {
            // Clamp the time between two bounds: a majority of the wall clocks is at or after "earliest", and a
            // majority is at or before "latest".
            var all = _samples.Values.Append(own);
            var earliest = all.Select(static sample => sample.WallOffsetMin).OrderDescending().ElementAt(majority - 1);
            var latest = all.Select(static sample => sample.WallOffsetMax).Order().ElementAt(majority - 1);
            offset = Math.Clamp(offset, earliest, latest);
            isDecided = latest - earliest <= _tolerance;
        }

        // Adopt the offset if it continues a confirmed time. Otherwise a majority must have the same time. If the wall clocks differ, all
        // machines must also have answered, because any of the clocks may be the wrong one.
        var alike = 1 + _samples.Values.Count(sample => IsAlike(sample, offset));
        if (continued is not null || (alike >= majority && (isDecided || _samples.Count == _peers!.Count)))
        {
            Volatile.Write(ref _agreed, offset);
        }

        _isConfirmed = WasConfirmed && alike >= majority;
        _isConfirmedInReach = _isConfirmed || (alike >= ConfirmingMin && HasMajorityInEachDatacenter(offset));
        if (isDecided || _steppedAt < own.AnsweredAt - (long)DoubtMax.TotalMicroseconds)
        {
            Volatile.Write(ref _steppedAt, None);
        }
    }

    private bool IsAlike(ClockSample sample, long offset) => Math.Abs(sample.TimeOffsetNearest(offset) - offset) <= _skewMax;

    /// <summary>Whether most machines of each data centre that answers have this time.</summary>
    private bool HasMajorityInEachDatacenter(long offset)
    {
        var members = _peers!.Values.Append(_datacenter).CountBy(static datacenter => datacenter).ToDictionary();
        return _samples.Select(sample => (Datacenter: _peers[sample.Key], IsAlike: IsAlike(sample.Value, offset)))
            .Append((Datacenter: _datacenter, IsAlike: true))
            .GroupBy(static vote => vote.Datacenter)
            .All(votes => votes.Count(static vote => vote.IsAlike) >= ReplicaCounts.Majority(members[votes.Key]));
    }

    /// <summary>Returns the time offset of a peer whose time has been confirmed before; null if there is no such peer.</summary>
    private long? ConfirmedByPeers(long wallOffset) =>
        _samples.Values.Where(static sample => sample.Reading.WasConfirmed).Min(sample => (long?)sample.TimeOffsetNearest(wallOffset));

    private TimeSpan ErrorOf(ClockSample own)
    {
        var wall = own.WallOffsetMin;
        long[] errors = [.. _samples.Values.Append(own).Select(sample => wall - sample.TimeOffsetNearest(wall)).Order()];
        return TimeSpan.FromMicroseconds((errors[(errors.Length - 1) / 2] + errors[errors.Length / 2]) / 2);
    }
}
