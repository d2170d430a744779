using Coterie.Node;
using Coterie.Server;

namespace Coterie.Simulator.Runs;

/// <summary>Options of nodes under which what takes an hour takes minutes.</summary>
public static class Hurried
{
    /// <summary>Replicas compare every few seconds, and clocks are trusted to agree to within seconds: deletions can be swept soon.</summary>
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

    /// <summary>Replicas that lack something are filled within seconds, and neither nodes that join or leave are waited for nor who does not answer.</summary>
    public static NodeOptions Members(NodeOptions options) => options with
    {
        Repair = options.Repair with { Interval = TimeSpan.FromSeconds(5), RetryPause = TimeSpan.FromSeconds(1), PauseAfterReturn = TimeSpan.FromSeconds(2) },
        Ring = options.Ring with { GatherFor = TimeSpan.FromSeconds(1), AbsenceMax = TimeSpan.FromSeconds(3) },
    };
}
