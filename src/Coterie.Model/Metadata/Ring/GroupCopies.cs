using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>How many copies the groups of leader-based keyspaces have, and how many users have asked for. Pure.</summary>
public static class GroupCopies
{
    /// <summary>How many members a group lacks, and where, as far as there are nodes; below 0: so many are too many. Only where something is to change.</summary>
    public static List<(CopyPlace Place, int Lacking)> Missing(ClusterMetadata metadata, ReplicationStrategy asked, IEnumerable<NodeId> members)
    {
        var there = metadata.Nodes.Values.Where(node => !node.Tokens.IsEmpty && !metadata.Ring.Leaving.Contains(node.Id)).ToList();
        var kept = members.Select(member => metadata.Nodes[member]).ToList();
        var places = CopyPlace.Of(asked).ToList();
        places.AddRange(kept.Where(node => !places.Exists(place => place.Has(node))).Select(static node => new CopyPlace(node.Datacenter, 0)).Distinct().ToList());
        return [.. places.Select(place => (Place: place, Lacking: place.CopiesOn(there) - kept.Count(place.Has))).Where(static one => one.Lacking != 0)];
    }

    /// <summary>Whether a node may come into a group, or go, without taking another's place, or giving it up: only if it lacks one, or has one too many. Two may have worked that out from the same metadata.</summary>
    internal static bool Allow(ClusterMetadata metadata, SeatMove move, GroupSeats seats)
    {
        if (move is { From: not null, To: not null })
        {
            return true;
        }

        if ((move.From ?? move.To) is not { } node || !metadata.Nodes.TryGetValue(node, out var known))
        {
            return false;
        }

        var layout = metadata.Ring.Leaders ?? LeaderLayout.Of(metadata);
        var keyspaces = layout.Keyspaces.Where(pair => pair.Value.Any(span => span.Group == move.Group)).Select(pair => metadata.Stored[pair.Key]);
        return keyspaces.All(keyspace => Missing(metadata, keyspace.Asked, seats.In(seats.Wanted)).Exists(one => one.Place.Has(known) && (move.To is null ? one.Lacking < 0 : one.Lacking > 0)));
    }

    /// <summary>Keyspaces whose groups have the copies that were asked for by now have them from here on.</summary>
    internal static ClusterMetadata Settled(ClusterMetadata metadata)
    {
        var settled = metadata.Stored.Values.Where(keyspace => keyspace is { IsLeaderBased: true, ToCome: not null } && IsSettled(metadata, keyspace)).Select(static keyspace => keyspace.Name).ToList();
        return settled.Count == 0 ? metadata : metadata with { Keyspaces = WithAsked(metadata.Keyspaces, settled), DroppedKeyspaces = WithAsked(metadata.DroppedKeyspaces, settled) };
    }

    /// <summary>The keyspaces of these names are replicated as was asked for.</summary>
    internal static ImmutableSortedDictionary<string, KeyspaceSchema> WithAsked(ImmutableSortedDictionary<string, KeyspaceSchema> keyspaces, IEnumerable<string> names) =>
        keyspaces.SetItems(names.Where(keyspaces.ContainsKey).Select(name => KeyValuePair.Create(name, keyspaces[name] with { Replication = keyspaces[name].Asked, ToCome = null })));

    private static bool IsSettled(ClusterMetadata metadata, KeyspaceSchema keyspace)
    {
        var groups = metadata.Ring.Leaders is { } layout && layout.Keyspaces.TryGetValue(keyspace.Name, out var spans) ? spans.Select(span => layout.Groups[span.Group]).Distinct() : [];
        return groups.All(seats => seats.IsAtRest && Missing(metadata, keyspace.Asked, seats.In(seats.Present)).Count == 0);
    }
}
