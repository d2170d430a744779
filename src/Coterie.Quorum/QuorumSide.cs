using System.Globalization;
using Coterie.Model;
using Coterie.Model.Consistency;

namespace Coterie.Quorum;

/// <summary>The requirement given for reads or for writes: a number of replicas or a CQL consistency level.</summary>
/// <param name="Level">The consistency level; null if a number was given.</param>
public sealed record QuorumSide(RequestQuorum Quorum, ConsistencyLevel? Level)
{
    // The most familiar names first: QUORUM before TWO, ALL before THREE, and data-centre levels only if no other matches.
    private static readonly ConsistencyLevel[] ByPreference =
    [
        ConsistencyLevel.One, ConsistencyLevel.Quorum, ConsistencyLevel.All, ConsistencyLevel.Two, ConsistencyLevel.Three,
        ConsistencyLevel.LocalOne, ConsistencyLevel.LocalQuorum, ConsistencyLevel.EachQuorum, ConsistencyLevel.Any,
    ];

    /// <summary>The requirement as it was given, such as <c>2</c> or <c>LOCAL_QUORUM</c>.</summary>
    public string Text => Level is { } level ? ConsistencyLevelNames.Format(level) : Quorum.Requirement.Count.ToString(CultureInfo.InvariantCulture);

    /// <summary>The given CQL level, or the most common one that is equivalent to the given number; null if none is.</summary>
    public ConsistencyLevel? CqlLevel => Level ?? ByPreference.Where(IsSame).Cast<ConsistencyLevel?>().FirstOrDefault();

    /// <summary>The quorum for a coordinator in the given data centre, where a local majority may have a different size.</summary>
    public RequestQuorum From(int datacenter) => new(
        Quorum.Layout,
        Level is { } level ? ReplicaCounts.For(level, Quorum.Layout.ByName, Quorum.Layout.Datacenters[datacenter].Name) : Quorum.Requirement,
        datacenter);

    /// <param name="letter">R or W, for error messages.</param>
    public static bool TryParse(string text, char letter, ReplicaLayout layout, int datacenter, out QuorumSide? side, out string? problem)
    {
        side = null;
        problem = null;
        if (int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var count))
        {
            problem = Problem(count, letter, layout);
            side = problem is null ? new QuorumSide(new RequestQuorum(layout, new ReplicaRequirement(RequirementScope.Anywhere, count), datacenter), null) : null;
            return problem is null;
        }

        if (!ConsistencyLevelNames.TryParse(text, out var level))
        {
            problem = $"{letter} must be a number of replicas or one of {ConsistencyLevelNames.All}, not '{Quoted.Of(text)}'";
            return false;
        }

        problem = Problem(level, letter, layout);
        if (problem is null)
        {
            var requirement = ReplicaCounts.For(level, layout.ByName, layout.Datacenters[datacenter].Name);
            side = new QuorumSide(new RequestQuorum(layout, requirement, datacenter), level);
        }

        return problem is null;
    }

    private bool IsSame(ConsistencyLevel level) =>
        ReplicaCounts.For(level, Quorum.Layout.ByName, Quorum.Layout.Datacenters[Quorum.Datacenter].Name) == Quorum.Requirement;

    private static string? Problem(int count, char letter, ReplicaLayout layout) =>
        count == 0 && letter == 'W' ? "W = 0 would acknowledge a write that no replica has; W must be at least 1"
        : count == 0 ? "R = 0 would answer a read without asking any replica; R must be at least 1"
        : count < 0 || count > layout.Replicas ? $"{letter} must be from 1 to {layout.Replicas}, the number of replicas, not {count}"
        : null;

    private static string? Problem(ConsistencyLevel level, char letter, ReplicaLayout layout) => level switch
    {
        ConsistencyLevel.Any when letter == 'R' => "ANY is for writes only: a hint can take a write, but cannot answer a read",
        ConsistencyLevel.Serial or ConsistencyLevel.LocalSerial => $"{ConsistencyLevelNames.Format(level)} is for conditional writes and does not specify a number of replicas",
        ConsistencyLevel.Two when layout.Replicas < 2 => "TWO needs two replicas, and N is 1",
        ConsistencyLevel.Three when layout.Replicas < 3 => $"THREE needs three replicas, and N is {layout.Replicas}",
        _ => null,
    };
}
