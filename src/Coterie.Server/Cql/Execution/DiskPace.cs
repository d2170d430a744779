using Coterie.Protocol;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Slows large requests down to the pace of this node's disk, so that the small writes of other clients do not queue behind them. They are
/// held back here because a replica's refusal may leave a write half applied, and wastes the work before it.
/// </summary>
/// <param name="timeToWrite">Estimates how long the storage writer needs for so many bytes.</param>
/// <param name="queuedBytes">Returns the size of the storage writer's queue.</param>
/// <param name="writeTimeout">The timeout of small writes, and the longest that a request waits for the writer.</param>
internal sealed class DiskPace(Func<long, TimeSpan> timeToWrite, Func<long> queuedBytes, TimeSpan writeTimeout, TimeProvider time)
{
    internal const string Refusal = "This node is overloaded: it refuses large requests until its disk has caught up";

    /// <summary>How many nodes' requests one disk usually stores.</summary>
    private const int Coordinators = 3;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    private TimeSpan LagMax => writeTimeout / 4;

    /// <summary>Completes when the request has its turn and the writer does not lag. A small request never waits.</summary>
    /// <exception cref="ClientErrorException">The writer has lagged for a whole timeout.</exception>
    public ValueTask<LargeRequests.Permit> TakeAsync(LargeRequests turns, int bytes) =>
        bytes < Limits.WriterLargeWriteBytes ? default : WaitAsync(turns, bytes);

    private async ValueTask<LargeRequests.Permit> WaitAsync(LargeRequests turns, int bytes)
    {
        // On a slow disk a request counts for more than its size, so that fewer run at once.
        var share = Math.Min(1, Coordinators * timeToWrite(bytes) / LagMax);
        var turn = await turns.TakeAsync(Math.Max(bytes, (long)(share * Limits.CqlLargeBytesAtOnceMax)));
        for (var began = time.GetTimestamp(); timeToWrite(queuedBytes()) > LagMax; await Task.Delay(Poll, time))
        {
            if (time.GetElapsedTime(began) >= writeTimeout)
            {
                turn.Dispose();
                throw new ClientErrorException(ErrorCode.Overloaded, Refusal);
            }
        }

        return turn;
    }
}
