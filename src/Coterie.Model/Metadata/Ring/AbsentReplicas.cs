using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Decides how a range moves while the ring change names absent nodes: as planned, without them, or not yet. Pure.</summary>
internal static class AbsentReplicas
{
    /// <summary>
    /// The first format level at which a node never becomes a replica while it is absent, and each data centre's majority is waited for.
    /// Below it, <see cref="WaitedBefore"/> places the ranges, so that every version derives the same ring from the log.
    /// </summary>
    public static FormatLevel Since { get; } = new(12);

    /// <param name="range">The range with the move that the tokens ask for.</param>
    /// <param name="substitutes">The pending ring without the absent nodes.</param>
    public static PlacedRange Avoid(PlacedRange range, Placement substitutes, ClusterMetadata metadata)
    {
        var change = metadata.Ring.Change!;
        var isCurrent = metadata.FormatLevel >= Since;
        if (range.ToCome is not { } wanted || !Waits(range))
        {
            return range;
        }

        // Go on with reachable nodes if that lets a replica leave the cluster, or adds copies. A later ring change does the rest.
        var stay = range.Present.Where(node => change.Tokens.ContainsKey(node.Id)).ToList();
        var heirs = substitutes.Ring.IsEmpty
            ? []
            : wanted.Concat(substitutes.ReplicasAt(substitutes.PlaceOf(range.End))).Where(node => !change.Absent.Contains(node.Id));
        List<NodeInfo> interim = [.. stay.Concat(heirs).DistinctBy(static node => node.Machine).Take(wanted.Count)];
        var isProgress = stay.Count < range.Present.Count || (isCurrent && interim.Count > range.Present.Count);
        var isEnough = interim.Count == wanted.Count || (isCurrent && LosesNoCopies(range.Present, interim, wanted));
        var detour = range with { ToCome = interim, Later = wanted };
        return isProgress && isEnough && !Waits(detour) ? detour : range with { Step = RingStep.Filling, IsHeldBack = true };

        bool Waits(PlacedRange move) => isCurrent
            ? move.LocalMoves.Prepend(move).Any(one => RangeReplicas.Of(one).IsBlockedBy(change.Absent, change.Gone))
            : WaitedBefore(RangeReplicas.Of(move), change);
    }

    /// <summary>Whether there are as many copies as before in all, and in each data centre that is not to lose any.</summary>
    private static bool LosesNoCopies(IReadOnlyList<NodeInfo> present, List<NodeInfo> interim, IReadOnlyList<NodeInfo> wanted)
    {
        return interim.Count >= present.Count
            && present.All(node => Beside(node, interim) >= Math.Min(Beside(node, present), Beside(node, wanted)));

        static int Beside(NodeInfo node, IEnumerable<NodeInfo> nodes) => nodes.Count(other => other.Datacenter == node.Datacenter);
    }

    /// <summary>The rule below <see cref="Since"/>: absent new replicas hold nothing back if enough others are reachable.</summary>
    private static bool WaitedBefore(RangeReplicas move, RingChange change)
    {
        var hasEnough = move.ToCome.Count(node => !change.Absent.Contains(node)) >= move.Present.Length;
        return move.IsBlockedBy(hasEnough ? change.Absent.Intersect(move.Present) : change.Absent, change.Gone);
    }
}
