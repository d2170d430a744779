using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Ring;

/// <summary>Proposes ring changes to the metadata log. The first live member proposes; if two nodes do, the log accepts one.</summary>
public sealed partial class RingProposals(NodeId self, IMetadataView metadata, IMetadataChanger changer, ILiveness liveness, ILogger<RingProposals> logger)
{
    /// <summary>Whether this node is the first live member, and so responsible for proposing ring changes.</summary>
    public bool IsFirst(ClusterMetadata current) => ActingMember.Is(self, current, liveness);

    public async Task TryAsync(MetadataChange change, CancellationToken stopping)
    {
        // Do not propose a change that would be refused: each attempt would waste an epoch.
        if (MetadataTransition.Apply(metadata.Current, change) is { Changed: false } refused)
        {
            LogRefused(refused.Message);
            return;
        }

        try
        {
            var result = await changer.ChangeAsync(change, stopping);
            if (result.Outcome.Changed)
            {
                LogStep(change switch
                {
                    BeginRingChange => "Ranges begin to move",
                    HoldRangesBack => "A node does not answer: ranges that need it wait for it, and the others move on",
                    RaiseFactor raise => $"Keyspace {raise.Keyspace} gets three copies in the {raise.Place.Name}, which has three machines",
                    ChangeRack => "This node was started in another rack: rows have to move first",
                    StepRingChange { Move: RingMove.Join } => "Ranges have reached their new replicas; old and new replicas answer together",
                    StepRingChange { Move: RingMove.GoBack } => "A new replica does not answer; the old ones answer alone again",
                    StepRingChange { Move: RingMove.Finish } => "Ranges have moved",
                    SetVoter { IsVoter: false } => "One data centre had most of the metadata's voters, so one of them no longer votes",
                    SetVoter => "Another node now votes on the metadata",
                    FinishLeaving => "Other nodes hold all hints and batches of this node, so it has left",
                    MoveRaftMembers => "Nodes are starting to take the places of others in leader-based groups",
                    DivideGroup => "A group that keeps leader-based keyspaces is divided, so that other nodes can take a part of it",
                    ConfirmRaftMembers => "Nodes have taken the places of others in leader-based groups",
                    _ => "Ranges stay where they were",
                });
            }
            else if (result.Outcome.Message.Length > 0)
            {
                LogRefused(result.Outcome.Message);
            }
        }
        catch (MetadataUnavailableException problem)
        {
            LogRefused(problem.Message);
        }
    }

    [LoggerMessage(LogLevel.Information, "{Step}")]
    private partial void LogStep(string step);

    [LoggerMessage(LogLevel.Information, "The ring could not be changed, trying again: {Problem}")]
    private partial void LogRefused(string problem);
}
