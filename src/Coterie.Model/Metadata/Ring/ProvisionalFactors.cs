using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// The rules for replication factors that nobody chose, and that rise to three as the cluster grows. Pure. See
/// docs/decisions/0054-provisional-factors.md.
/// </summary>
public static class ProvisionalFactors
{
    /// <summary>The factor to which a provisional one rises.</summary>
    public const int Goal = 3;

    /// <summary>Stands for the data centre of <see cref="SimpleStrategy"/>, whose one factor counts the whole cluster.</summary>
    public const string Anywhere = "";

    /// <summary>The format level from which the metadata records which factors are provisional.</summary>
    public static FormatLevel Since { get; } = new(13);

    public static ImmutableSortedSet<string> None { get; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Those of the data centres whose factor can still rise. One without copies never gets any.</summary>
    public static ImmutableSortedSet<string> Among(IEnumerable<string> datacenters, ReplicationStrategy replication) =>
        None.Union(CopyPlace.Of(replication).Where(static place => place.Copies is > 0 and < Goal).Select(NameOf).Intersect(datacenters));

    /// <summary>The factor of a new keyspace that gives none: one copy on each machine, up to three.</summary>
    /// <param name="datacenter">Null for the whole cluster.</param>
    public static int Initial(ClusterMetadata metadata, string? datacenter) =>
        Math.Clamp(Machines(metadata, new CopyPlace(datacenter, Goal)).Count, 1, Goal);

    /// <summary>The members of the place that hold ranges and are not leaving, by machine.</summary>
    public static ILookup<NodeId, NodeId> Machines(ClusterMetadata metadata, CopyPlace place) => metadata.Nodes.Values
        .Where(node => place.Has(node) && !node.Tokens.IsEmpty && !metadata.Ring.Leaving.Contains(node.Id))
        .ToLookup(static node => node.Machine, static node => node.Id);

    /// <summary>The raises for which there are enough machines. The metadata does not show whether those are up and have room.</summary>
    public static IEnumerable<RaiseFactor> Due(ClusterMetadata metadata) =>
        from keyspace in metadata.Keyspaces.Values
        from datacenter in keyspace.Provisional
        let raise = new RaiseFactor(keyspace.Name, datacenter)
        where Machines(metadata, raise.Place).Count >= Goal
        select raise;

    private static string NameOf(CopyPlace place) => place.Datacenter ?? Anywhere;
}
