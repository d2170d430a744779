using System.Collections.Immutable;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Losses;

/// <summary>Changes <see cref="ClusterMetadata.Losses"/>.</summary>
/// <param name="Added">New records. An accepted loss replaces the other records that it covers.</param>
/// <param name="Ended">The parts of records of <see cref="LossKind.AllCopies"/> whose ranges have a complete copy again.</param>
public sealed record ChangeLosses(ImmutableArray<RangeLoss> Added, ImmutableArray<RangeLoss> Ended) : MetadataChange
{
    public override FormatLevel LeastLevel => RangeLoss.Since;

    /// <summary>The change that accepts these losses.</summary>
    public static ChangeLosses Accepting(IEnumerable<RangeLoss> losses) =>
        new([.. losses.Select(static loss => new RangeLoss(LossKind.Accepted, loss.Nodes, loss.Tables)).Distinct()], []);
}
