namespace Coterie.Cluster.Metadata;

/// <summary>The node can never be part of the cluster as configured. The message has one line per problem.</summary>
public sealed class FormationException(IEnumerable<string> problems) : Exception(string.Join(Environment.NewLine, problems))
{
    public FormationException(string problem)
        : this([problem])
    {
    }
}
