using System.Buffers.Binary;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Wire;

namespace Coterie.Simulator.Mistakes;

/// <summary>
/// Planted mistakes in deciding whether an anti-entropy exchange may be early, which means that it uses the minimum grace period.
/// </summary>
public static class BacklogMistakes
{
    /// <summary>Members report no hints and no logged batches.</summary>
    public static FrameChange BacklogIsHidden { get; } = static (verb, header, body) =>
    {
        if (verb == Verb.Backlog && body.Length == sizeof(long))
        {
            BinaryPrimitives.WriteInt64BigEndian(body, long.MaxValue);
        }

        return (header, body);
    };

    /// <summary>Every exchange is early, as if the grace period had simply been shortened.</summary>
    public static FrameChange AlwaysEarly { get; } = static (verb, header, body) =>
        verb is Verb.TreeBegin or Verb.TreeEnd && header.Kind == PeerFrameKind.Request
            ? (header, (ExchangeRequest.Read(body) with { IsEarly = true }).ToBytes())
            : (header, body);
}
