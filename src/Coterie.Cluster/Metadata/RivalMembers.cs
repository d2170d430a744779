using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Some members have taken over and left this node behind, since they were told that it is gone for good. It believes them and goes, unless they were a few that were cut off: a cluster that works does not stop
/// because somebody gave it up from outside.
/// </summary>
internal sealed class RivalMembers(MetadataIdentity self, VoterSurvey voters)
{
    /// <summary>True: this node stays with its own metadata, and does not follow theirs.</summary>
    public async Task<bool> StaysAsync(ClusterMetadata own, ClusterMetadata theirs, CancellationToken cancellationToken)
    {
        if (!own.IsFormed || !TakeOver.IsBetween(own.Epoch, theirs.Epoch) || Has(theirs, self.Id) || own.Nodes.Keys.Count(member => Has(theirs, member)) * 2 >= own.Nodes.Count)
        {
            return false;
        }

        var answers = await voters.AskAsync(own, cancellationToken);
        return answers.Count(answer => answer.Applied is { } epoch && !TakeOver.IsBetween(own.Epoch, epoch)) >= ReplicaCounts.Majority(own.Voters.Length);
    }

    private static bool Has(ClusterMetadata metadata, NodeId node) => metadata.Nodes.ContainsKey(node) && !metadata.Ring.Gone.Contains(node);
}
