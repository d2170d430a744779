using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>Makes anti-entropy exchanges arrive as from a node whose clock is weeks ahead.</summary>
/// <param name="movesHorizon">Whether an exchange's horizon is in the future, instead of its floor.</param>
/// <param name="areTrusted">
/// Planted mistake: the receiver checks an exchange against the sender's time. This is simulated by setting the receiver's clock
/// ahead until it has replied, so the nodes must run with <see cref="Runs.OwnClocks"/>.
/// </param>
public sealed class FutureExchanges(bool movesHorizon, bool areTrusted)
{
    private static readonly TimeSpan Lead = TimeSpan.FromDays(30);

    private bool _isStopped;

    /// <summary>The number of requests that were changed.</summary>
    public int Count { get; private set; }

    public void Stop() => _isStopped = true;

    public FrameTampering To(SimulatedNode receiver) => new((verb, header, body) =>
    {
        if (verb != Verb.TreeBegin)
        {
            return (header, body);
        }

        var isChanged = !_isStopped && header.Kind == PeerFrameKind.Request;
        receiver.Machine.Clock.Offset = isChanged && areTrusted ? Lead : TimeSpan.Zero;
        return (header, isChanged ? Postdated(ExchangeRequest.Read(body)).ToBytes() : body);
    });

    private ExchangeRequest Postdated(ExchangeRequest request)
    {
        Count++;
        var future = new CreationTime(request.Begun.Milliseconds + (long)(Lead / 2).TotalMilliseconds);
        return movesHorizon ? request with { Horizon = future } : request with { Begun = future };
    }
}
