using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Metadata;

/// <summary>The nodes that decide a metadata change: normally a majority of the voters, or for a takeover, all remaining members.</summary>
/// <param name="Epoch">The epoch being voted on.</param>
/// <param name="Quorum">How many of the nodes must agree.</param>
internal readonly record struct Electorate(Epoch Epoch, ImmutableArray<IPEndPoint> Voters, int Quorum)
{
    public static Electorate Of(ClusterMetadata last, MetadataChange change)
    {
        if (change is not TakeOver taking)
        {
            var voters = change is FormCluster form && !last.IsBootstrapped ? form.Voters : last.Voters;
            return new Electorate(last.Epoch.Next, voters, ReplicaCounts.Majority(voters.Length));
        }

        var remaining = taking.Remaining(last);
        return new Electorate(TakeOver.VotedAfter(last.Epoch), remaining, remaining.Length);
    }
}
