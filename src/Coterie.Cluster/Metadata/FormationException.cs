namespace Coterie.Cluster.Metadata;

/// <summary>
/// The node cannot be part of the cluster as configured, and waiting will not help. The message has one line per problem.
/// </summary>
public sealed class FormationException(IEnumerable<string> problems) : Exception(string.Join(Environment.NewLine, problems))
{
    public FormationException(string problem)
        : this([problem])
    {
    }
}
