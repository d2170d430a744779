using Aspire.Hosting.ApplicationModel;

namespace Coterie.AspireHosting;

/// <summary>One node, as a row of the dashboard.</summary>
/// <remarks>Not an <see cref="IResourceWithParent"/>: it would inherit the cluster's health check and fail with any node.</remarks>
internal sealed class NodeResource(CoterieResource cluster, int index) : Resource($"{cluster.Name}-node{index + 1}")
{
    public CoterieResource Cluster => cluster;

    public int Index => index;
}
