using System.Text.Json;
using Coterie.Backups.Catalog;
using Coterie.Backups.Writing;
using Coterie.Model.Messages;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Backups;

/// <summary>When each backup began and ended, in the simulation's time. The nodes' clocks may be wrong.</summary>
internal sealed class BackupTimeline
{
    public Simulation? Simulation { get; set; }

    public Dictionary<string, long> Began { get; } = [];

    public Dictionary<string, long> Ended { get; } = [];

    public List<string> Complete { get; } = [];

    private long Now => Simulation?.NowTicks ?? 0;

    public void Asked(NodeQuestion question)
    {
        if (question.Path is PartJobs.CheckPath or PartJobs.CommitPath
            && JsonSerializer.Deserialize(question.Body.Span, PartJson.Default.BackupStep) is { } step)
        {
            Began.TryAdd(step.Name, Now);
            Complete.AddRange(step.Manifest is { Complete: true } ? [step.Name] : []);
        }
    }

    public void Written(string key)
    {
        if (key.Split('/') is [var name, _] && key == BackupLayout.Manifest(name))
        {
            Ended.TryAdd(name, Now);
        }
    }
}
