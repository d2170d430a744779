using System.IO.Hashing;
using System.Runtime.InteropServices;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Membership;

/// <summary>
/// Computes from the metadata which members each node monitors. In a small cluster, every node watches all others. In a large one, the
/// members are arranged in several differently ordered circles, and each watches its successor in each circle, so it has one watcher per
/// circle.
/// </summary>
/// <remarks>
/// The order is by a hash of the ids, so a membership change affects few other members. Every second circle interleaves data centres or
/// racks, so that no member is watched only by nodes that fail with it.
/// </remarks>
internal static class WatchPlan
{
    /// <summary>The most machines of a cluster in which every member watches all others.</summary>
    public const int FullMeshMax = 32;

    /// <summary>The most members of such a cluster. Nodes that share a machine have the cores for more heartbeats.</summary>
    private const int FullMeshNodesMax = 6 * FullMeshMax;

    public const int Circles = 8;

    /// <summary>The first format level that supports <see cref="Transport.Verb.Hearsay"/>.</summary>
    public static FormatLevel FirstLevel { get; } = new(7);

    public static bool IsFullMesh(ClusterMetadata metadata) => metadata.FormatLevel < FirstLevel
        || (metadata.Nodes.Count <= FullMeshNodesMax && metadata.CountMachines() <= FullMeshMax);

    /// <summary>The members that the given member watches.</summary>
    public static HashSet<NodeId> Of(ClusterMetadata metadata, NodeId self)
    {
        if (IsFullMesh(metadata) || !metadata.Nodes.ContainsKey(self))
        {
            return [.. metadata.Nodes.Keys.Where(node => node != self)];
        }

        var watched = new HashSet<NodeId>();
        for (var circle = 0; circle < Circles; circle++)
        {
            watched.Add(NextInCircle(metadata, self, circle));
        }

        return watched;
    }

    private static NodeId NextInCircle(ClusterMetadata metadata, NodeId self, int circle)
    {
        var places = Places(metadata, circle);
        var own = places.Find(place => place.Node == self);
        var (least, next) = (places[0], default(Place?));
        foreach (var place in places)
        {
            least = place.CompareTo(least) < 0 ? place : least;
            next = place.CompareTo(own) > 0 && (next is null || place.CompareTo(next.Value) < 0) ? place : next;
        }

        return (next ?? least).Node;
    }

    /// <summary>Orders members on a circle, interleaving data centres or racks: member j of a group of s goes to position (j + ½) / s.</summary>
    private static List<Place> Places(ClusterMetadata metadata, int circle)
    {
        var places = new List<Place>(metadata.Nodes.Count);
        foreach (var group in metadata.Nodes.Values.GroupBy(node => GroupOf(node, circle)))
        {
            var members = group.Select(node => (Hash: HashOf(node.Id, circle), node.Id)).ToArray();
            Array.Sort(members);
            var groupHash = XxHash64.HashToUInt64(MemoryMarshal.AsBytes(group.Key.AsSpan()), circle);
            for (var j = 0; j < members.Length; j++)
            {
                places.Add(new Place((j + 0.5) / members.Length, groupHash, members[j].Id));
            }
        }

        return places;
    }

    private static string GroupOf(NodeInfo node, int circle) => (circle % 4) switch
    {
        1 => node.Datacenter,
        3 => $"{node.Datacenter}\n{node.Rack}",
        _ => "",
    };

    private static ulong HashOf(NodeId node, int circle)
    {
        Span<byte> bytes = stackalloc byte[16];
        node.Value.TryWriteBytes(bytes, bigEndian: true, out _);
        return XxHash64.HashToUInt64(bytes, circle);
    }

    private readonly record struct Place(double Part, ulong Group, NodeId Node) : IComparable<Place>
    {
        public int CompareTo(Place other) =>
            Part != other.Part ? Part.CompareTo(other.Part) : Group != other.Group ? Group.CompareTo(other.Group) : Node.CompareTo(other.Node);
    }
}
