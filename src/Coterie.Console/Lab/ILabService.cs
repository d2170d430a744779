using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.WebConsole.Lab;

/// <summary>The lab as the page and the API use it. Each command returns the reason why it was refused, or null on success.</summary>
public interface ILabService
{
    /// <summary>Returns the current state. The writes stop if the state is not requested for a minute.</summary>
    LabSnapshot Look();

    /// <summary>Like <see cref="Look"/>, but first waits for a poll of the nodes, because an unwatched lab does not poll them.</summary>
    Task<LabSnapshot> LookAsync();

    Task<string?> StartAsync(WorkloadKind workload);

    /// <summary>Stops the writes, and begins the check that every acknowledged one is there.</summary>
    Task<string?> StopAsync();

    /// <summary>Begins the check again, if it could not read all writes.</summary>
    Task<string?> CheckAgainAsync();

    /// <param name="node">The name of one of <see cref="LabSnapshot.Nodes"/>.</param>
    Task<string?> DoAsync(string node, LabAction action);

    /// <summary>Runs <see cref="CartExperiment"/> to its end. Other commands wait for it.</summary>
    Task<string?> RunCartAsync();

    /// <summary>Runs <see cref="RegionExperiment"/> to its end. Other commands wait for it.</summary>
    Task<string?> RunRegionsAsync();
}
