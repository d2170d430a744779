using System.Collections.Immutable;
using Coterie.Cluster;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Replica.Recovery;

/// <summary>
/// Runs an operator's takeover: first of the metadata log, then of the Raft groups. It keeps no state. Each step follows from a new survey
/// of all members, so any node can continue an interrupted run. See docs/decisions/0044-lost-majorities.md.
/// </summary>
public sealed class MajorityRecovery(ClusterContext cluster, IMetadataChanger changer)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    /// <summary>Reports which majorities are lost, counting silent members as lost.</summary>
    public async Task<RecoveryReport> InspectAsync() => (await SurveyAsync([], isConfirmed: false)).Report();

    /// <param name="gone">The members that will not come back. Emptied members are found without being named.</param>
    /// <param name="isConfirmed">False only reports what may be lost.</param>
    /// <param name="accepted">The report that the operator has confirmed. No group restarts if more would be lost.</param>
    /// <param name="datacenter">The lost data centre, if the members that are gone are all of its members. Keyspaces then drop it.</param>
    /// <returns>The possible data loss, and the reason if the takeover is refused.</returns>
    /// <exception cref="MetadataUnavailableException">The takeover did not finish in time. It may be repeated.</exception>
    public async Task<(RecoveryReport Report, string? Refusal)> TakeOverAsync(
        ImmutableSortedSet<NodeId> gone, bool isConfirmed, RecoveryReport? accepted = null, string? datacenter = null)
    {
        var plan = await SurveyAsync(gone, isConfirmed: false);
        var refusal = Refusal(plan, datacenter);
        if (refusal is not null || !isConfirmed)
        {
            return (plan.Report(), refusal);
        }

        var began = cluster.Time.GetTimestamp();
        accepted ??= plan.Report();
        while (plan.Awaited.Count > 0 || !plan.Report().LosesMoreThan(accepted))
        {
            if (await StepAsync(plan, datacenter) is not { } obstacle)
            {
                return (plan.Report(), null);
            }

            if (cluster.Time.GetElapsedTime(began) > MaxWait)
            {
                throw new MetadataUnavailableException($"the takeover is not finished: {obstacle}. Repeat the command to continue it");
            }

            await Task.Delay(Pause, cluster.Time);
            plan = await SurveyAsync(gone, isConfirmed: true);
        }

        return (plan.Report(), "more would be lost than you have confirmed, so no Raft group was restarted. Repeat the command to see it");
    }

    private string? Refusal(RecoveryPlan plan, string? datacenter)
    {
        if (plan.Removal.Gone.Where(cluster.Liveness.IsAlive).ToList() is [_, ..] alive)
        {
            return $"{Labels(alive)}: alive. Name only nodes that will not come back, and none that runs with an empty disk";
        }

        if (plan.Silent.Count > 0)
        {
            return $"all other nodes must agree, but these do not answer: {Labels(plan.Silent)}. "
                + "Start them, or name them too if they will not come back";
        }

        if (plan.Unreadable is [_, ..] damaged)
        {
            return $"a Raft log of {Labels(damaged)} is damaged, and a takeover would erase the rows that belong to it. "
                + "To go on without them, stop that node, move its store away, and start it";
        }

        var problem = plan.Removal.Gone.IsEmpty || datacenter is not null ? null : plan.Removal.Problem(cluster.Metadata.Current);
        return problem is not null && plan.Report() is { Groups: > 0, LacksVoters: false }
            ? $"{problem}. Or start them with empty disks. Either way, then run take-over without names to restart the Raft groups"
            : problem;
    }

    /// <returns>Why another step is needed; null if the takeover is finished.</returns>
    private async Task<string?> StepAsync(RecoveryPlan plan, string? datacenter)
    {
        const string NotRestarted = "the Raft groups have not restarted yet";
        var metadata = cluster.Metadata.Current;
        if (!plan.Removal.Gone.IsEmpty && (datacenter is null || plan.Removal.Problem(metadata) is null))
        {
            return await TryChangeAsync(plan.Removal) ?? NotRestarted;
        }

        var heir = metadata.Nodes[cluster.Self].Datacenter;
        if (datacenter is not null && DatacenterRemoval.Changes(metadata, datacenter, heir).ToList() is [_, ..] changes)
        {
            return await TryChangesAsync(changes) ?? NotRestarted;
        }

        if (plan.Awaited is [_, ..] awaited)
        {
            return $"it waits for {Labels(awaited)}";
        }

        // The restart comes first, because it must directly follow the survey.
        return await TryChangesAsync([.. new MetadataChange?[] { plan.Restart(), plan.Acceptance() }.OfType<MetadataChange>()]);
    }

    /// <returns>Why one of the changes failed; null if none did.</returns>
    private async Task<string?> TryChangesAsync(List<MetadataChange> changes)
    {
        foreach (var change in changes)
        {
            if (await TryChangeAsync(change) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    private async Task<string?> TryChangeAsync(MetadataChange change)
    {
        try
        {
            var (outcome, _) = await changer.ChangeAsync(change, CancellationToken.None);
            return outcome.Refusal == ChangeRefusal.None ? null : outcome.Message;
        }
        catch (MetadataUnavailableException unavailable)
        {
            return unavailable.Message;
        }
    }

    private async Task<RecoveryPlan> SurveyAsync(ImmutableSortedSet<NodeId> gone, bool isConfirmed)
    {
        var metadata = cluster.Metadata.Current;
        var reports = await StoreSurvey.AskAsync(cluster, metadata.Nodes.Keys.Except(gone.Union(metadata.Ring.Gone)), isConfirmed);
        return new RecoveryPlan(metadata, gone, reports, cluster.Time.GetUtcNow());
    }

    private string Labels(IEnumerable<NodeId> nodes) =>
        string.Join(", ", nodes.Select(node => cluster.Metadata.Current.Nodes.GetValueOrDefault(node)?.Label ?? node.ToString()));
}
