namespace Coterie.Quorum;

/// <summary>
/// A family of replica sets, none of which contains another, described by counts per group: "any 2 of these 3", "any 2 of these and any 2
/// of those", or several such alternatives. This avoids listing the sets, which is infeasible for 45 replicas.
/// </summary>
/// <param name="Choices">The alternatives. Each takes a given number of replicas from each of its disjoint groups.</param>
public sealed record NodeSetFamily(IReadOnlyList<IReadOnlyList<QuorumPart>> Choices)
{
    /// <summary>The size of the smallest set; null if the family is empty.</summary>
    public int? Smallest => Choices.Count == 0 ? null : Choices.Min(static parts => parts.Sum(static part => part.Count));

    /// <summary>How many sets there are.</summary>
    public long SetCount => Choices.Sum(static parts => parts.Aggregate(1L, static (product, part) => product * Binomial.Choose(part.Group.Count, part.Count)));

    /// <summary>Whether the given set contains a set of this family.</summary>
    public bool IsWithin(NodeSet set) => Choices.Any(parts => parts.All(part => part.Group.And(set).Count >= part.Count));

    /// <summary>Enumerates the sets of the family.</summary>
    public IEnumerable<NodeSet> Sets() => Choices.SelectMany(static parts => Sets(parts, 0));

    private static IEnumerable<NodeSet> Sets(IReadOnlyList<QuorumPart> parts, int index) =>
        index == parts.Count
            ? [NodeSet.Empty]
            : Sets(parts, index + 1).SelectMany(rest => Subsets(parts[index].Group, parts[index].Count).Select(own => own.Or(rest)));

    private static IEnumerable<NodeSet> Subsets(NodeSet group, int count)
    {
        if (count == 0)
        {
            yield return NodeSet.Empty;
            yield break;
        }

        while (group.Count >= count)
        {
            var first = group.Lowest(1);
            group = group.Except(first);
            foreach (var rest in Subsets(group, count - 1))
            {
                yield return first.Or(rest);
            }
        }
    }
}
