using Coterie.Replica.Stores;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Swarm.Past;

/// <summary>The kinds of outdated store that the plan can give a node. A healthy store has none of these.</summary>
internal enum Standing
{
    /// <summary>It is an earlier copy, and all other nodes durably remember a later start.</summary>
    Old,

    /// <summary>It is an earlier copy that its peers may be unable to detect (docs/decisions/0046-old-disks.md).</summary>
    OldUnnoticed,

    /// <summary>It has missed the last rollback, which continues its own timeline.</summary>
    Abandoned,

    /// <summary>The last rollback does not directly follow its own. A node that already serves with it does not stop.</summary>
    AbandonedBranch,
}

/// <summary>
/// Checks the rules of docs/decisions/0052-rollbacks.md against what the plan has done: no other store is ever held or set aside, none of
/// them stops, and an abandoned store is set aside only by the operator.
/// </summary>
internal sealed class StoreRules(SimulatedCluster cluster)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private readonly SortedDictionary<int, Standing> _standings = [];
    private readonly Dictionary<int, int> _setAside = [];

    /// <summary>Whether a rollback is not declared yet. Nothing is promised meanwhile.</summary>
    public bool IsExcused { get; set; }

    public List<SimulatedNode> Healthy => [.. cluster.Nodes.Where(node => StandingOf(node) is null)];

    public List<SimulatedNode> Suspects => [.. cluster.Nodes.Where(node => StandingOf(node) is not null)];

    public Standing? StandingOf(SimulatedNode node) => _standings.TryGetValue(node.Number, out var standing) ? standing : null;

    public void Set(SimulatedNode node, Standing? standing)
    {
        // An earlier copy stops for good if it learns that its member has since resumed with an empty store at another address.
        node.MayBeRefused = standing is Standing.Old or Standing.OldUnnoticed;
        _standings.Remove(node.Number);
        if (standing is { } known)
        {
            _standings[node.Number] = known;
        }
    }

    /// <summary>Checks all nodes as they are now, and notes which old stores they have set aside.</summary>
    /// <returns>The violation, or null.</returns>
    public string? Observe()
    {
        foreach (var node in cluster.Nodes)
        {
            var (standing, name) = (StandingOf(node), node.Machine.Name);
            var wasSetAside = node.StoresSetAside.Count > _setAside.GetValueOrDefault(node.Number);
            _setAside[node.Number] = node.StoresSetAside.Count;
            if (wasSetAside && !IsExcused && standing is not (Standing.Old or Standing.OldUnnoticed))
            {
                return $"{name} has set a store aside that is {standing?.ToString() ?? "healthy"}";
            }

            if (wasSetAside)
            {
                Set(node, null);
            }
            else if (!IsExcused && standing is null && node.Node?.StoreHold is { } hold)
            {
                return $"{name} has a healthy store, but {hold.Reason}";
            }
        }

        return null;
    }

    /// <summary>Waits until the healed cluster has dealt with each suspect store as far as it must without an operator.</summary>
    /// <exception cref="SimulationViolationException">A healthy node does not serve, or a suspect store is still in service.</exception>
    public void AwaitVerdicts()
    {
        if (!cluster.Simulation.RunUntil(() => !cluster.Nodes.Any(IsOverdue), Limit))
        {
            var node = cluster.Nodes.First(IsOverdue);
            var store = StandingOf(node)?.ToString() ?? "healthy";
            throw new SimulationViolationException($"{node.Machine.Name}, whose store is {store}, is {node.Node?.Status.Description}");
        }
    }

    /// <summary>A healthy node may need a majority of healthy voters to serve, as it does for a new address.</summary>
    private bool IsOverdue(SimulatedNode node) => StandingOf(node) switch
    {
        null => !node.IsServing && (_standings.Count < 2 || node.Node?.Status.Obstacle is null),
        Standing.Old => node.Refused is null && node.Node?.StoreHold is null or { Kind: StoreHoldKind.Old },
        Standing.Abandoned => node.Node?.StoreHold?.Kind != StoreHoldKind.Abandoned,
        _ => false,
    };
}
