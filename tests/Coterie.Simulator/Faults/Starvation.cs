using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Faults;

/// <summary>A lack of CPU time: a process runs in short slices, between random pauses.</summary>
public static class Starvation
{
    public static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(10);

    /// <param name="isFrozen">Whether another fault has paused the process meanwhile, and needs it to stay paused.</param>
    public static void Begin(
        SimulatedProcess process, SeededRandom random, TimeSpan pauseMax, Func<bool> hasEnded, Func<bool>? isFrozen = null)
    {
        if (hasEnded())
        {
            return;
        }

        var network = process.Simulation.Network;
        process.Pause();
        network.After(random.Between(pauseMax / 2, pauseMax), () =>
        {
            if (isFrozen?.Invoke() != true)
            {
                process.Resume();
                network.After(TimeSlice, () => Begin(process, random, pauseMax, hasEnded, isFrozen));
            }
        });
    }
}
