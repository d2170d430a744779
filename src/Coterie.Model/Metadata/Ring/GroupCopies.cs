using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Compares the sizes of a leader-based keyspace's Raft groups with its requested replication factor. Pure.</summary>
public static class GroupCopies
{
    private static readonly FormatLevel CompletesWithoutTablesSince = new(12);

    /// <summary>
    /// How many members a Raft group is missing per location, limited by the available nodes; negative if it has too many. Locations that
    /// need no change are omitted.
    /// </summary>
    public static List<(CopyPlace Place, int Lacking)> Missing(ClusterMetadata metadata, ReplicationStrategy asked, IEnumerable<NodeId> members)
    {
        var there = metadata.Nodes.Values.Where(node => !node.Tokens.IsEmpty && !metadata.Ring.Leaving.Contains(node.Id)).ToList();
        var kept = members.Select(member => metadata.Nodes[member]).ToList();
        var places = CopyPlace.Of(asked).ToList();
        places.AddRange(kept.Where(node => !places.Exists(place => place.Has(node))).Select(static node => new CopyPlace(node.Datacenter, 0)).Distinct().ToList());
        return [.. places.Select(place => (Place: place, Lacking: place.CopiesOn(there) - kept.Count(place.Has))).Where(static one => one.Lacking != 0)];
    }

    /// <summary>Whether a Raft membership move is allowed. A replacement always is. Adding a member is allowed only if the group has too few, and removing one
    /// only if it has too many. This prevents overshooting when two nodes plan the same move from the same metadata.</summary>
    public static bool Allow(ClusterMetadata metadata, MemberMove move, RaftRoster roster)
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
        return keyspaces.All(keyspace => Missing(metadata, keyspace.RequestedReplication, roster.In(roster.Wanted))
            .Exists(one => one.Place.Has(known) && (move.To is null ? one.Lacking < 0 : one.Lacking > 0)));
    }

    /// <summary>Completes the pending replication change of each keyspace whose Raft groups have reached the requested size.</summary>
    internal static ClusterMetadata CompleteReplicationChanges(ClusterMetadata metadata) =>
        Complete(metadata, keyspace => IsSettled(metadata, keyspace));

    /// <summary>Completes that change for a keyspace that has lost its last table, whose groups are laid out anew, not resized.</summary>
    internal static ClusterMetadata CompleteChangesWithoutTables(ClusterMetadata metadata) =>
        Complete(metadata, keyspace => keyspace.Tables.IsEmpty && metadata.FormatLevel >= CompletesWithoutTablesSince);

    private static ClusterMetadata Complete(ClusterMetadata metadata, Func<KeyspaceSchema, bool> isDone)
    {
        var settled = metadata.Stored.Values
            .Where(keyspace => keyspace is { IsLeaderBased: true, PendingReplication: not null } && isDone(keyspace))
            .Select(static keyspace => keyspace.Name).ToList();
        return settled.Count == 0 ? metadata
            : metadata with { Keyspaces = WithRequestedReplication(metadata.Keyspaces, settled), DroppedKeyspaces = WithRequestedReplication(metadata.DroppedKeyspaces, settled) };
    }

    /// <summary>Makes the requested replication current for the named keyspaces.</summary>
    internal static ImmutableSortedDictionary<string, KeyspaceSchema> WithRequestedReplication(ImmutableSortedDictionary<string, KeyspaceSchema> keyspaces, IEnumerable<string> names) =>
        keyspaces.SetItems(names.Where(keyspaces.ContainsKey)
            .Select(name => KeyValuePair.Create(name, keyspaces[name] with { Replication = keyspaces[name].RequestedReplication, PendingReplication = null })));

    private static bool IsSettled(ClusterMetadata metadata, KeyspaceSchema keyspace)
    {
        var groups = metadata.Ring.Leaders is { } layout && layout.Keyspaces.TryGetValue(keyspace.Name, out var spans) ? spans.Select(span => layout.Groups[span.Group]).Distinct() : [];
        return groups.All(roster => roster.IsAtRest && Missing(metadata, keyspace.RequestedReplication, roster.In(roster.Present)).Count == 0);
    }
}
