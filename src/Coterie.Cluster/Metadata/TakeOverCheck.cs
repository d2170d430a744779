using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Decides how to react to a takeover that declared this node permanently gone. The node accepts it and leaves, unless the takeover came
/// from a partitioned minority: a working cluster must not stop for that.
/// </summary>
internal sealed class TakeOverCheck(MetadataIdentity self, VoterSurvey voters)
{
    /// <summary>Returns true if this node should retain its own metadata and ignore the takeover.</summary>
    public async Task<bool> StaysAsync(ClusterMetadata own, ClusterMetadata theirs, CancellationToken cancellationToken)
    {
        if (!own.IsBootstrapped || !TakeOver.IsBetween(own.Epoch, theirs.Epoch) || Has(theirs, self.Id) || own.Nodes.Keys.Count(member => Has(theirs, member)) * 2 >= own.Nodes.Count)
        {
            return false;
        }

        var answers = await voters.AskAsync(own, cancellationToken);
        return answers.Count(answer => answer.Applied is { } epoch && !TakeOver.IsBetween(own.Epoch, epoch)) >= ReplicaCounts.Majority(own.Voters.Length);
    }

    private static bool Has(ClusterMetadata metadata, NodeId node) => metadata.Nodes.ContainsKey(node) && !metadata.Ring.Gone.Contains(node);
}
