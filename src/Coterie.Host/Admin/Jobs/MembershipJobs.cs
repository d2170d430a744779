using System.Collections.Immutable;
using System.Text.Json;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Node;

namespace Coterie.Host.Admin;

/// <summary>Handles requests to decommission nodes, cancel a decommission, or remove a dead node. The response is sent once the
/// metadata change is committed. The decommission or removal itself finishes later, when other nodes have the data.</summary>
internal sealed class MembershipJobs(CoterieNode node)
{
    public async ValueTask<AdminAnswer> LeaveAsync(ReadOnlyMemory<byte> body)
    {
        var request = AdminBody.Parse(body, RepairJson.Default.LeaveRequest);
        if (request is null or { Cancel: false, Node: not null } || !Guid.TryParse(request.Node ?? node.Id.ToString(), out var id))
        {
            return AdminAnswer.Text(400, "not a request to leave the cluster: expected an empty JSON object; or, to cancel a departure, one with cancel, and with the id as node if it is a different node");
        }

        var member = new NodeId(id);
        var (refusal, changed) = await ChangeAsync(request.Cancel ? new KeepNode(member) : new RemoveNode(member, IsGone: false));
        return refusal ?? new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(new LeaveAnswer(member.ToString(), changed), RepairJson.Default.LeaveAnswer));
    }

    public async ValueTask<AdminAnswer> ShrinkAsync(ReadOnlyMemory<byte> body)
    {
        if (AdminBody.Parse(body, RepairJson.Default.ShrinkRequest) is not { To: > 0 and var count })
        {
            return AdminAnswer.Text(400, "not a request to shrink the cluster: expected a JSON object with a positive number as to");
        }

        var metadata = node.Metadata;
        if (!node.IsServing || node.Liveness is not { } liveness || !metadata.Nodes.TryGetValue(node.Id, out var own))
        {
            return AdminAnswer.NotReady;
        }

        var plan = ShrinkPlan.Of(metadata, own, count, liveness.IsAlive);
        if (plan.Refusal is { } reason)
        {
            return AdminAnswer.Text(409, reason);
        }

        foreach (var change in plan.Changes)
        {
            if (await ChangeAsync(change) is { Refusal: { } refused })
            {
                return refused;
            }
        }

        var answer = new ShrinkAnswer([.. plan.Changes.OfType<RemoveNode>().Select(static change => change.Node.ToString())]);
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, RepairJson.Default.ShrinkAnswer));
    }

    public async ValueTask<AdminAnswer> RemoveAsync(ReadOnlyMemory<byte> body)
    {
        var request = AdminBody.Parse(body, RepairJson.Default.RemoveNodeRequest);
        if (request?.Node is null || !Guid.TryParse(request.Node, out var id))
        {
            return AdminAnswer.Text(400, "not a request to remove a node: expected a JSON object with the id of a node as node, and confirmed to give up data that only it has");
        }

        if (!node.IsServing || node.Search is not { } search)
        {
            return AdminAnswer.NotReady;
        }

        var (gone, metadata) = (new NodeId(id), node.Metadata);
        if (await ProblemAsync(gone, metadata, search) is { } problem)
        {
            return problem;
        }

        if (request.Confirmed && await ChangeAsync(new RemoveNode(gone, IsGone: true)) is { Refusal: { } refused })
        {
            return refused;
        }

        var answer = new RemoveNodeAnswer(request.Confirmed, LostTables(metadata, gone), FewerCopies(metadata, gone));
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, RepairJson.Default.RemoveNodeAnswer));
    }

    /// <summary>Returns the error response if the node must not be removed; otherwise null.</summary>
    private static async Task<AdminAnswer?> ProblemAsync(NodeId gone, ClusterMetadata metadata, MemberSearch search) =>
        !metadata.Nodes.TryGetValue(gone, out var known) ? AdminAnswer.Text(404, $"the cluster has no node {gone}")
        : await search.AnswersAnyoneAsync(gone, CancellationToken.None)
            ? AdminAnswer.Text(409, $"{known.Label} is alive" + (metadata.Ring.Leaving.Contains(gone)
                ? ", and is leaving"
                : $": make it leave instead, {(known.Name is null ? "" : "on its own machine ")}with: "
                    + $"coterie leave --contact {known.AdminAddress}"))
        : MetadataTransition.Apply(metadata, new RemoveNode(gone, IsGone: true)) is { Refusal: not ChangeRefusal.None, Message: var refusal } ? AdminAnswer.Text(409, refusal)
        : null;

    /// <summary>Returns the tables that have a range with no surviving replica or, if leader-based, no surviving majority.</summary>
    internal static IReadOnlyList<string> LostTables(ClusterMetadata metadata, params NodeId[] gone)
    {
        var all = metadata.Ring.Gone.Union(gone);
        return
        [
            .. from keyspace in metadata.Keyspaces.Values
               where !keyspace.Tables.IsEmpty && ReplicaMap.Create(metadata, keyspace, "").Groups.Any(one => IsLost([.. one.Nodes.Except(one.Joining)], keyspace.IsLeaderBased, all))
               from table in keyspace.Tables.Values
               select $"{table.Keyspace}.{table.Name}",
        ];
    }

    /// <summary>Returns the leaderless tables in which a range, once this node is removed, has lost more than one replica but not all of them.</summary>
    internal static IReadOnlyList<FewerCopies> FewerCopies(ClusterMetadata metadata, NodeId gone)
    {
        var all = metadata.Ring.Gone.Add(gone);
        return
        [
            .. from keyspace in metadata.Keyspaces.Values
               where !keyspace.IsLeaderBased && !keyspace.Tables.IsEmpty
               from worst in ReplicaMap.Create(metadata, keyspace, "").Groups
                   .Select(one => (Gone: one.Nodes.Except(one.Joining).Count(all.Contains), Copies: one.Nodes.Length - one.Joining.Length))
                   .Where(static one => one.Gone > 1 && one.Gone < one.Copies)
                   .OrderByDescending(static one => one.Gone)
                   .Take(1)
               from table in keyspace.Tables.Values
               select new FewerCopies($"{table.Keyspace}.{table.Name}", worst.Gone, worst.Copies),
        ];
    }

    private static bool IsLost(IReadOnlyCollection<NodeId> replicas, bool isLeaderBased, ImmutableSortedSet<NodeId> gone) =>
        replicas.Count(node => !gone.Contains(node)) < (isLeaderBased ? ReplicaCounts.Majority(replicas.Count) : 1);

    /// <returns>The error response (null if the change was committed), and whether the metadata changed.</returns>
    private async Task<(AdminAnswer? Refusal, bool Changed)> ChangeAsync(MembershipChange change)
    {
        if (node.MetadataChanger is not { } changer || !node.Metadata.IsBootstrapped)
        {
            return (AdminAnswer.NotReady, false);
        }

        try
        {
            var result = await changer.ChangeAsync(change, CancellationToken.None);
            return (result.Outcome.Refusal == ChangeRefusal.None ? null : AdminAnswer.Text(409, result.Outcome.Message), result.Outcome.Changed);
        }
        catch (MetadataUnavailableException unavailable)
        {
            return (AdminAnswer.Text(503, unavailable.Message), false);
        }
    }
}
