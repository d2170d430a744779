using System.Text.Json;
using Coterie.Cluster.Membership;
using Coterie.Model.Metadata;
using Coterie.Node;

namespace Coterie.Host.Admin;

/// <summary>Handles an operator's declaration that a peer is permanently gone. If this node has lost data, it stops waiting to recover the data from that peer.
/// The request is rejected if the peer is alive, since the data can still be recovered.</summary>
internal sealed class LossAcceptance(CoterieNode node)
{
    public async ValueTask<AdminAnswer> AcceptAsync(ReadOnlyMemory<byte> body)
    {
        var request = AdminBody.Parse(body, RepairJson.Default.AcceptLossRequest);

        if (request?.Node is null || !Guid.TryParse(request.Node, out var id))
        {
            return AdminAnswer.Text(400, "not a request to accept a loss: expected a JSON object with the id of a node as node");
        }

        var gone = new NodeId(id);
        if (!node.IsServing || node.Deletes is not { } deletes || node.Liveness is not { } liveness)
        {
            return AdminAnswer.NotReady;
        }

        if (Problem(gone, node.Id, node.Metadata, liveness) is { } problem)
        {
            return problem;
        }

        try
        {
            var waited = await deletes.Exchanges.AcceptLossAsync(gone);
            var answer = new AcceptLossAnswer(Describe(waited, node.Metadata));
            return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(answer, RepairJson.Default.AcceptLossAnswer));
        }
        catch (IOException exception)
        {
            return AdminAnswer.Text(503, $"it could not be made durable on this node: {exception.Message}");
        }
    }

    /// <summary>Returns the error response if the node's loss must not be accepted; otherwise null.</summary>
    internal static AdminAnswer? Problem(NodeId gone, NodeId self, ClusterMetadata metadata, ILiveness liveness) =>
        !metadata.Nodes.ContainsKey(gone) ? AdminAnswer.Text(404, $"the cluster has no node {gone}")
        : gone == self ? AdminAnswer.Text(409, $"{gone} is this node, and it is running")
        : liveness.IsAlive(gone) ? AdminAnswer.Text(409, $"{gone} is alive as far as this node can see: its data is not lost")
        : null;

    internal static IReadOnlyList<AcceptedLoss> Describe(IReadOnlyList<StorageId> waited, ClusterMetadata metadata)
    {
        var groups = waited.CountBy(static table => table.Value).ToDictionary();
        return
        [
            .. from keyspace in metadata.Stored.Values
               from table in keyspace.Tables.Values
               where groups.ContainsKey(table.StorageId.Value)
               select new AcceptedLoss(table.Keyspace, table.Name, groups[table.StorageId.Value]),
        ];
    }
}
