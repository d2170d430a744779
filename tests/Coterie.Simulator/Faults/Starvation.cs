using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Faults;

/// <summary>A lack of CPU time: a process runs in short slices, between random pauses.</summary>
public static class Starvation
{
    public static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(10);

    public static void Begin(SimulatedProcess process, SeededRandom random, TimeSpan pauseMax, Func<bool> hasEnded)
    {
        if (hasEnded())
        {
            return;
        }

        var network = process.Simulation.Network;
        process.Pause();
        network.After(random.Between(pauseMax / 2, pauseMax), () =>
        {
            process.Resume();
            network.After(TimeSlice, () => Begin(process, random, pauseMax, hasEnded));
        });
    }
}
