using System.Collections.Immutable;
using Coterie.Model.Formats;

namespace Coterie.Cluster.Formats;

/// <summary>A member's format support, as known to this node.</summary>
/// <param name="Reads">The highest level that the member reads; null if it is not connected.</param>
/// <param name="Holds">Whether the member is configured to block automatic level upgrades.</param>
public sealed record MemberFormat(NodeId Node, FormatLevel? Reads, bool Holds);

/// <summary>Computes whether the cluster's format level can rise and, if not, why.</summary>
/// <param name="Level">The cluster's current level.</param>
/// <param name="Next">The highest level that every connected member reads; at least <paramref name="Level"/>.</param>
/// <param name="Members">All members, connected or not.</param>
public sealed record FormatOutlook(FormatLevel Level, FormatLevel Next, ImmutableArray<MemberFormat> Members)
{
    public static FormatOutlook Of(FormatLevel level, IEnumerable<MemberFormat> members)
    {
        var all = members.ToImmutableArray();
        var least = all.Where(static member => member.Reads is not null).Select(static member => member.Reads!.Value).DefaultIfEmpty(level).Min();
        return new FormatOutlook(level, least > level ? least : level, all);
    }

    public bool CanRise => Next > Level;

    /// <summary>The unconnected members, whose supported level is unknown. A member that returns with too old a program is refused.</summary>
    public IEnumerable<MemberFormat> Absent => Members.Where(static member => member.Reads is null);

    /// <summary>Whether the level can rise automatically: every member is connected, supports the next level, and does not block upgrades.</summary>
    public bool RisesByItself => CanRise && Members.All(static member => member.Reads is not null && !member.Holds);
}
