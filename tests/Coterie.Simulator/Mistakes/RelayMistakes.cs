using Coterie.Cluster.Transport;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes in forwarding writes within another data centre.</summary>
public static class RelayMistakes
{
    /// <summary>The relay's answer counts for all replicas, so one that missed the write gets no hint.</summary>
    public static FrameTampering AcknowledgesForAll() => new(static (verb, header, body) =>
        verb == Verb.Relay && header.Kind == PeerFrameKind.Reply ? (header, new byte[body.Length]) : (header, body));
}
