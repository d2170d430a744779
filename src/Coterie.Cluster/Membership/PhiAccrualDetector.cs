namespace Coterie.Cluster.Membership;

/// <summary>
/// The phi accrual failure detector for one peer (Hayashibara, Défago, Yared and Katayama, "The φ accrual failure detector", 2004). Phi is
/// −log10 of the probability, given past intervals, that a heartbeat arrives even later than now. It reads no clock: the caller passes the
/// time since any fixed moment.
/// </summary>
/// <remarks>
/// Intervals are assumed to be normally distributed. The tail uses the logistic approximation of Bowling et al. (2009), in log form to
/// avoid underflow. Unlike in the paper, the deviation has a lower bound (a very regular network would make the detector oversensitive),
/// and the expected interval is used until real ones are known. Invariant: the sums cover exactly the intervals in the window (whole
/// milliseconds, so they are exact).
/// </remarks>
internal sealed class PhiAccrualDetector(FailureDetectionOptions options)
{
    private const int WindowIntervals = 100;

    // Allocated lazily: in a large cluster, most members never have an interval recorded.
    private int[]? _intervals;
    private int _count;
    private int _next;
    private long _sum;
    private long _sumOfSquares;
    private TimeSpan? _last;

    /// <summary>Whether the peer has ever been seen. Until then, phi is 0.</summary>
    public bool HasHeard => _last is not null;

    public void Heartbeat(TimeSpan now)
    {
        if (_last is { } last)
        {
            var interval = now - last < options.RememberedIntervalMax ? now - last : options.RememberedIntervalMax;
            Remember((int)Math.Max(0, interval.TotalMilliseconds));
        }

        _last = now;
    }

    /// <summary>Counts silence from the time at which other nodes had a reply, and discards the recorded intervals as outdated.</summary>
    public void ResetTo(TimeSpan heard)
    {
        _last = heard;
        (_count, _next, _sum, _sumOfSquares) = (0, 0, 0, 0);
    }

    /// <summary>Discounts a pause of this node, so that it does not count as the peer's silence.</summary>
    public void DiscountPause(TimeSpan pause)
    {
        if (_last is { } last)
        {
            _last = last + pause;
        }
    }

    public TimeSpan Silence(TimeSpan now) => _last is { } last && now > last ? now - last : TimeSpan.Zero;

    /// <summary>The suspicion level: 0 is none, and each increase by 1 makes the silence ten times less likely to be chance.</summary>
    public double Phi(TimeSpan now)
    {
        if (_last is null)
        {
            return 0;
        }

        // The expected interval counts as one sample, so that the first few heartbeats do not dominate.
        var expected = options.HeartbeatInterval.TotalMilliseconds;
        var count = _count + 1;
        var mean = (_sum + expected) / count;
        var variance = ((_sumOfSquares + (expected * expected)) / count) - (mean * mean);
        var deviation = Math.Max(Math.Sqrt(Math.Max(0, variance)), options.DeviationMin.TotalMilliseconds);
        var z = (Silence(now).TotalMilliseconds - mean) / deviation;
        var exponent = z * (1.5976 + (0.070566 * z * z));
        return SoftPlus(exponent) / Math.Log(10);
    }

    /// <summary>Computes ln(1 + e^x) without overflow. This is −ln p, where p = 1 / (1 + e^x) is the probability of an even later heartbeat.</summary>
    private static double SoftPlus(double x) => x > 30 ? x : Math.Log(1 + Math.Exp(x));

    private void Remember(int interval)
    {
        _intervals ??= new int[WindowIntervals];
        if (_count == WindowIntervals)
        {
            var oldest = _intervals[_next];
            _sum -= oldest;
            _sumOfSquares -= (long)oldest * oldest;
        }
        else
        {
            _count++;
        }

        _intervals[_next] = interval;
        _next = (_next + 1) % WindowIntervals;
        _sum += interval;
        _sumOfSquares += (long)interval * interval;
    }
}
