using Coterie.Node;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Node options under which each node works by its own wall clock. They test the guarantees that must hold whatever the time is, which the
/// majority's time would otherwise shield.
/// </summary>
public static class OwnClocks
{
    public static NodeOptions Follow(NodeOptions options) =>
        options with { FailureDetection = options.FailureDetection with { ClockTolerance = TimeSpan.MaxValue } };

    /// <summary>Handshakes also accept any skew.</summary>
    public static NodeOptions WithAnySkew(NodeOptions options) => Follow(options) with { Transport = options.Transport with { ClockSkewMax = null } };
}
