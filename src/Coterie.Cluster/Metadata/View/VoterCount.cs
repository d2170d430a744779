using Coterie.Model.Consistency;

namespace Coterie.Cluster.Metadata.View;

/// <summary>How many of the metadata log's voters have answered a query.</summary>
public readonly record struct VoterCount(int Voters, int Answered)
{
    public int Required => ReplicaCounts.Majority(Voters);

    public bool IsMajority => Answered >= Required;

    public override string ToString() => $"the metadata needs a majority of its voters: {Required} of {Voters} must answer, {Answered} did";
}
