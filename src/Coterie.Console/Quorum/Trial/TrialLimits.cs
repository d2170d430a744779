namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Limits on the load that a quorum trial puts on the cluster.</summary>
internal static class TrialLimits
{
    public const int TrialsUsual = 1_000;
    public const int TrialsMax = 5_000;

    /// <summary>The number of write-read pairs while a node is cut off. It is small, so that the cut is short.</summary>
    public const int TrialsWithCut = 10;

    /// <summary>The number of write-read pairs at ALL that measure the delays.</summary>
    public const int Measurements = 400;

    /// <summary>The number of uncounted write-read pairs that warm up connections, plans and caches.</summary>
    public const int WarmUp = 40;

    /// <summary>The minimum number of successful pairs for a valid delay model.</summary>
    public const int MeasurementsLeast = 50;

    /// <summary>The number of steps that run concurrently. It is small, so that queueing between steps does not distort the measured latencies.</summary>
    public const int Lanes = 2;

    /// <summary>The maximum rate of write-read pairs.</summary>
    public const int TrialsPerSecond = 200;

    /// <summary>After this many consecutive failures, the trial gives up.</summary>
    public const int FailuresInARowMax = 20;

    /// <summary>The maximum number of coordinators in each data centre.</summary>
    public const int CoordinatorsMax = 6;

    /// <summary>The longest wait between a write and its read.</summary>
    public const double WaitMillisecondsMax = 500;

    public static TimeSpan MeasuringMax { get; } = TimeSpan.FromSeconds(15);

    public static TimeSpan TryingMax { get; } = TimeSpan.FromSeconds(60);

    /// <summary>The timeout of one request. A node that exceeds it is not used again.</summary>
    public static TimeSpan AnswerTimeout { get; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the console waits at shutdown for the keyspace to be dropped.</summary>
    public static TimeSpan LeavingTimeout { get; } = TimeSpan.FromSeconds(3);

    /// <summary>The age at which a keyspace that a trial failed to drop is dropped by a later trial.</summary>
    public static TimeSpan LeftoverAge { get; } = TimeSpan.FromMinutes(10);
}
