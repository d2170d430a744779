using System.Diagnostics;
using Coterie.Model.Time;

namespace Coterie.Host.Clocks;

/// <summary>
/// The system's clock, with timestamps that are shifted by a random time for each process. A node aligns its timers to its timestamps
/// (<see cref="CommonBeat"/>), so without the shift, all nodes of a machine would do their periodic work at the same moment.
/// </summary>
internal class ProcessClock : TimeProvider
{
    /// <summary>Up to a minute, which is the longest period of such a timer.</summary>
    private static readonly long Shift = Random.Shared.NextInt64(60 * Stopwatch.Frequency);

    public sealed override long GetTimestamp() => Stopwatch.GetTimestamp() + Shift;
}
