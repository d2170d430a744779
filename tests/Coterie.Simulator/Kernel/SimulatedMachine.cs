using System.Net;

namespace Coterie.Simulator.Kernel;

/// <summary>A machine's name, address and clock, which outlive its processes. The caller owns and reopens the disk.</summary>
public sealed class SimulatedMachine(Simulation simulation, string name, int number, IPAddress address, SimulatedClock clock)
{
    public string Name { get; } = name;

    /// <summary>The machine's address. A change takes effect with the next process.</summary>
    public IPAddress Address { get; set; } = address;

    public SimulatedClock Clock { get; } = clock;

    /// <summary>The running process, or null while the machine is down.</summary>
    public SimulatedProcess? Process { get; private set; }

    public SimulatedProcess Start()
    {
        if (Process is not null)
        {
            throw new InvalidOperationException($"{Name} is running already.");
        }

        Process = new SimulatedProcess(simulation, Name, number, Address, Clock);
        return Process;
    }

    /// <summary>
    /// Kills the process. With <paramref name="silent"/>, peers are not notified and their connections stay half open, as after a power
    /// loss. Otherwise they see a reset, as after <c>kill -9</c>.
    /// </summary>
    public void Crash(bool silent)
    {
        var process = Process ?? throw new InvalidOperationException($"{Name} is not running.");
        Process = null;
        process.Kill();
        simulation.Network.ProcessDied(process, silent);
    }
}
