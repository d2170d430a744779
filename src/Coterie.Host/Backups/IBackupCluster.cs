using Coterie.Host.Admin;
using Coterie.Model.Metadata;

namespace Coterie.Host.Backups;

/// <summary>The cluster, as the coordinator of a backup sees it.</summary>
internal interface IBackupCluster
{
    NodeId Self { get; }

    ClusterMetadata Metadata { get; }

    bool IsAlive(NodeId member);

    /// <summary>Sends an admin request to a member, which may be this node.</summary>
    ValueTask<AdminAnswer> AskAsync(NodeId member, string path, byte[] body, TimeSpan timeout, CancellationToken cancellationToken);
}
