using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Metadata;

namespace Coterie.Host.Configuration;

/// <summary>The keys <c>InitialNodes</c> and <c>Join</c>. All nodes may share them; each finds its role in them.</summary>
/// <param name="Name">This node's name; null if it is configured with an IP address.</param>
/// <param name="Joins">True unless this node is one of the initial nodes.</param>
/// <param name="Initial">The initial nodes or, for a node that joins, all other nodes of both lists.</param>
/// <param name="Further">For an initial node, the nodes that only <c>Join</c> lists.</param>
internal sealed record PeerLists(MemberName? Name, bool Joins, ImmutableArray<AddressName> Initial, ImmutableArray<AddressName> Further)
{
    private const string InitialKey = "InitialNodes";
    private const string JoinKey = HostOptionsReader.JoinKey;

    public bool HasOthers => Initial.Length + Further.Length > (Joins ? 0 : 1);

    /// <param name="peer">The address at which other nodes reach this one; null if that setting is invalid.</param>
    public static PeerLists Read(SettingReader settings, IPEndPoint? peer, Func<string, IEnumerable<IPAddress>> lookUp)
    {
        var ownText = peer is null ? "" : settings.Text("Peer:Advertise", settings.Text("Peer:Address", ""));
        var own = AddressName.Parse(ownText)?.Normalized();
        var join = ReadList(settings, JoinKey, isRequired: false);
        var initial = ReadList(settings, InitialKey, isRequired: join.IsEmpty);
        if (own is not { } self)
        {
            return new PeerLists(null, !join.IsEmpty, initial, []);
        }

        // The lists may spell this node differently. But if they have its name, another name with its address is an old DNS record.
        if (!initial.Contains(self) && !join.Contains(self))
        {
            (initial, join) = ([.. initial.Select(OwnIfAlias)], [.. join.Select(OwnIfAlias)]);
        }

        var name = self.ToEndPoint() as MemberName;
        if (initial.Contains(self))
        {
            return new PeerLists(name, Joins: false, initial, [.. join.Except(initial)]);
        }

        if (!initial.IsEmpty && !join.Contains(self))
        {
            // The initial nodes would not ask this node before they form a cluster, though it might be the last one with data.
            var isUnsure = initial.Concat(join).Any(node => node.Resolve(lookUp) is null);
            settings.Report(InitialKey, $"does not name this node ({self}), and neither does Join"
                + (isUnsure ? ", unless by a name that does not resolve; " : "; ")
                + "to join an existing cluster, add this node to Join on all nodes, or give only --join with the address of a member");
            if (isUnsure)
            {
                settings.BlameLastOnLookUp();
            }
        }

        return new PeerLists(name, Joins: true, [.. initial.Union(join).Except([self])], []);

        AddressName OwnIfAlias(AddressName node) => Equals(node.Resolve(lookUp), peer) ? self : node;
    }

    private static ImmutableArray<AddressName> ReadList(SettingReader settings, string key, bool isRequired)
    {
        ImmutableArray<AddressName> nodes = [.. settings.Addresses(key, isRequired).Select(static node => node.Normalized())];
        if (nodes.Distinct().Count() != nodes.Length)
        {
            settings.Report(key, "names a node twice");
        }

        return nodes;
    }
}
