using Coterie.Cluster.Transport;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: rows are copied to a replica without their table's timestamp ceiling.</summary>
public static class UncarriedCeilings
{
    public static FrameTampering Tampering() => new(static (verb, header, body) => (header, verb == Verb.StampCeilings ? [] : body));
}
