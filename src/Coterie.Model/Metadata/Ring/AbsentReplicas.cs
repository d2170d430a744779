using Coterie.Model.Consistency;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// Decides how a range moves while the ring change names absent nodes: as planned, to interim replicas that are reachable, or not yet.
/// A later ring change moves it on from interim replicas. Pure.
/// </summary>
internal static class AbsentReplicas
{
    /// <summary>
    /// The first format level at which no absent node becomes a replica, and each data centre counts on its own. The earlier rules are
    /// kept, because every version must derive the same ring from a log.
    /// </summary>
    public static FormatLevel Since { get; } = new(12);

    /// <param name="range">The range with the move that the tokens ask for.</param>
    /// <param name="reachable">The pending ring without the absent nodes.</param>
    public static PlacedRange Avoid(PlacedRange range, Placement reachable, ClusterMetadata metadata)
    {
        var change = metadata.Ring.Change!;
        var hasEarlierRules = metadata.FormatLevel < Since;
        if (range.ToCome is not { } wanted || !IsBlocked(range))
        {
            return range;
        }

        // The candidates in order of preference: replicas that stay in the cluster, those that are wanted, and then any others.
        var staying = range.Present.Where(node => change.Tokens.ContainsKey(node.Id)).ToList();
        var others = reachable.Ring.IsEmpty ? [] : wanted.Concat(reachable.ReplicasAt(reachable.PlaceOf(range.End)));
        var candidates = staying.Concat(others.Where(node => !change.Absent.Contains(node.Id))).DistinctBy(static node => node.Machine);
        var interim = hasEarlierRules ? AllOrNone(candidates, wanted.Count) : Choose([.. candidates], range, wanted);

        // The detour is worth its cost if it lets a node leave the cluster, or adds copies.
        var isProgress = staying.Count < range.Present.Count || (!hasEarlierRules && interim?.Count > range.Present.Count);
        return interim is not null && isProgress && range with { ToCome = interim, Later = wanted } is var detour && !IsBlocked(detour)
            ? detour
            : range with { Step = RingStep.Filling, IsHeldBack = true };

        bool IsBlocked(PlacedRange move) => hasEarlierRules
            ? IsBlockedByEarlierRules(RangeReplicas.Of(move), change)
            : move.LocalMoves.Prepend(move).Any(one => RangeReplicas.Of(one).IsBlockedBy(change.Absent, change.Gone));
    }

    /// <summary>
    /// Chooses up to the wanted number of replicas in each data centre. Returns null if they are fewer than both the present and the
    /// wanted ones, in all or in a data centre, or if they are no majority of a data centre's first copies.
    /// </summary>
    private static List<NodeInfo>? Choose(List<NodeInfo> candidates, PlacedRange range, IReadOnlyList<NodeInfo> wanted)
    {
        var interim = new List<NodeInfo>();
        foreach (var (place, copies) in wanted.CountBy(PlaceOf))
        {
            var present = range.Present.Count(node => PlaceOf(node) == place);
            var chosen = candidates.Where(node => PlaceOf(node) == place).Take(copies).ToList();
            if (chosen.Count < (present == 0 ? ReplicaCounts.Majority(copies) : Math.Min(present, copies)))
            {
                return null;
            }

            interim.AddRange(chosen);
        }

        return interim.Count < Math.Min(range.Present.Count, wanted.Count) ? null : interim;

        string PlaceOf(NodeInfo node) => range.CountsByDatacenter ? node.Datacenter : "";
    }

    private static List<NodeInfo>? AllOrNone(IEnumerable<NodeInfo> candidates, int copies) =>
        candidates.Take(copies).ToList() is var chosen && chosen.Count == copies ? chosen : null;

    /// <summary>Below <see cref="Since"/>, absent new replicas block nothing if as many others as before are reachable.</summary>
    private static bool IsBlockedByEarlierRules(RangeReplicas move, RingChange change)
    {
        var hasEnough = move.ToCome.Count(node => !change.Absent.Contains(node)) >= move.Present.Length;
        return move.IsBlockedBy(hasEnough ? change.Absent.Intersect(move.Present) : change.Absent, change.Gone);
    }
}
