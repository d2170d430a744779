using Coterie.Node;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Node options under which each node uses its own wall clock instead of the majority's time. They test the guarantees that must
/// hold whatever the time is, whose violations the majority's time would otherwise hide.
/// </summary>
public static class OwnClocks
{
    public static NodeOptions Follow(NodeOptions options) =>
        options with { FailureDetection = options.FailureDetection with { ClockTolerance = TimeSpan.MaxValue } };

    /// <summary>Like <see cref="Follow"/>, and handshakes also accept any clock skew.</summary>
    public static NodeOptions WithAnySkew(NodeOptions options) => Follow(options) with { Transport = options.Transport with { ClockSkewMax = null } };
}
