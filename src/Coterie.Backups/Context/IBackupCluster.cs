using Coterie.Model.Messages;
using Coterie.Model.Metadata;

namespace Coterie.Backups.Context;

/// <summary>The cluster, as the coordinator of a backup sees it.</summary>
internal interface IBackupCluster
{
    NodeId Self { get; }

    ClusterMetadata Metadata { get; }

    /// <inheritdoc cref="Cluster.ClusterContext.CatchUpAsync"/>
    Task CatchUpAsync();

    bool IsAlive(NodeId member);

    /// <summary>Returns a random part of the time, so that nodes that retry do not collide again.</summary>
    TimeSpan RandomPartOf(TimeSpan time);

    /// <summary>Requests a step from a member, which may be this node.</summary>
    ValueTask<NodeQuestionReply> AskAsync(NodeId member, string path, byte[] body, TimeSpan timeout, CancellationToken cancellationToken);
}
