namespace Coterie.Cluster.Metadata;

/// <summary>The node can never be part of the cluster as configured. The message has one line per problem.</summary>
public sealed class BootstrapException(IEnumerable<string> problems) : Exception(string.Join(Environment.NewLine, problems))
{
    public BootstrapException(string problem)
        : this([problem])
    {
    }
}
