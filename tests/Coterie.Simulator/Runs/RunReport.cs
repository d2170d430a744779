using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Swarm;

namespace Coterie.Simulator.Runs;

/// <summary>The result of running one seed.</summary>
public sealed class RunReport(Simulation simulation, Probes probes)
{
    public Simulation Simulation { get; } = simulation;

    public Probes Probes { get; } = probes;

    /// <summary>A description of the violation, or null if there is none.</summary>
    public string? Wrong { get; set; }

    /// <summary>The run's measurements as text, or null if it only checks correctness.</summary>
    public string? Measured { get; set; }

    /// <summary>The layout, workloads and faults that the seed selected, as text; null if the run's configuration is fixed.</summary>
    public string? Chosen { get; set; }

    /// <summary>The pairs of feature, fault and layout that the run has met.</summary>
    public IReadOnlyList<Pair> Pairs { get; set; } = [];

    /// <summary>The number of faults injected and healed.</summary>
    public int Faults { get; set; }

    /// <summary>The kinds of fault that the run is about, each with whether it was injected.</summary>
    public IReadOnlyList<(FaultKind Kind, bool WasInjected)> Stressed { get; set; } = [];

    /// <summary>The number of client requests that succeeded.</summary>
    public int Succeeded { get; set; }

    public int Failed { get; set; }

    /// <summary>Returns the simulation if the run found no violation.</summary>
    /// <exception cref="SimulationViolationException">It found one.</exception>
    public Simulation ThrowIfWrong() => Wrong is null ? Simulation : throw new SimulationViolationException(Wrong);
}
