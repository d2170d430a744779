using Coterie.Node;

namespace Coterie.Simulator.Runs;

/// <summary>Node options with short intervals, so that background work that normally takes an hour takes minutes.</summary>
public static class Hurried
{
    /// <summary>Runs anti-entropy every few seconds and assumes clocks agree within seconds, so tombstones are swept soon.</summary>
    public static NodeOptions Repair(NodeOptions options) => options with
    {
        Transport = options.Transport with { ClockSkewMax = TimeSpan.FromSeconds(5) },
        Repair = options.Repair with
        {
            Interval = TimeSpan.FromSeconds(5),
            RetryPause = TimeSpan.FromSeconds(1),
            PauseAfterReturn = TimeSpan.FromSeconds(2),
        },
    };

    /// <summary>Runs anti-entropy and all sweeps every few seconds. Timeouts and the assumed clock skew stay as in production.</summary>
    public static NodeOptions Sweeps(NodeOptions options) => options with
    {
        Repair = options.Repair with { Interval = TimeSpan.FromSeconds(15) },
        Groups = options.Groups with { SweepInterval = TimeSpan.FromSeconds(15) },
        Indexes = options.Indexes with { SweptEntriesMin = 4 },
    };

    /// <summary>Compares the members of Raft groups after each interval.</summary>
    public static NodeOptions Comparisons(NodeOptions options, TimeSpan interval) =>
        options with { Groups = options.Groups with { CompareInterval = interval } };

    /// <summary>Verifies all Merkle leaves after each interval.</summary>
    public static NodeOptions LeafChecks(NodeOptions options, TimeSpan interval) =>
        options with { Trees = options.Trees with { CleanPassMin = interval } };

    /// <summary>Fills new replicas within seconds, and barely waits for further membership changes or for absent nodes.</summary>
    public static NodeOptions Members(NodeOptions options) => options with
    {
        Repair = options.Repair with { Interval = TimeSpan.FromSeconds(5), RetryPause = TimeSpan.FromSeconds(1), PauseAfterReturn = TimeSpan.FromSeconds(2) },
        Ring = options.Ring with { GatherFor = TimeSpan.FromSeconds(1), AbsenceMax = TimeSpan.FromSeconds(3) },
    };
}
